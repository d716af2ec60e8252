import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";

const PAUSE_MS = 10_000;

createServer(async (request, response) => {
  await sleep(900);
  response.end("ok");
}).listen(80);

for (;;) {
  const isDone = await fetch("http://books/totals", { method: "POST" })
    .then((answer) => answer.text())
    .then(
      () => true,
      () => false,
    );
  await sleep(isDone ? 10_000 : PAUSE_MS);
}
