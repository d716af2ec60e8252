import { MongoClient } from "mongodb";

const client = new MongoClient(process.env.URL, {
  serverSelectionTimeoutMS: 2_000,
  connectTimeoutMS: 2_000,
  socketTimeoutMS: 2_000,
  heartbeatFrequencyMS: 1_000,
  w: "majority",
});

/** The driver closes a client whose first connection failed, and `connect` opens it again. */
const openStock = async () => (await client.connect()).db().collection("stock");

export async function order(id) {
  await (await openStock()).updateOne({ _id: 1, orders: { $ne: id } }, { $inc: { n: -1 }, $push: { orders: id } });
}

export async function readStock() {
  return (await (await openStock()).findOne({ _id: 1 })).n;
}
