// A standby that begins to write once the store has failed a health check, and never stops.
import { setTimeout as sleep } from "node:timers/promises";

const post = (path) =>
  fetch(`http://store${path}`, { method: "POST", body: "{}" }).then(
    ({ ok }) => ok,
    () => false,
  );

while (await post("/spare")) await sleep(500);
for (;;) await Promise.all([post("/rows"), sleep(500)]);
