// Makes the MySQL or MariaDB server `replica` follow `db`. Both begin with the same rows.
import mysql from "mysql2/promise";

const source = await mysql.createConnection("mysql://root@db/shop");
const replica = await mysql.createConnection("mysql://root@replica/shop");
const [[{ version }]] = await source.query("SELECT version() AS version");
// With global ids, a replica that has crashed knows which transactions it has.
if (version.includes("MariaDB")) {
  const [[{ position }]] = await source.query("SELECT @@gtid_binlog_pos AS position");
  await replica.query("SET GLOBAL gtid_slave_pos = ?", [position]);
  await replica.query(
    "CHANGE MASTER TO MASTER_HOST = 'db', MASTER_USER = 'root', MASTER_CONNECT_RETRY = 1, MASTER_USE_GTID = slave_pos",
  );
} else {
  for (const server of [source, replica]) await server.query("RESET BINARY LOGS AND GTIDS");
  await replica.query(
    "CHANGE REPLICATION SOURCE TO SOURCE_HOST = 'db', SOURCE_USER = 'root', SOURCE_CONNECT_RETRY = 1, SOURCE_RETRY_COUNT = 1000, SOURCE_AUTO_POSITION = 1",
  );
}
await replica.query("START REPLICA");
await Promise.all([source.end(), replica.end()]);
