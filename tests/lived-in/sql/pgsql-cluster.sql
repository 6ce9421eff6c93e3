-- Roles, tablespaces, databases, and the settings that are stored with them.
CREATE ROLE staff;
CREATE ROLE shop_owner;
CREATE ROLE wiki LOGIN PASSWORD 'Lived-in-1' CONNECTION LIMIT 40;
CREATE ROLE shop LOGIN PASSWORD 'Lived-in-1';
CREATE ROLE "Anna Müller" LOGIN NOINHERIT PASSWORD 'Lived-in-1' IN ROLE staff;
CREATE ROLE "o'brien" LOGIN PASSWORD 'Lived-in-1' VALID UNTIL '2021-03-01 00:00+00' IN ROLE staff;
CREATE ROLE dba LOGIN CREATEDB CREATEROLE PASSWORD 'Lived-in-1';
CREATE ROLE exporter LOGIN PASSWORD 'Lived-in-1' IN ROLE pg_monitor;
CREATE ROLE feed LOGIN REPLICATION BYPASSRLS PASSWORD 'Lived-in-1' IN ROLE pg_read_all_data;
SET password_encryption = md5;
CREATE ROLE legacy LOGIN PASSWORD 'Lived-in-1';
RESET password_encryption;
ALTER ROLE postgres PASSWORD 'Lived-in-1';
GRANT staff TO dba WITH ADMIN OPTION;
GRANT SET ON PARAMETER log_statement TO dba;
COMMENT ON ROLE legacy IS 'The accounting program cannot use SCRAM';

SELECT format('CREATE TABLESPACE %I LOCATION %L', name, :'home' || '/' || name) FROM unnest('{fast,cold storage,scratch}'::text[]) name \gexec
ALTER TABLESPACE "cold storage" SET (random_page_cost = 4);
GRANT CREATE ON TABLESPACE fast, "cold storage" TO shop_owner;
GRANT CREATE ON TABLESPACE scratch TO PUBLIC;

CREATE DATABASE wiki OWNER wiki;
CREATE DATABASE shop OWNER shop_owner TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE 'de-DE';
CREATE DATABASE warehouse TABLESPACE "cold storage";
CREATE DATABASE "Old Accounts" OWNER legacy TEMPLATE template0 ENCODING 'LATIN1' LOCALE 'C';
REVOKE ALL ON DATABASE postgres, template1, wiki, shop FROM PUBLIC;
GRANT CONNECT, TEMPORARY ON DATABASE shop TO shop, staff, feed;
GRANT CONNECT ON DATABASE postgres TO exporter, dba;

\connect "Old Accounts"
CREATE TABLE public."Buchungen 2019" (nr serial PRIMARY KEY, "Empfänger" varchar(40), betrag numeric(12, 2));
INSERT INTO public."Buchungen 2019" ("Empfänger", betrag) SELECT 'Jörg Weiß ' || i, i * 1.19 FROM generate_series(1, 200) i;
SELECT setval(oid, 200) FROM pg_class WHERE relkind = 'S';
ALTER TABLE public."Buchungen 2019" OWNER TO legacy;
GRANT CREATE ON SCHEMA public TO PUBLIC;

\connect postgres
CREATE EXTENSION pg_stat_statements;
CREATE EXTENSION pg_buffercache;
ALTER DATABASE "Old Accounts" SET default_transaction_read_only = on;
ALTER DATABASE "Old Accounts" SET standard_conforming_strings = off;
ALTER DATABASE warehouse SET default_transaction_isolation = 'repeatable read';
ALTER DATABASE shop SET search_path = shop, public;
ALTER ROLE wiki SET search_path = mediawiki;
ALTER ROLE shop IN DATABASE shop SET statement_timeout = '20s';
ALTER ROLE exporter SET default_transaction_read_only = on;
ALTER ROLE postgres SET log_statement = 'mod';
ALTER ROLE postgres IN DATABASE postgres SET search_path = audit, public;
ALTER SYSTEM SET temp_tablespaces = scratch;
ALTER SYSTEM SET autovacuum_vacuum_scale_factor = 0.05;
ALTER SYSTEM SET log_temp_files = '10MB';
SELECT pg_reload_conf();
