// An order service. It confirms an order as soon as MongoDB has acknowledged the write.
import express from "express";
import { MongoClient } from "mongodb";

const client = await MongoClient.connect(process.env.MONGODB_URI);
const orders = client.db().collection("orders");
const app = express().use(express.json());

app.post("/orders", async (request, response) => {
  await orders.insertOne({ _id: request.body.id, item: request.body.item });
  response.sendStatus(201);
});

app.get("/orders", async (request, response) => {
  // Only the current primary can answer such a read.
  const all = await orders.find({}, { readConcern: { level: "linearizable" } }).toArray();
  response.json(all.map((order) => order._id));
});

app.listen(3000);
