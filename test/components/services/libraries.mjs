// A worker with the breakers and the lock of other libraries, behind the example adapters.
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";
import Redlock from "redlock";
import { createCockatiel } from "../../../examples/adapters/cockatiel.ts";
import { createOpossum } from "../../../examples/adapters/opossum.ts";
import { withRedlock } from "../../../examples/adapters/redlock.ts";

const { MISUSE } = process.env;
const redis = new Redis({ host: "redis", commandTimeout: 150 }).on("error", () => {});
const ping = () => redis.ping();
const ignore = () => {};

const opossum = createOpossum("opossum", ping, 1000);
if (MISUSE === "retries-in-fallback") opossum.fallback(() => opossum.action());
setInterval(() => opossum.fire().catch(ignore), 200);

const create = () => createCockatiel("cockatiel", 2, 1000);
const cockatiel = create();
setInterval(() => (MISUSE === "breaker-per-call" ? create() : cockatiel)(ping).catch(ignore), 90);

const redlock = new Redlock([redis]).on("error", ignore);
for (;;) {
  await withRedlock(redlock, "job", 1000, () => sleep(400)).catch(ignore);
  await sleep(100);
}
