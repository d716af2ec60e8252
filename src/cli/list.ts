import "../lab/catalog/all-packs.ts";
import { pathsOf, settingsFor } from "./config/settings.ts";
import type { FlagsOf, LIST } from "./flags.ts";
import { pc, stderr, stdout } from "../output/console/output.ts";
import { eachFile } from "./scenario-files.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { nameTest } from "../suite/suite.ts";

/** Prints every scenario with what it is about, and the incidents of a suite. Invalid files are reported on stderr. */
export async function run(flags: FlagsOf<typeof LIST>): Promise<number> {
  const { scenarios = ["scenarios"] } = await settingsFor(flags);
  const rows: { name: string; about: string; path: string; incident?: string }[] = [];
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
    for (const row of (await planSuite(loaded, { hasIncidents: true })).rows)
      rows.push({ name: nameTest(name, row.name), about: row.obstacle ?? row.title, path, incident: row.name });
  }
  if (flags.json) {
    stdout.write(`${JSON.stringify(rows)}\n`);
    return code;
  }
  const width = Math.max(0, ...rows.map((row) => row.name.length));
  for (const { name, about, path, incident } of rows) {
    if (incident === undefined)
      stdout.write(`${pc.bold(name.padEnd(width))}  ${about}\n${" ".repeat(width)}  ${pc.dim(path)}\n`);
    else stdout.write(`${name.padEnd(width)}  ${pc.dim(about)}\n`);
  }
  return code;
}
