import { setTimeout as sleep } from "node:timers/promises";

// A correct worker, as long as it never runs twice.
for (;;) {
  await sleep(2_000 - (Date.now() % 2_000));
  const body = JSON.stringify({ slot: Math.round(Date.now() / 2_000) });
  const request = { method: "POST", headers: { "content-type": "application/json" }, body };
  await fetch("http://books/entries", request).then((answer) => answer.text(), () => {});
}
