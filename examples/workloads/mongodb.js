import { MongoClient } from "mongodb";

let client;
let elements;

export async function open(node) {
  client = await MongoClient.connect(`mongodb://${node}/?directConnection=true&retryWrites=false&w=${process.env.W}`);
  elements = client.db("test").collection("elements");
}
export const close = () => client.close();
// A member that is not the primary refuses a write before it begins.
export const isDefinite = (error) => error.codeName === "NotWritablePrimary";

export const add = (element) => elements.insertOne({ _id: element });
export const read = () => elements.distinct("_id");
