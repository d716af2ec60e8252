// Raft's core on the ports of Faultline. Unlike the harness, it writes bytes to a disk that can tear them, and every step is recorded.
import { defineProgram, defineScenario, every, runScenario } from "faultline";
import { Raft } from "./raft.mjs";
import { END_MS, LATE_MS, STORM_MS, TICK_MS } from "./storm.mjs";

const encoder = new TextEncoder();
const decoder = new TextDecoder();
/** Of the seed that is running. */
let current;

/** Cuts off a torn line. */
async function recover(disk) {
  await disk.append("log", new Uint8Array());
  await disk.syncDirectory("");
  const text = decoder.decode(await disk.read("log"));
  const records = [];
  let wholeLength = 0;
  for (const line of text.split("\n").slice(0, -1)) {
    try {
      records.push(...JSON.parse(line));
    } catch {
      break;
    }
    wholeLength += line.length + 1;
  }
  if (wholeLength < text.length) await disk.truncate("log", wholeLength);
  await disk.sync("log");
  return records;
}

const program = defineProgram("raft", async ({ id, peers, disk, timers, transport, random }) => {
  const { invariants, storm } = current;
  const records = await recover(disk);
  const raft = new Raft({ id, peers: [...peers], records, random: () => random.uint32() / 2 ** 32 });
  const send = (message) => transport.send(message.to, message);
  const waiting = [];
  let isSyncing = false;

  async function sync() {
    isSyncing = true;
    while (waiting.length > 0) {
      const outputs = waiting.splice(0);
      const unsynced = outputs.flatMap((output) => output.records);
      if (unsynced.length > 0) {
        await disk.append("log", encoder.encode(`${JSON.stringify(unsynced)}\n`));
        await disk.sync("log");
      }
      for (const { later } of outputs)
        for (const effect of later)
          if (typeof effect === "function") effect();
          else send(effect);
    }
    isSyncing = false;
  }

  function step(act) {
    const output = invariants.step(raft, act);
    output.now.forEach(send);
    waiting.push(output);
    if (!isSyncing) void sync();
  }

  transport.subscribe((_, message) => step(() => raft.receive(message)));
  every(timers, { name: "tick", periodMs: TICK_MS }, () => step(() => raft.tick()));
  every(timers, { name: "request", periodMs: storm.requestMs }, () => step(invariants.request));
});

function listFaults({ percents, jitterMs, cuts, crashes }) {
  const climate = [
    { kind: "jitter", upTo: `${jitterMs}ms` },
    ...Object.entries(percents).flatMap(([kind, percent]) =>
      percent === 0 ? [] : { kind, rate: `${percent}%`, ...(kind === "reorder" && { by: `${LATE_MS}ms` }) },
    ),
  ];
  return [
    ...climate.map((fault) => ({ ...fault, at: 1, length: STORM_MS })),
    ...cuts.map((cut) => ({ kind: "partition", ...cut })),
    ...crashes.map((crash) => ({ kind: "crash", ...crash })),
  ].map(({ at, length, ...fault }, i) => ({
    id: `f${i}`,
    ...fault,
    at: `${at}ms`,
    for: `${length}ms`,
    optional: true,
  }));
}

/** @returns the message of the broken invariant, if there is one. */
export async function runSeed(setting) {
  const { seed, ids, storm } = (current = setting);
  const scenario = defineScenario({
    name: "raft",
    nodes: [{ program, count: ids.length }],
    disk: { sync: { constant: `${storm.syncMs}ms` } },
    faults: listFaults(storm),
    checks: ["no-uncaught-exception"],
    duration: `${END_MS}ms`,
  });
  // A sweep, too, freezes the messages of only one run in 50.
  const { result } = await runScenario(scenario, { seed, strict: seed % 50 === 0 });
  return (result.error ?? result.errors?.[0])?.message;
}
