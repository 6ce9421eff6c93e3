-- Pages for MediaWiki's schema.
INSERT INTO actor (actor_name) SELECT 'Editor ' || i FROM generate_series(1, 20) i;
INSERT INTO page (page_namespace, page_title, page_random, page_touched, page_latest, page_len)
    SELECT i % 4, 'Straße/' || i, i / 301.0, timestamptz '2020-01-01 00:00+00' + i * interval '1 hour', i, 100 FROM generate_series(1, 300) i;
INSERT INTO text (old_text, old_flags) SELECT repeat('Über das Wetter ' || md5(i::text) || ' ', 1 + i % 30), 'utf-8' FROM generate_series(1, 900) i;
INSERT INTO revision (rev_page, rev_actor, rev_timestamp)
    SELECT 1 + i % 300, 1 + i % 20, timestamptz '2020-01-01 00:00+00' + i * interval '1 day' FROM generate_series(1, 900) i;
DELETE FROM revision WHERE rev_id % 7 = 0;
-- The WAL has a sequence's exact value only after setval.
SELECT setval(sequencename::regclass, last_value) FROM pg_sequences WHERE last_value IS NOT NULL;
ANALYZE;
