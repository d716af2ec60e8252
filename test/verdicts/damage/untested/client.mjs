import { setTimeout as sleep } from "node:timers/promises";
for (let i = 0; i < 10; i++) {
  await fetch("http://api:3000/orders", { method: "POST" }).then(
    (r) => r.text(),
    () => {},
  );
  await sleep(1000);
}
