// Four sessions that collide. Everything that they learn is printed, and so enters the digest.
import { setTimeout as sleep } from "node:timers/promises";
import { MongoClient } from "mongodb";

const client = new MongoClient(process.env.URI ?? "mongodb://db/shop", { socketTimeoutMS: 2000 });
const [stock, orders] = ["stock", "orders"].map((name) => client.db().collection(name));
const pick = () => 1 + Math.floor(Math.random() * 3);

async function order(session) {
  await stock.updateOne({ _id: pick() }, { $inc: { units: -1 }, $currentDate: { at: true } }, { session });
  await orders.updateOne({ item: pick() }, { $inc: { count: 1 } }, { upsert: true, session });
}

async function shop(inTransaction) {
  for (let done = 0; done < 3; await sleep(Number(process.env.PAUSE ?? 0)))
    await client
      .withSession((session) => (inTransaction ? session.withTransaction(order) : order(session)))
      .then(
        () => done++,
        (error) => (console.log(error.name), sleep(200)),
      );
}

await Promise.all([shop(true), shop(true), shop(false), shop(false)]);
for (const collection of [stock, orders])
  console.log(JSON.stringify(await collection.aggregate([{ $set: { r: { $rand: {} } } }]).toArray()));
await client.close();
