import "../catalog/all-packs.ts";
import { pathsOf, settingsFor } from "./config/settings.ts";
import type { FlagsOf, LIST } from "./flags.ts";
import { pc, stderr, stdout } from "../output/console/output.ts";
import { eachFile } from "./scenario-files.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { nameTest, type PlannedRow } from "../suite/suite.ts";
import { watchSimulations, type Simulation } from "../lab/run/simulations.ts";
import { StatusLine } from "../output/console/progress.ts";
import { describeSimulation } from "../output/console/simulation-lines.ts";
import { plural, shortSeconds } from "../text/words.ts";

/** Prints every scenario with what it is about, and the incidents of a suite. Invalid files are reported on stderr. */
export async function run(flags: FlagsOf<typeof LIST>): Promise<number> {
  const { scenarios = ["scenarios"] } = await settingsFor(flags);
  const rows: { name: string; about: string; path: string; incident?: string; detail?: string }[] = [];
  const listed: { loaded: LoadedScenario; path: string }[] = [];
  let code = 0;
  await eachFile(pathsOf(flags.paths, { scenarios }), {
    onLoaded(path, loaded) {
      listed.push(...loaded.map((one) => ({ loaded: one, path })));
    },
    onError({ message }) {
      stderr.write(`${message}\n`);
      code = 2;
    },
  });
  for (const { loaded, path } of listed) {
    const { name, about, incidents } = loaded.scenario;
    rows.push({ name, about, path });
    if (incidents === undefined) continue;
    const { planSuite } = await import("../suite/plan-suite.ts");
    const line = new StatusLine();
    const onProgress = (simulation: Simulation): void =>
      line.update(() => `${name}: ${describeSimulation(simulation)}`);
    const unwatch = watchSimulations({ onProgress });
    const plan = await planSuite(loaded, { hasIncidents: true }).finally(() => {
      unwatch();
      line.clear();
    });
    if (plan.rows.length === 0) for (const note of plan.notes) stderr.write(`${name}: ${note}\n`);
    for (const row of plan.rows) {
      const own = { name: nameTest(name, row.name), about: row.obstacle ?? row.title, path, incident: row.name };
      rows.push({ ...own, detail: describeRow(row) });
    }
  }
  if (flags.json) {
    stdout.write(`${JSON.stringify(rows.map(({ detail: _, ...row }) => row))}\n`);
    return code;
  }
  const width = Math.max(0, ...rows.map((row) => row.name.length));
  for (const { name, about, path, incident, detail } of rows) {
    if (incident === undefined)
      stdout.write(`${pc.bold(name.padEnd(width))}  ${about}\n${" ".repeat(width)}  ${pc.dim(path)}\n`);
    else stdout.write(`${name.padEnd(width)}  ${pc.dim(detail ?? about)}\n`);
  }
  return code;
}

/** The title of a row would repeat its name. */
function describeRow({ obstacle, timings, length }: PlannedRow): string {
  return obstacle ?? `${plural(timings, "timing")}${length === undefined ? "" : `, fault of ${shortSeconds(length)}`}`;
}
