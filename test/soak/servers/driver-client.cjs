// Sends one value through the driver `DRIVER`, which is installed as `PACKAGE`, and fails unless it comes back.
const assert = require("node:assert");
const { once } = require("node:events");
const process = require("node:process");
const { setTimeout } = require("node:timers");
const { promisify } = require("node:util");

const driver = require(process.env.PACKAGE);
const ACCOUNT = { host: "db", user: "app", password: "secret", database: "shop" };
const MONGODB_URL = "mongodb://app:secret@db/shop?authSource=admin";

async function echoByCallback(value) {
  const connection = driver.createConnection(ACCOUNT);
  return (await promisify(connection.query).call(connection, "SELECT ? AS value", [value]))[0].value;
}

const ECHOES = {
  async pg(value) {
    const client = new driver.Client(ACCOUNT);
    await client.connect();
    return (await client.query("SELECT $1::text AS value", [value])).rows[0].value;
  },
  async postgres(value) {
    const sql = (driver.default ?? driver)("postgres://app:secret@db/shop");
    return (await sql`SELECT ${value}::text AS value`)[0].value;
  },
  async mongodb(value) {
    const items = (await driver.MongoClient.connect(MONGODB_URL)).db().collection("items");
    await items.insertOne({ value });
    return (await items.findOne()).value;
  },
  async mongoose(value) {
    const Item = (await driver.connect(MONGODB_URL)).model("Item", new driver.Schema({ value: String }));
    await Item.create({ value });
    return (await Item.findOne()).value;
  },
  mysql: echoByCallback,
  mysql2: echoByCallback,
  async mariadb(value) {
    return (await (await driver.createConnection(ACCOUNT)).query("SELECT ? AS value", [value]))[0].value;
  },
  async ioredis(value) {
    const redis = new driver.Redis("redis://db");
    await redis.set("key", value);
    return redis.get("key");
  },
  async redis(value) {
    const client = await driver.createClient({ url: "redis://db" }).connect();
    await client.set("key", value);
    return client.get("key");
  },
  async redlock(value) {
    const redis = new (require("ioredis"))("redis://db");
    await new (driver.default ?? driver)([redis]).acquire([value], 10_000);
    return (await redis.keys("*"))[0];
  },
  async bullmq(value) {
    const options = { connection: { host: "db" } };
    await new driver.Queue("jobs", options).add("echo", { value });
    const [, result] = await once(new driver.Worker("jobs", async ({ data }) => data.value, options), "completed");
    return result;
  },
};

// A driver that never answers would otherwise let the process end without an error.
setTimeout(() => assert.fail("the driver did not answer within 20 s"), 20_000);
ECHOES[process.env.DRIVER]("green").then((value) => {
  assert.equal(value, "green");
  process.exit(0);
});
