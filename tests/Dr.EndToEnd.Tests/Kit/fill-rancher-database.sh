# shellcheck shell=sh
# Creates a small Rancher database in the local MariaDB server of a lab machine.
#
# Parameters: none
# Prints:     only errors
# Exit code:  that of the client

mariadb <<'END'
CREATE DATABASE cattle CHARACTER SET utf8mb3 COLLATE utf8mb3_general_ci;
USE cattle;
CREATE TABLE cattle.account (id BIGINT NOT NULL PRIMARY KEY, name VARCHAR(255), data MEDIUMTEXT);
CREATE TABLE cattle.host (id BIGINT NOT NULL PRIMARY KEY, account_id BIGINT, FOREIGN KEY (account_id) REFERENCES cattle.account (id));
CREATE TABLE cattle.data (name VARCHAR(255) NOT NULL PRIMARY KEY, value TEXT);
INSERT INTO cattle.account SELECT seq, CONCAT('account ', seq), REPEAT('x', seq % 500) FROM seq_1_to_2000;
INSERT INTO cattle.host SELECT seq, seq FROM seq_1_to_500;
INSERT INTO cattle.data VALUES ('api.local.key', SHA2(RAND(), 256));
END
