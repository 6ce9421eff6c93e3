-- Logical replication from shop to warehouse, subscriptions to branches that have closed, and slots whose consumers are away.
SELECT format('host=localhost port=%s dbname=shop user=feed password=Lived-in-1', current_setting('port')) AS shop \gset
\connect shop
CREATE PUBLICATION catalogue FOR TABLE shop.products (id, title, net) WHERE (id > 0);
CREATE PUBLICATION sales FOR TABLE shop.orders WITH (publish_via_partition_root);
SELECT pg_create_logical_replication_slot('catalogue', 'pgoutput');
SELECT pg_create_logical_replication_slot('search_index', CASE WHEN :'debian' THEN 'wal2json' ELSE 'test_decoding' END);
SELECT pg_create_physical_replication_slot('wal_shipper', true);

\connect warehouse
CREATE SCHEMA shop;
CREATE TABLE shop.products (id int PRIMARY KEY, title text, net numeric(10, 2));
CREATE SUBSCRIPTION catalogue CONNECTION :'shop' PUBLICATION catalogue WITH (create_slot = false);
SELECT format('CREATE SUBSCRIPTION branch_%s CONNECTION %L PUBLICATION sales WITH (connect = false, slot_name = NONE)', i, 'host=/nonexistent')
    FROM generate_series(1, 11) i \gexec
SELECT pg_replication_origin_advance('pg_' || oid, '0/1000000') FROM pg_subscription WHERE NOT subenabled;
