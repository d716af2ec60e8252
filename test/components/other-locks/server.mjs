// Answers 503 if the lock stays busy.
import { createServer } from "node:http";
import { withLock } from "./locks.mjs";

createServer(async (_request, response) => {
  const isDone = await withLock("export", () => fetch("http://out/pages", { method: "POST" }));
  response.writeHead(isDone ? 201 : 503).end();
}).listen(3000);
