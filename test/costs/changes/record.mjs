// Records the costs of generated programs, so that `score.ts` can judge a rule without any simulation.
//
//   node test/costs/changes/record.mjs SET FIRST END > FILE
import { toLoadedScenario } from "../../../dist/examine/run-spec.js";
import { chooseIncidents } from "../../../dist/suite/incidents/choose-incidents.js";
import { findIncidentBase } from "../../../dist/suite/incidents/incident-base.js";
import { playTiming } from "../../../dist/suite/incidents/incident-run.js";
import { judgeTiming } from "../../../dist/suite/incidents/judge-timing.js";
import { nameTimingSeed } from "../../../dist/suite/incidents/timings.js";
import { planSuite } from "../../../dist/suite/plan-suite.js";
import { hasVaryingCost, measureCost } from "../../../dist/suite/row-cost.js";

import { findTruth } from "../peers/truth.mjs";
import { draw } from "./generate.ts";
import { packRow } from "./recording.ts";

const HARMLESS = [0, 1, 2].map((shift) => ({ shift, factor: 1 }));
const HARMFUL = [1.5, 2, 4].map((factor, i) => ({ shift: 3 + i, factor }));

/** A whole table of these takes minutes, so only the rows in which their settings matter are recorded. */
const SLOW_FAMILIES = ["lease", "components", "cluster"];

/** The longest time in which the store took no row, in seconds. It reads only what the programs print. */
function findLongestPause(lines) {
  const times = lines.flatMap(({ text, time }) => (text === "wrote" ? time : []));
  return Math.max(0, ...times.slice(1).map((time, i) => time - times[i]));
}

async function* recordProgram(set, index) {
  const { family, write, rows: affected } = draw(set, index);
  // As accepted rows do, all variants keep the lengths of the first.
  let lengths;
  for (const variant of [...HARMLESS, ...HARMFUL]) {
    const loaded = toLoadedScenario(write(variant));
    const { survey, rows, margins } = await planSuite(loaded, { hasIncidents: true });
    const base = findIncidentBase(loaded, survey);
    const incidents = chooseIncidents(base, lengths);
    lengths ??= new Map(incidents.map((incident) => [incident.name, incident]));
    const lacking = affected.find((name) => !lengths?.has(name));
    if (lacking !== undefined) throw new Error(`No row "${lacking}" among: ${[...lengths.keys()].join()}`);
    const isWhole = variant.factor === 1 && !SLOW_FAMILIES.includes(family);
    for (const row of rows.filter(({ name, timings }) => timings > 0 && (isWhole || affected.includes(name)))) {
      const incident = incidents.find(({ name }) => name === row.name);
      const range = incident.lengthMax && { length: incident.length, lengthMax: incident.lengthMax };
      const outcomes = [];
      const truths = [];
      for (let timing = 1, count = row.timings; timing <= count; timing++) {
        const lines = new Map();
        const on = ({ id, node, time, fields }) =>
          lines.set(id, { node, time: time / 1e6, text: String(fields["text"]) });
        const options = { seed: nameTimingSeed(row.name, timing), strict: false };
        const run = await playTiming(
          base,
          { incident, timing },
          { ...options, listeners: [{ triggers: ["point:stdout"], on }] },
        );
        outcomes.push({ ...judgeTiming(run, { base, incident }), failures: [], judged: [] });
        const printed = [...lines.values()];
        const end = run.trial.result.endTime / 1e6;
        truths.push(family === "cluster" ? findTruth(printed, end).downtime : findLongestPause(printed));
        if (
          timing === row.timings &&
          timing > 2 &&
          hasVaryingCost(measureCost({ ...row, ...range }, outcomes), margins)
        )
          count *= 3;
      }
      const place = { program: `${family} ${index}`, ...variant, row: row.name, timings: row.timings, ...range };
      yield { ...place, requestRate: margins.requestRate, ...packRow(outcomes, truths) };
    }
  }
}

const [set = "", first = "0", end = "7"] = process.argv.slice(2);
for (let index = Number(first); index < Number(end); index++)
  for await (const row of recordProgram(set, index)) process.stdout.write(`${JSON.stringify(row)}\n`);
