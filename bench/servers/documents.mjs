// 250 reads and 250 commits.
import { MongoClient } from "mongodb";

const client = await MongoClient.connect("mongodb://db/test");
const t = client.db().collection("t");
for (let i = 0; i < 250; i++) {
  await t.findOne({ _id: 1 });
  await t.updateOne({ _id: 1 }, { $inc: { n: 1 } });
}
await client.close();
