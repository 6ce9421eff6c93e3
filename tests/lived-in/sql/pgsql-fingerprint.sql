-- One database. It leaves out what belongs to extensions, the schema churn, and the rows of unlogged tables.
SET search_path = pg_catalog;
SET timezone = UTC;
SET datestyle = ISO;
SET bytea_output = hex;
SET standard_conforming_strings = on;
\set db 'current_database() || '':'''
\set spaces '(SELECT oid FROM pg_namespace WHERE nspname !~ ''^(pg_|information_schema$|churn$|cron$)'')'
-- An OID is unique only within its catalog: pg_upgrade keeps those of tables and types, and numbers the functions anew.
\set members '(SELECT classid, objid FROM pg_depend WHERE deptype = ''e'')'
\set relations '(SELECT * FROM pg_class WHERE relnamespace IN ' :spaces ' AND (tableoid, oid) NOT IN ' :members ')'

SELECT concat_ws(' ', 'schema', :db, 'extension', extname, extversion) FROM pg_extension;
SELECT concat_ws(' ', 'schema', :db, 'relation', r.oid::regclass, relkind, relpersistence, relowner::regrole, spcname, reloptions, relrowsecurity,
    relreplident, relispopulated, pg_get_expr(relpartbound, r.oid), pg_get_partkeydef(r.oid), obj_description(r.oid, 'pg_class'))
    FROM :relations r LEFT JOIN pg_tablespace t ON t.oid = reltablespace WHERE relkind NOT IN ('i', 'I');
SELECT concat_ws(' ', 'schema', :db, 'columns', r.oid::regclass, string_agg(concat_ws(' ', attname, format_type(atttypid, atttypmod),
    nullif(attcollation, 0)::regcollation, attnotnull, attidentity, pg_get_expr(adbin, adrelid), attacl), ', ' ORDER BY attnum))
    FROM :relations r JOIN pg_attribute ON attrelid = r.oid LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum)
    WHERE attnum > 0 AND NOT attisdropped AND relkind NOT IN ('i', 'I', 'S') GROUP BY r.oid;
SELECT concat_ws(' ', 'schema', :db, pg_get_indexdef(r.oid), spcname, indisclustered)
    FROM :relations r JOIN pg_index ON indexrelid = r.oid LEFT JOIN pg_tablespace t ON t.oid = reltablespace
    WHERE indisvalid AND ('pg_class'::regclass, indrelid) NOT IN :members;
SELECT concat_ws(' ', 'schema', :db, 'constraint', conrelid::regclass, conname, pg_get_constraintdef(oid))
    FROM pg_constraint WHERE connamespace IN :spaces AND contype <> 'n';
SELECT concat_ws(' ', 'schema', :db, 'inherits', inhrelid::regclass, inhparent::regclass) FROM pg_inherits JOIN :relations r ON r.oid = inhrelid;
SELECT concat_ws(' ', 'schema', :db, pg_get_triggerdef(t.oid), tgenabled) FROM pg_trigger t JOIN :relations r ON r.oid = tgrelid WHERE NOT tgisinternal;
SELECT concat_ws(' ', 'schema', :db, 'rule', ev_class::regclass, rulename) FROM pg_rewrite JOIN :relations r ON r.oid = ev_class;
SELECT concat_ws(' ', 'schema', :db, 'routine', oid::regprocedure, prokind, proowner::regrole, prosecdef, proconfig, md5(prosrc), proacl)
    FROM pg_proc WHERE pronamespace IN :spaces AND (tableoid, oid) NOT IN :members
    AND (tableoid, oid) NOT IN (SELECT classid, objid FROM pg_depend WHERE deptype = 'i');
SELECT concat_ws(' ', 'schema', :db, 'type', oid::regtype, typtype, (SELECT array_agg(enumlabel ORDER BY enumsortorder) FROM pg_enum WHERE enumtypid = t.oid))
    FROM pg_type t WHERE typnamespace IN :spaces AND (tableoid, oid) NOT IN :members AND typtype IN ('d', 'e', 'r');
SELECT concat_ws(' ', 'schema', :db, 'operator', oid::regoperator) FROM pg_operator WHERE oprnamespace IN :spaces AND (tableoid, oid) NOT IN :members;
SELECT concat_ws(' ', 'schema', :db, 'text search', oid::regconfig) FROM pg_ts_config WHERE cfgnamespace IN :spaces;
SELECT concat_ws(' ', 'schema', :db, pg_get_statisticsobjdef(oid)) FROM pg_statistic_ext;
SELECT concat_ws(' ', 'schema', :db, 'event trigger', evtname, evtevent, evtenabled) FROM pg_event_trigger;
SELECT concat_ws(' ', 'schema', :db, 'user mapping', srvname, usename, ARRAY(SELECT unnest(umoptions) ORDER BY 1)) FROM pg_user_mappings;
SELECT concat_ws(' ', 'replication', :db, 'publication', pubname, tablename, attnames, rowfilter) FROM pg_publication_tables;
SELECT concat_ws(' ', 'replication', :db, 'subscribed', srrelid::regclass, srsubstate) FROM pg_subscription_rel;

SELECT concat_ws(' ', 'privilege', :db, 'schema', nspname, nspowner::regrole, nspacl) FROM pg_namespace WHERE oid IN :spaces;
SELECT concat_ws(' ', 'privilege', :db, 'relation', r.oid::regclass, grantee::regrole, string_agg(privilege_type, ',' ORDER BY privilege_type))
    FROM :relations r, aclexplode(relacl) WHERE grantee <> relowner GROUP BY r.oid, grantee;
SELECT concat_ws(' ', 'privilege', :db, 'default', defaclrole::regrole, defaclobjtype, defaclacl) FROM pg_default_acl;
SELECT concat_ws(' ', 'privilege', :db, 'policy', tablename, policyname, roles, cmd, qual) FROM pg_policies WHERE schemaname <> 'cron';
SELECT concat_ws(' ', 'privilege', :db, 'built-in', p.oid::regprocedure, CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END)
    FROM pg_proc p, aclexplode(proacl) WHERE pronamespace = 'pg_catalog'::regnamespace
    AND (grantee >= 16384 OR proname = 'pg_sleep');

SELECT format('SELECT concat_ws('' '', ''rows'', %L, %L, count(*), md5(string_agg(md5(t::text), '''' ORDER BY md5(t::text) COLLATE "C"))) FROM ONLY %s t',
    :db, oid::regclass, oid::regclass) FROM :relations r WHERE relkind IN ('r', 'm', 'v') AND relpersistence = 'p' AND relispopulated \gexec
SELECT concat_ws(' ', 'rows', :db, 'sequence', oid::regclass, pg_sequence_last_value(oid)) FROM :relations r WHERE relkind = 'S';
SELECT concat_ws(' ', 'rows', :db, 'large object', oid, lomowner::regrole, lomacl, md5(lo_get(oid))) FROM pg_largeobject_metadata;
