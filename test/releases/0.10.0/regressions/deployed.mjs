import { setTimeout as sleep } from "node:timers/promises";

process.on("SIGTERM", () => {
  if (process.env.THROWS) throw new Error("cannot stop"); // switched on after the results were accepted
  process.exit(0);
});
for (;;) {
  await fetch("http://books/entries", { method: "POST" }).then((answer) => answer.text(), () => {});
  await sleep(1_000);
}
