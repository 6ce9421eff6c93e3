-- What all databases share. Every line reads the same on every major version.
SET search_path = pg_catalog;
SET timezone = UTC;
SET datestyle = ISO;
SELECT DISTINCT concat_ws(' ', 'setting', s.name, reset_val) FROM pg_settings s JOIN pg_file_settings f ON lower(f.name) = lower(s.name)
    WHERE f.sourcefile ~ '/(conf\.d/[0-9]+-[a-z]+|site/security)\.conf$' OR s.name IN
        ('max_connections', 'temp_tablespaces', 'autovacuum_vacuum_scale_factor', 'log_temp_files');
SELECT concat('setting shop.motto ', current_setting('shop.motto', true));
SELECT concat_ws(' ', 'setting', 'of', nullif(setrole, 0)::regrole, 'in', datname, translate(setconfig::text, E'\n', ' '))
    FROM pg_db_role_setting LEFT JOIN pg_database d ON d.oid = setdatabase;
SELECT concat_ws(' ', 'privilege', 'role', rolname, rolsuper, rolinherit, rolcreaterole, rolcreatedb, rolcanlogin, rolreplication, rolbypassrls,
    rolconnlimit, md5(rolpassword), rolvaliduntil, shobj_description(oid, 'pg_authid')) FROM pg_authid WHERE rolname !~ '^pg_';
SELECT concat_ws(' ', 'privilege', 'member', member::regrole, roleid::regrole, admin_option) FROM pg_auth_members WHERE member::regrole::text !~ '^pg_';
SELECT concat_ws(' ', 'privilege', 'parameter', parname, paracl) FROM pg_parameter_acl;
SELECT concat_ws(' ', 'privilege', 'database', datname, unnest(datacl)) FROM pg_database;
SELECT concat_ws(' ', 'privilege', 'hba', type, database, user_name, address, netmask, auth_method, options, error) FROM pg_hba_file_rules;
SELECT concat_ws(' ', 'schema', 'tablespace', spcname, spcowner::regrole, pg_tablespace_location(oid), spcoptions, spcacl) FROM pg_tablespace;
SELECT concat_ws(' ', 'schema', 'database', datname, datdba::regrole, pg_encoding_to_char(encoding), datcollate, datlocprovider, datistemplate,
    datallowconn, datconnlimit, spcname) FROM pg_database JOIN pg_tablespace t ON t.oid = dattablespace;
SELECT concat_ws(' ', 'replication', 'slot', slot_name, plugin, database) FROM pg_replication_slots WHERE NOT temporary AND wal_status IS DISTINCT FROM 'lost';
SELECT concat_ws(' ', 'replication', 'subscription', subname, subenabled, subconninfo, subslotname, subpublications) FROM pg_subscription;
