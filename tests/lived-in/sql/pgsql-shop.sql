-- An application that uses what the manual offers.
CREATE EXTENSION btree_gist SCHEMA public;
CREATE EXTENSION citext SCHEMA public;
CREATE EXTENSION hstore SCHEMA public VERSION '1.7';
CREATE EXTENSION ltree SCHEMA public;
CREATE EXTENSION pg_trgm SCHEMA public;
CREATE EXTENSION pgcrypto SCHEMA public;
CREATE EXTENSION postgres_fdw SCHEMA public;
CREATE EXTENSION unaccent SCHEMA public;
CREATE EXTENSION "uuid-ossp" SCHEMA public;
CREATE SERVER head_office FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host '/nonexistent', dbname 'erp');
CREATE USER MAPPING FOR shop_owner SERVER head_office OPTIONS (user 'erp', password 'Lived-in-1');
GRANT USAGE ON FOREIGN SERVER head_office TO shop_owner;
REVOKE EXECUTE ON FUNCTION pg_catalog.pg_sleep(float8) FROM PUBLIC;

SET ROLE shop_owner;
CREATE SCHEMA shop;
GRANT USAGE ON SCHEMA shop TO shop, staff;
ALTER DEFAULT PRIVILEGES IN SCHEMA shop GRANT SELECT, INSERT, UPDATE, DELETE ON TABLES TO shop;
ALTER DEFAULT PRIVILEGES IN SCHEMA shop GRANT USAGE ON SEQUENCES TO shop;

CREATE TYPE state AS ENUM ('new', 'shipped');
ALTER TYPE state ADD VALUE 'paid' BEFORE 'shipped';
CREATE TYPE address AS (street text, city text);
CREATE TYPE weights AS RANGE (subtype = float8);
CREATE DOMAIN email AS citext CHECK (VALUE ~ '@');
CREATE COLLATION phonebook (provider = icu, locale = 'de-u-co-phonebk');
CREATE TEXT SEARCH CONFIGURATION plain_german (COPY = german);
ALTER TEXT SEARCH CONFIGURATION plain_german ALTER MAPPING FOR word WITH unaccent, german_stem;
CREATE FUNCTION plain(text) RETURNS text IMMUTABLE LANGUAGE sql AS $$SELECT public.unaccent('public.unaccent', $1)$$;
CREATE FUNCTION gross(net numeric) RETURNS numeric IMMUTABLE RETURN round(net * 1.19, 2);
CREATE AGGREGATE product(numeric) (sfunc = numeric_mul, stype = numeric);
CREATE FUNCTION sounds_like(text, text) RETURNS boolean IMMUTABLE RETURN plain($1) = plain($2);
CREATE OPERATOR =~= (function = sounds_like, leftarg = text, rightarg = text);

CREATE TABLE customers (
    id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY USING INDEX TABLESPACE fast,
    name text COLLATE phonebook NOT NULL, mail email UNIQUE, home address, fax text, tags text[], options hstore,
    token uuid, last_seen_from inet, agent name DEFAULT 'Anna Müller'
) WITH (fillfactor = 80, autovacuum_vacuum_scale_factor = 0.01);
INSERT INTO customers (name, mail, home, tags, options, token, last_seen_from)
    SELECT 'Zoë Bär ' || i, 'Zoe' || i || '@example.org', ('Weg ' || i, 'Köln')::address, ARRAY['a', NULL, i::text], hstore('n', i::text),
        uuid_generate_v5(uuid_ns_dns(), i::text), '192.0.2.0'::inet + i % 250 FROM generate_series(1, 500) i;
ALTER TABLE customers DROP COLUMN fax, ADD COLUMN newsletter boolean NOT NULL DEFAULT true, ENABLE ROW LEVEL SECURITY;
CREATE POLICY own ON customers TO staff USING (agent = session_user);
CREATE POLICY everything ON customers TO shop USING (true);
GRANT SELECT (id, name) ON customers TO staff;
CREATE INDEX ON customers (lower(plain(name)));
CREATE INDEX ON customers USING gin (name gin_trgm_ops);
CREATE INDEX ON customers USING hash (token);
CREATE INDEX ON customers USING spgist (last_seen_from);
COMMENT ON TABLE customers IS 'Don''t delete; see "GDPR"';

CREATE TABLE products (
    id serial PRIMARY KEY, title text, category ltree, net numeric(10, 2) CHECK (net >= 0), weight weights, facts jsonb, sheet xml, photo bytea,
    price numeric GENERATED ALWAYS AS (gross(net)) STORED,
    words tsvector GENERATED ALWAYS AS (to_tsvector('shop.plain_german', title)) STORED
) TABLESPACE fast;
INSERT INTO products (title, category, net, weight, facts, sheet, photo)
    SELECT 'Größere Tasse ' || i, ('home.kitchen.c' || i % 9)::ltree, i * 0.5, weights(i, i + 1), jsonb_build_object('n', i), xmlelement(name n, i),
        (SELECT string_agg(sha256((i * j)::text::bytea), '') FROM generate_series(1, 150) j) FROM generate_series(1, 100) i;
CREATE INDEX ON products USING gin (facts jsonb_path_ops);
CREATE INDEX ON products USING gist (category);
CREATE INDEX ON products (net) INCLUDE (title) WHERE net > 10;
CREATE STATISTICS products_together ON category, net FROM products;
CLUSTER products USING products_pkey;

CREATE TABLE orders (
    id bigserial, placed timestamptz NOT NULL, customer bigint REFERENCES customers DEFERRABLE, state state DEFAULT 'new', total numeric,
    PRIMARY KEY (id, placed)
) PARTITION BY RANGE (placed);
SELECT format('CREATE TABLE orders_%s PARTITION OF orders FOR VALUES FROM (%L) TO (%L) TABLESPACE %I', year, year || '-01-01 00:00+00',
    year + 1 || '-01-01 00:00+00', CASE WHEN year < 2022 THEN 'cold storage' ELSE 'fast' END) FROM generate_series(2020, 2023) year \gexec
CREATE TABLE orders_later PARTITION OF orders DEFAULT PARTITION BY HASH (id);
CREATE TABLE orders_later_0 PARTITION OF orders_later FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE orders_later_1 PARTITION OF orders_later FOR VALUES WITH (MODULUS 2, REMAINDER 1);
CREATE INDEX ON orders USING brin (placed);
INSERT INTO orders (placed, customer, total)
    SELECT timestamptz '2020-01-01 00:00+00' + i * interval '9 hours', 1 + i % 500, i % 97 FROM generate_series(1, 5000) i;
UPDATE orders SET state = 'paid' WHERE id % 3 = 0;
-- Locks of several transactions on one row leave multixacts.
BEGIN;
SELECT FROM customers WHERE id < 10 FOR KEY SHARE;
SAVEPOINT inner_part;
UPDATE customers SET newsletter = false WHERE id < 10;
COMMIT;
-- A unique index that could not be built stays behind as invalid.
\set ON_ERROR_STOP off
\warn The next error is intended.
CREATE UNIQUE INDEX CONCURRENTLY never_finished ON orders_2020 (customer);
\set ON_ERROR_STOP on

CREATE TABLE bookings (room int, during daterange, EXCLUDE USING gist (room WITH =, during WITH &&));
INSERT INTO bookings SELECT i, '[2021-01-01,2021-02-01)' FROM generate_series(1, 20) i;
ALTER TABLE bookings REPLICA IDENTITY FULL, ADD CHECK (room < 10) NOT VALID;
CREATE TABLE notes (body text);
CREATE TABLE notes_2019 () INHERITS (notes);
CREATE RULE keep AS ON DELETE TO notes DO INSTEAD NOTHING;
INSERT INTO notes_2019 VALUES (E'two\nlines \\ and a 🐘');
CREATE UNLOGGED TABLE sessions AS SELECT i AS id FROM generate_series(1, 100) i;
CREATE FOREIGN TABLE suppliers (id int, name text) SERVER head_office;
CREATE TABLE attachments AS SELECT lo_from_bytea(100000 + i, repeat(md5(i::text), 500)::bytea) AS content FROM generate_series(1, 5) i;
GRANT SELECT ON LARGE OBJECT 100001 TO shop;

CREATE VIEW open_orders WITH (security_barrier) AS SELECT id, customer, total FROM orders WHERE state = 'new';
CREATE MATERIALIZED VIEW turnover AS SELECT customer, sum(total) FROM orders GROUP BY 1;
CREATE UNIQUE INDEX ON turnover (customer);
CREATE MATERIALIZED VIEW not_refreshed_yet AS SELECT count(*) FROM orders WITH NO DATA;
CREATE FUNCTION check_total() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = shop
    AS $$BEGIN IF NEW.total < 0 THEN RAISE 'negative total'; END IF; RETURN NEW; END$$;
CREATE TRIGGER check_total BEFORE INSERT OR UPDATE ON orders FOR EACH ROW EXECUTE FUNCTION check_total();
CREATE PROCEDURE ship(which bigint) LANGUAGE plpgsql AS $$BEGIN UPDATE shop.orders SET state = 'shipped' WHERE id = which; COMMIT; END$$;
REVOKE ALL ON PROCEDURE ship FROM PUBLIC;
RESET ROLE;
SELECT setval(sequencename::regclass, last_value) FROM pg_sequences WHERE last_value IS NOT NULL;
ANALYZE customers, products, orders;

\if :debian
-- What background workers keep changing is in the schema churn.
CREATE SCHEMA churn;
CREATE EXTENSION pgaudit SCHEMA public;
CREATE EXTENSION pg_cron SCHEMA public;
CREATE EXTENSION pg_partman SCHEMA churn;
CREATE TABLE churn.ticks (at timestamptz NOT NULL DEFAULT now()) PARTITION BY RANGE (at);
SELECT churn.create_parent('churn.ticks', 'at', 'native', 'daily');
SELECT cron.schedule('* * * * *', 'INSERT INTO churn.ticks DEFAULT VALUES');
\endif
