// Prints what each output says about the failure of each broken program of the metamorphic test, as one line of JSON for each.
// The argument N selects every Nth program.
import { stripVTControlCharacters } from "node:util";
import { PAIRED } from "../mutants/catalogue.mjs";
import { withBug } from "../mutants/mutate.mjs";
import { createScenario } from "../verdicts/metamorphic/changes.mjs";
import { loadApi } from "../verdicts/metamorphic/judge.mjs";
import { nameOf, pairs } from "../verdicts/metamorphic/pairs.mjs";

const api = await loadApi();
const from = withBug(PAIRED);
const { explainRun } = await from("examine/explain-run.js");
const { consoleReport } = await from("output/console/console-report.js");
const { failureTitle } = await from("integrations/tests/scenario-failure.js");
const { fromRun } = await from("output/results/from-run.js");
const { buildModel } = await from("report/model/build-model.js");

/** @param isForPage  As for a run that writes a report. */
async function describe(scenario, isForPage) {
  const run = await explainRun(await api.runScenario(scenario, { seed: 1, keepTrace: isForPage }), { isForPage });
  const { result, trace } = run;
  const printed = stripVTControlCharacters(consoleReport(run));
  const [, headline, rule, time] = /^✗ (.*)\n {2}(.*) failed {2}t=([\d.]+)s/m.exec(printed) ?? [];
  const ownCase = fromRun({ result }).cases.find(({ name, state }) => name === rule && state === "failed");
  return {
    console: { headline, rule, time },
    test: failureTitle(result),
    junit: ownCase?.details.findLast((line) => line.startsWith("at ")),
    page: isForPage ? buildModel(result, trace).headline : undefined,
  };
}

// A planted bug of a component is switched on by a listener, which the further runs of an explanation lack.
const programs = pairs.filter(({ bug, broken }) => bug === undefined && broken === undefined);
for (const pair of programs.filter((_, index) => index % Number(process.argv[2]) === 0)) {
  const scenario = api.defineScenario(createScenario(pair, { changes: {}, isBroken: true, api }));
  const outputs = { withReport: await describe(scenario, true), without: await describe(scenario, false) };
  console.log(JSON.stringify({ name: nameOf(pair), ...outputs }));
}
