CREATE TABLE mysql.hotwarm_events (db VARBINARY(256), name VARBINARY(256), enabled BIGINT NOT NULL,
    PRIMARY KEY (db, name)) ENGINE=InnoDB;
INSERT INTO mysql.hotwarm_events VALUES ('app', 'wanted', 1798832417), ('app', 'unwanted', 0);
