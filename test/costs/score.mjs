// Compares the metrics of generated runs with their truth.
import { draw, FAMILIES, HARMLESS, UNEVEN_FAMILIES } from "./generate.mjs";
import { findTruth } from "./truth.mjs";

const TOLERANCE = 0.15;
/** A shorter time is not called an outage. */
const OUTAGE_MIN_MS = 1000;

/** @returns for each metric whose truth is known: that truth, the measured value, and whether that is right. Times are in ms. */
export async function scoreRun(runScenario, { set, index, seed = 1, isUneven = false }) {
  const drawn = draw(set, index, isUneven ? UNEVEN_FAMILIES : FAMILIES);
  // Further runs may repeat the records of this one.
  const lines = new Map();
  const on = ({ id, kind, node, time, value, fields }) => {
    const text = kind === "state" ? `${value === "yes" ? "on" : "off"} writer` : fields.text;
    lines.set(id, { node, time: time / 1000, text });
  };
  const triggers = ["point:stdout", ...(drawn.shape === "ha-node" ? ["state:writable"] : [])];
  const { result } = await runScenario(drawn.scenario, { seed, listeners: [{ triggers, on }] });
  const [victim] = result.faults.find(({ id }) => id === "main").groups.flat();
  const truths = findTruth(drawn, { lines: [...lines.values()], victim });
  if (drawn.shape.startsWith("api")) truths.unserved = await countUnserved(runScenario, drawn, seed);

  const scores = Object.entries(truths).map(([metric, truth]) => {
    const whole = result.metrics?.[metric];
    const { value } = whole?.byWork?.[drawn.work] ?? whole ?? {};
    const measured = whole?.unit === "us" ? value / 1000 : value;
    // In one usual gap, one request or order is due.
    const gap = whole?.unit === "us" ? drawn.usualGap : 1;
    const isRight = Math.abs(measured - truth) <= Math.max(TOLERANCE * truth, gap);
    return [metric, { truth: Math.round(truth), measured, isRight }];
  });
  return { index, family: drawn.family, metrics: Object.fromEntries(scores) };
}

/** The requests that fail if there are so many clients that none ever skips a turn. */
async function countUnserved(runScenario, { scenario, config }, seed) {
  const [workload] = scenario.workload;
  const clients = Math.ceil(11_000 / config.gap);
  const { result } = await runScenario({ ...scenario, workload: [{ ...workload, clients }], checks: [] }, { seed });
  return result.counts.operations - result.counts.ok;
}

export function isFalseOutage({ family, truth, measured }) {
  return HARMLESS.includes(family) && truth < OUTAGE_MIN_MS && measured >= OUTAGE_MIN_MS;
}

/** A metric that was not measured is not right. A false zero is below a tenth of the truth. */
export function sumScores(runs) {
  const right = {};
  for (const [metric, { isRight }] of runs.flatMap(({ metrics }) => Object.entries(metrics))) {
    right[metric] ??= { count: 0, of: 0 };
    right[metric].count += Number(isRight);
    right[metric].of++;
  }
  const timed = runs.flatMap(({ family, metrics }) => (metrics.downtime ? { family, ...metrics.downtime } : []));
  const outages = timed.filter(({ truth }) => truth >= OUTAGE_MIN_MS);
  const harmless = timed.filter(({ family, truth }) => HARMLESS.includes(family) && truth < OUTAGE_MIN_MS);
  return {
    right,
    falseZeros: { count: outages.filter(({ truth, measured }) => measured < truth / 10).length, of: outages.length },
    falseOutages: { count: harmless.filter(isFalseOutage).length, of: harmless.length },
  };
}
