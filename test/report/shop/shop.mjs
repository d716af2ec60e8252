import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import Redis from "ioredis";

console.log(`connecting to ${process.env.REDIS_URL} with ${process.env.PAY_KEY}`);
const redis = new Redis(process.env.REDIS_URL);

createServer(async (request, response) => {
  const { order, password, note } = await json(request);
  console.log("checking", password, note, request.headers.cookie);
  const count = await redis.incr("orders");
  await redis.set(`the-latest-order`, `a value that the lanes cut ${request.headers.authorization} ${order}`);
  const headers = { "x-api-key": process.env.PAY_KEY, authorization: "Bearer hush-source-7" };
  const charge = () => fetch("http://bank:4000/charges", { method: "POST", headers, body: JSON.stringify({ order }) });
  await charge();
  // The third order is charged twice.
  if (count === 3) await charge();
  response.writeHead(count === 5 ? 503 : 201, { "set-cookie": "sid=hush-session-8; Path=/; HttpOnly" });
  response.end(JSON.stringify({ receipt: "private-receipt", token: "hush-answer-9" }));
}).listen(3000);
