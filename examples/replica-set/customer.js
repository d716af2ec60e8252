// Places an order twice a second, and checks at the end that every confirmed order exists.
import { setTimeout as sleep } from "node:timers/promises";

const URL = "http://api:3000/orders";
const confirmed = [];

for (let id = 1; id <= 40; id++) {
  const body = JSON.stringify({ id, item: "tea" });
  const headers = { "content-type": "application/json" };
  const response = await fetch(URL, { method: "POST", headers, body }).catch(() => undefined);
  if (response?.ok) confirmed.push(id);
  await sleep(500);
}

let stored;
while (stored === undefined) {
  await sleep(1_000);
  stored = await fetch(URL)
    .then((response) => response.json())
    .catch(() => undefined);
}

const lost = confirmed.filter((id) => !stored.includes(id));
if (lost.length > 0) throw new Error(`${lost.length} of ${confirmed.length} confirmed orders are lost`);
console.log(`All ${confirmed.length} confirmed orders exist.`);
