import { setTimeout as sleep } from "node:timers/promises";

const post = (path) =>
  fetch(`http://books${path}`, { method: "POST", signal: AbortSignal.timeout(2_000) }).then((answer) => answer.text());

for (;;) {
  await post("/open");
  await post("/close").catch(() => {});
  await sleep(1_000);
}
