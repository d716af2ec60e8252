// `node bench/variables.mjs`: the CPU time of a warm run that observes two variables, divided by that of the same run without them.
import { runScenario } from "../dist/index.js";
import { CUT } from "./cluster/scenarios.mjs";
import { judgeRatios } from "./ratio.mjs";

const WARM_UP_PAIRS = 6;
const PAIRS = 24;
const RATIO_MAX = 1.25;

const observe = { leads: { expression: "performance.now() < leadsUntil" }, vote: { variable: "vote.for" } };
const scenarios = [{ ...CUT, nodes: CUT.nodes.map((group) => ({ ...group, observe })) }, CUT];

async function measure(scenario, seed) {
  const before = process.cpuUsage();
  await runScenario({ name: "peers", ...scenario }, { seed });
  const { user, system } = process.cpuUsage(before);
  return user + system;
}

const ratios = [];
for (let turn = 0; turn < WARM_UP_PAIRS + PAIRS; turn++) {
  const pair = [];
  for (const side of turn % 2 === 0 ? [0, 1] : [1, 0]) pair[side] = await measure(scenarios[side], turn + 1);
  if (turn >= WARM_UP_PAIRS) ratios.push(pair[0] / pair[1]);
}
const { ratio, low, high, verdict } = judgeRatios(ratios, RATIO_MAX);
const interval = `${low.toFixed(2)} to ${high.toFixed(2)}`;
console.log(`Named variables cost ${ratio.toFixed(2)} times the CPU time (${interval}; at most ${RATIO_MAX}).`);
if (verdict === "above") process.exitCode = 1;
