// The table of simulated and real times of split-2-3 in docs/reference/live.md. The cut comes at 4 s and lasts for 6 s.
//
//   node bench/live-times.mjs [LIVE_RUNS [SIMULATED_RUNS]]
import { readFileSync } from "node:fs";
import { availableParallelism, cpus } from "node:os";
import { parse } from "yaml";
import { runScenario } from "../dist/index.js";

const [liveRuns = 10, simulatedRuns = 20] = process.argv.slice(2).map(Number);
const written = parse(readFileSync(new URL("../scenarios/examples/split-2-3.yaml", import.meta.url), "utf8"));
const scenario = { ...written, faults: [{ ...written.faults[0], at: "4s", for: "6s" }], duration: "17s" };

const isState = (record, key, value) => record.kind === "state" && record.key === key && record.value === value;

/** Each is the first record after the start or the stop of the cut that fits. `old` is the leader that was cut off. */
const MOMENTS = [
  {
    name: "the old leader stops writing",
    after: "start",
    fits: (record, { old }) => record.node === old && isState(record, "writable", "no"),
  },
  {
    name: "the old leader is fenced",
    after: "start",
    fits: (record, { old }) => record.node === old && isState(record, "fence", "fenced"),
  },
  {
    name: "a new leader is elected",
    after: "start",
    fits: (record, { old }) => record.node !== old && isState(record, "role", "leader"),
  },
  {
    name: "the new leader may write",
    after: "start",
    fits: (record, { old }) => record.node !== old && isState(record, "writable", "yes"),
  },
  {
    name: "the old leader follows the new one",
    after: "stop",
    fits: (record, { old }) =>
      record.node === old && isState(record, "role", "follower") && Boolean(record.fields.leader),
  },
  {
    name: "the old leader is healthy",
    after: "stop",
    fits: (record, { old }) => record.node === old && isState(record, "coordinator", "healthy"),
  },
];

/** @returns the delay of each moment in ms, and the result. */
async function measure(seed, live) {
  const records = [];
  const triggers = ["state:writable", "state:fence", "state:role", "state:coordinator"];
  const { result } = await runScenario(scenario, {
    seed,
    live,
    listeners: [{ triggers, on: (record) => records.push(record) }],
  });
  const [{ startedAt, stoppedAt, roles }] = result.faults;
  const delays = MOMENTS.map(({ after, fits }) => {
    const from = after === "start" ? startedAt : stoppedAt;
    const record = records.find((one) => one.time >= from && fits(one, { old: roles.leader[0] }));
    return record === undefined ? Infinity : Math.round((record.time - from) / 1_000);
  });
  return { delays, result };
}

async function measureAll(count, live) {
  const runs = [];
  for (let seed = 1; seed <= count; seed++) runs.push(await measure(seed, live));
  return runs;
}

function summarize(values) {
  const sorted = values.toSorted((a, b) => a - b);
  return { median: sorted[Math.floor((sorted.length - 1) / 2)], least: sorted[0], most: sorted.at(-1) };
}

const format = ({ median, least, most }) => `${median} (${least}–${most})`;
const simulated = await measureAll(simulatedRuns, false);
const live = await measureAll(liveRuns, true);

console.log("| event | after | simulated, ms | real, ms | agree? |\n| --- | --- | --- | --- | --- |");
for (const [i, { name, after }] of MOMENTS.entries()) {
  const expected = summarize(simulated.map(({ delays }) => delays[i]));
  const real = summarize(live.map(({ delays }) => delays[i]));
  const agrees = real.median >= expected.least && real.median <= expected.most;
  console.log(
    `| ${name} | the ${after === "start" ? "cut" : "heal"} | ${format(expected)} | ${format(real)} | ${agrees ? "yes" : "**no**"} |`,
  );
}
const load = summarize(live.map(({ result }) => result.live.loadAverage));
const lag = summarize(live.map(({ result }) => result.live.lagMs.p99));
console.log(
  `\nMedian and range of ${simulatedRuns} simulated and ${liveRuns} live runs, on ${availableParallelism()} × ${cpus()[0].model}.`,
);
console.log(
  `Load ${format(load)}, p99 of the lag ${format(lag)} ms. Live outcomes: ${live.map(({ result }) => result.outcome).join(", ")}.`,
);
