-- Accounts, pages for MediaWiki's schema, and an application that uses what the manual offers.
INSTALL SONAME 'auth_ed25519';
INSTALL SONAME 'ha_archive';
INSTALL SONAME 'query_response_time';
DROP DATABASE IF EXISTS test;
CREATE DATABASE shop;
CREATE DATABASE `old-accounts` CHARACTER SET latin1;
CREATE DATABASE churn COMMENT 'What events keep changing';

ALTER USER root@localhost IDENTIFIED VIA unix_socket OR mysql_native_password USING PASSWORD('Lived-in-1');
CREATE ROLE staff;
CREATE USER wiki@'%' IDENTIFIED BY 'Lived-in-1' WITH MAX_USER_CONNECTIONS 40;
CREATE USER shop@'%' IDENTIFIED BY 'Lived-in-1' REQUIRE SSL;
CREATE USER shop_owner@localhost IDENTIFIED BY 'Lived-in-1' ACCOUNT LOCK;
CREATE USER 'Anna Müller'@'10.0.0.0/255.0.0.0' IDENTIFIED VIA ed25519 USING PASSWORD('Lived-in-1') PASSWORD EXPIRE INTERVAL 3650 DAY;
CREATE USER 'o''brien'@'10.%' IDENTIFIED BY 'Lived-in-1' PASSWORD EXPIRE;
CREATE USER exporter@localhost IDENTIFIED BY 'Lived-in-1' WITH MAX_STATEMENT_TIME 5;
CREATE USER feed@'10.%' IDENTIFIED BY 'Lived-in-1' REQUIRE SSL;
CREATE USER dba@'10.%' IDENTIFIED BY 'Lived-in-1' REQUIRE X509;
GRANT ALL ON wiki.* TO wiki@'%';
GRANT SELECT, INSERT, UPDATE, DELETE, EXECUTE ON shop.* TO shop@'%';
GRANT ALL ON shop.* TO shop_owner@localhost;
GRANT ALL ON churn.* TO shop_owner@localhost;
GRANT PROCESS, BINLOG MONITOR, SLAVE MONITOR ON *.* TO exporter@localhost;
GRANT REPLICATION SLAVE ON *.* TO feed@'10.%';
GRANT ALL ON *.* TO dba@'10.%' WITH GRANT OPTION;
GRANT staff TO 'Anna Müller'@'10.0.0.0/255.0.0.0';
SET DEFAULT ROLE staff FOR 'Anna Müller'@'10.0.0.0/255.0.0.0';

USE wiki;
INSERT INTO actor (actor_name) SELECT concat('Editor ', seq) FROM seq_1_to_20;
INSERT INTO page (page_namespace, page_title, page_random, page_touched, page_latest, page_len)
    SELECT seq % 4, concat('Straße/', seq), seq / 301, '20200101000000', seq, 100 FROM seq_1_to_300;
INSERT INTO text (old_text, old_flags) SELECT repeat(concat('Über das Wetter ', md5(seq)), 1 + seq % 30), 'utf-8' FROM seq_1_to_900;
INSERT INTO revision (rev_page, rev_actor, rev_timestamp) SELECT 1 + seq % 300, 1 + seq % 20, '20200101000000' FROM seq_1_to_900;
INSERT INTO searchindex SELECT seq, concat('Strasse ', seq), 'das Wetter' FROM seq_1_to_300;

USE `old-accounts`;
CREATE TABLE `Buchungen 2019` (nr int, `Empfänger` varchar(40), betrag decimal(12, 2)) ENGINE = MyISAM;
INSERT INTO `Buchungen 2019` SELECT seq, concat('Jörg Weiß ', seq), seq * 1.19 FROM seq_1_to_200;
CREATE TABLE journal ENGINE = ARCHIVE AS SELECT * FROM `Buchungen 2019`;
CREATE TABLE export (nr int NOT NULL) ENGINE = CSV AS SELECT nr FROM `Buchungen 2019`;
SET STATEMENT sql_mode = '' FOR CREATE TABLE undated AS SELECT CAST('0000-00-00' AS date) AS day;

USE shop;
CREATE TABLE customers (
    id bigint AUTO_INCREMENT PRIMARY KEY, name varchar(80) COLLATE utf8mb4_german2_ci NOT NULL, mail varchar(80) UNIQUE,
    tags SET('a', 'b'), token uuid, last_seen_from inet6, remark text INVISIBLE, FULLTEXT (name)
) ENCRYPTED = YES COMMENT 'Don''t delete';
INSERT INTO customers (name, mail, tags, token, last_seen_from)
    SELECT concat('Zoë 🐬 ', seq), concat('zoe', seq, '@example.org'), 'a,b', concat('123e4567-e89b-12d3-a456-', lpad(seq, 12, 0)), '2001:db8::1' FROM seq_1_to_500;
ALTER TABLE customers ADD newsletter boolean NOT NULL DEFAULT true;
GRANT SELECT (id, name) ON customers TO staff;
CREATE TABLE products (
    id int PRIMARY KEY, title varchar(80), net decimal(10, 2) CHECK (net >= 0), facts json, photo mediumblob COMPRESSED,
    price decimal(10, 2) AS (net * 1.19) STORED, n int AS (json_value(facts, '$.n')) VIRTUAL, KEY (n)
) DATA DIRECTORY = '@HOME@/fast';
INSERT INTO products (id, title, net, facts, photo) SELECT seq, concat('Tasse ', seq), seq / 2, json_object('n', seq), repeat(sha2(seq, 256), 150) FROM seq_1_to_100;
CREATE TABLE prices (product int PRIMARY KEY, net decimal(10, 2), FOREIGN KEY (product) REFERENCES products (id) ON DELETE CASCADE) WITH SYSTEM VERSIONING;
INSERT INTO prices SELECT id, net FROM products;
UPDATE prices SET net = net + 1 WHERE product < 20;
CREATE TABLE orders (
    id bigint AUTO_INCREMENT, placed date, customer bigint, state enum('new', 'paid', 'shipped') DEFAULT 'new', total decimal(10, 2), PRIMARY KEY (id, placed)
) PARTITION BY RANGE (year(placed)) (
    PARTITION p2020 VALUES LESS THAN (2021), PARTITION p2021 VALUES LESS THAN (2022), PARTITION later VALUES LESS THAN MAXVALUE DATA DIRECTORY = '@HOME@/fast');
INSERT INTO orders (placed, customer, total) SELECT '2020-01-01' + INTERVAL seq DIV 3 DAY, 1 + seq % 500, seq % 97 FROM seq_1_to_5000;
CREATE TABLE stores (id int PRIMARY KEY, place point NOT NULL, SPATIAL KEY (place)) ROW_FORMAT = COMPRESSED;
INSERT INTO stores SELECT seq, point(seq, seq) FROM seq_1_to_20;
CREATE TABLE changes (who varchar(80), what varchar(80)) ENGINE = Aria;
CREATE TABLE sessions ENGINE = MEMORY AS SELECT seq AS id FROM seq_1_to_100;
CREATE SEQUENCE invoice_numbers START WITH 1000 NOCACHE;
SELECT nextval(invoice_numbers);
ANALYZE TABLE orders PERSISTENT FOR ALL;

CREATE DEFINER = shop_owner@localhost VIEW open_orders AS SELECT id, customer, total FROM orders WHERE state = 'new' WITH CHECK OPTION;
CREATE DEFINER = has_left@localhost VIEW forgotten_report AS SELECT count(*) AS n FROM orders;
CREATE DEFINER = shop_owner@localhost FUNCTION gross(net decimal(10, 2)) RETURNS decimal(10, 2) RETURN net * 1.19;
CREATE DEFINER = shop_owner@localhost TRIGGER record_orders AFTER UPDATE ON orders FOR EACH ROW INSERT INTO changes VALUES ('shop', NEW.id);
DELIMITER //
CREATE DEFINER = shop_owner@localhost PROCEDURE ship(which bigint) BEGIN UPDATE orders SET state = 'shipped' WHERE id = which; END//
DELIMITER ;
GRANT EXECUTE ON PROCEDURE ship TO staff;
CALL ship(7);
CREATE TABLE churn.ticks (id bigint AUTO_INCREMENT PRIMARY KEY, at timestamp DEFAULT current_timestamp);
CREATE DEFINER = shop_owner@localhost EVENT tick ON SCHEDULE EVERY 2 SECOND DO INSERT INTO churn.ticks () VALUES ();
CREATE EVENT tock ON SCHEDULE EVERY 3 SECOND DO INSERT INTO churn.ticks () VALUES ();
CREATE EVENT purge_ticks ON SCHEDULE EVERY 1 DAY DISABLE DO DELETE FROM churn.ticks;
