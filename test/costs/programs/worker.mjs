import { bench, call, config, isBenched, repeat } from "./parts.mjs";

const { shape, hosts, isSerial } = config;
let turn = 0;

async function write(host) {
  if (isBenched(host)) return false;
  const isGood = await call(host, "/rows", { isBlocking: isSerial });
  if (!isGood) bench(host);
  return isGood;
}

async function writeToAny(candidates) {
  for (const host of candidates) if (await write(host)) return;
}

const jobs = {
  shards: () =>
    config.fansOut ? Promise.all(hosts.map(write)) : write(hosts[Math.floor(Math.random() * hosts.length)]),
  replicas() {
    const up = hosts.filter((host) => !isBenched(host));
    const first = turn++;
    return writeToAny(up.map((_, i) => up[(first + i) % up.length]));
  },
  standby: () => writeToAny(hosts),
  // The write needs a read from another server.
  async upstream() {
    if (isBenched("side")) return;
    if (await call("side", "/job", { method: "GET", isBlocking: isSerial })) await write(hosts[0]);
    else bench("side");
  },
};

console.log("started");
if (shape === "rare-job") void repeat({ arrival: "regular", gap: 12_000 }, () => call("side", "/report"));
if (shape === "side-loop")
  void repeat({ arrival: "regular", gap: 500 }, () => call("side", "/flags", { method: "GET" }));
await repeat(config, jobs[shape] ?? (() => write(hosts[0])));
