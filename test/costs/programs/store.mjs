import { createServer } from "node:http";
import { text } from "node:stream/consumers";

createServer(async (request, response) => {
  const { order } = JSON.parse((await text(request).catch(() => "")) || "{}");
  if (order !== undefined) console.log(`charged ${order}`);
  if (process.env.TELLS_WRITES && request.url === "/rows") console.log("wrote");
  response.end("{}");
}).listen(80);
