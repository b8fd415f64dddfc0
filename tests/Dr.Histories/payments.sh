# shellcheck shell=bash
# Sourced by site.sh: a client that writes to a table with foreign keys and a trigger while that table is restored.

create_payments() {
  sql "USE cattle; CREATE TABLE audit (token BIGINT PRIMARY KEY);
    CREATE TABLE payment (id INT AUTO_INCREMENT PRIMARY KEY, token BIGINT, host_id INT, FOREIGN KEY (host_id) REFERENCES host (id));
    CREATE TRIGGER record_payment AFTER INSERT ON payment FOR EACH ROW INSERT INTO audit VALUES (NEW.token);
    CREATE TRIGGER trim_value BEFORE INSERT ON host FOR EACH ROW SET NEW.value = TRIM(NEW.value)"
  read_relations >relations
}

# Its keys and triggers, and those of the table that it refers to.
read_relations() {
  sql "SHOW CREATE TABLE cattle.payment; SELECT trigger_name, event_object_table, action_statement FROM information_schema.triggers
    WHERE trigger_schema = 'cattle' AND event_object_table IN ('host', 'payment') ORDER BY 1" | sed 's/ AUTO_INCREMENT=[0-9]*//'
}

# A restore of the whole database that failed may have left these tables incomplete.
payments_work() { read_relations | cmp -s relations - && sql 'DO (SELECT 1 FROM cattle.audit LIMIT 1); SELECT id FROM cattle.host' | grep -qx 100; }

# Every second payment refers to a host that does not exist, and must be rejected.
start_payments() {
  : >logs/payments.log
  spawn payments bash -c "while sleep 0.01; do
      echo 'INSERT INTO payment (token, host_id) VALUES (UUID_SHORT(), -1); INSERT INTO payment (token, host_id) VALUES (UUID_SHORT(), 100);'
      echo 'SELECT LAST_INSERT_ID() FROM DUAL WHERE ROW_COUNT() = 1;'
    done | mariadb --no-defaults --socket=/mnt/mariadb.sock -u root -N -B --force --unbuffered cattle 2>/dev/null"
  await test -s logs/payments.log
}

stop_payments() {
  local pid
  read -r pid _ <payments.pid
  kill -KILL -- "-$pid" 2>/dev/null || true
}

# Prints what is wrong.
check_payments() {
  stop_payments
  read_relations | diff relations - || true
  sql "SELECT 'a payment missed its trigger' FROM cattle.payment WHERE token NOT IN (SELECT token FROM cattle.audit)
    UNION SELECT 'a payment missed its foreign key' FROM cattle.payment WHERE host_id <> 100"
  sort logs/payments.log | uniq -d | sed 's/^/an id was given out twice: /'
}
