-- Features of all servers after MySQL 5.7, in both flavours.
SET NAMES utf8mb4;
SET time_zone = '+00:00', sql_mode = 'NO_AUTO_VALUE_ON_ZERO', foreign_key_checks = 0;

CREATE TABLE computed (
  id INT NOT NULL PRIMARY KEY, a INT, b INT GENERATED ALWAYS AS (a * 2) VIRTUAL, c VARCHAR(40) GENERATED ALWAYS AS (CONCAT('it''s ', a)) STORED,
  hidden INT DEFAULT 5 INVISIBLE, d VARCHAR(40) DEFAULT (CONCAT('x', 'y')), KEY (b), KEY (c), CONSTRAINT small_enough CHECK (a < 1000)
) CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci;
INSERT INTO computed (id, a, hidden) VALUES (1, 10, 7), (2, NULL, NULL), (3, -3, 9);
INSERT INTO computed (id, a) VALUES (4, 999);
