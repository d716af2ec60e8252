import { readFile } from "node:fs/promises";
import "../lab/catalog/all-packs.ts";
import { CORPUS_FOLDER, checkAtAllSeeds, type CheckedCase } from "../search/findings/corpus.ts";
import type { FindingOrigin } from "../search/findings/shrunk-file.ts";
import { toolVersion } from "../lab/run/tool-version.ts";
import { writeWhole } from "../report/write-whole.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { ScenarioError } from "../lab/scenario/problems.ts";
import type { FlagsOf, CORPUS } from "./flags.ts";
import { pc, stdout } from "./output.ts";
import { StatusLine } from "./progress.ts";
import { replayLine } from "../trace/replay-line.ts";
import { writing } from "./reports-folder.ts";
import { loadScenarios } from "./scenario-files.ts";

/** Runs every regression case at its seeds. */
export async function run(flags: FlagsOf<typeof CORPUS>): Promise<number> {
  const paths = flags.paths === undefined || flags.paths.length === 0 ? [CORPUS_FOLDER] : flags.paths.map(String);
  const kept = (await loadScenarios(paths)).filter(({ input }) => input.found !== undefined);
  if (kept.length === 0)
    throw new ScenarioError({
      code: "CORPUS_EMPTY",
      file: paths.join(", "),
      message: "Found no kept failure.",
      expected: "a file written by `faultline shrink --keep`",
    });
  let others = 0;
  for (const loaded of kept) {
    const found = loaded.input.found as FindingOrigin;
    const checked = await checkWithProgress(loaded);
    const { verdict } = checked;
    if (!verdict.isAsKept) others++;
    stdout.write(lineOf(loaded, checked));
    if (flags.update && verdict.isAsKept && verdict.state === "open") await updateVersion(loaded, found);
  }
  const open = kept.filter(({ input }) => input.found?.fixedBy === undefined).length;
  const count = `${String(kept.length)} kept ${kept.length === 1 ? "failure" : "failures"}: ${String(open)} open, ${String(kept.length - open)} fixed`;
  const end = others === 0 ? "all as expected" : `${String(others)} not as expected`;
  stdout.write(`${count}; ${others === 0 ? pc.green(end) : pc.red(end)}\n`);
  return others === 0 ? 0 : 1;
}

export async function checkWithProgress(loaded: LoadedScenario): Promise<CheckedCase> {
  const line = new StatusLine();
  const { name, found } = loaded.scenario;
  try {
    return await checkAtAllSeeds(loaded, (seed) =>
      line.update(() => `${name}: seed ${seed} of ${found?.newSeeds ?? 0}`),
    );
  } finally {
    line.clear();
  }
}

function lineOf({ scenario, source }: LoadedScenario, { run: { result }, verdict }: CheckedCase): string {
  const { seed } = result;
  const { state, isAsKept, expected, observed, next } = verdict;
  const name = source?.path ?? scenario.name;
  if (isAsKept) return `${pc.green("✓")} ${state.padEnd(5)} ${name}  ${pc.dim(`seed ${seed}, ${observed}`)}\n`;
  return (
    `${pc.red("✗")} ${state.padEnd(5)} ${pc.bold(name)}  ${pc.dim(`seed ${seed}`)}\n` +
    `  expected ${expected}\n  observed ${observed}\n  ${next}\n` +
    (state === "fixed" ? `  replay ${replayLine(result)}\n` : "")
  );
}

/** Changes one line of a data file and leaves the rest unchanged. */
async function updateVersion({ source }: LoadedScenario, { version }: FindingOrigin): Promise<void> {
  const now = toolVersion();
  if (source === undefined || version === now || !/\.ya?ml$/i.test(source.path)) return;
  const text = await readFile(source.path, "utf8");
  const { parseDocument } = await import("yaml");
  const document = parseDocument(text);
  document.setIn(["found", "version"], now);
  const updated = document.toString({ lineWidth: 0 });
  await writing(source.path, () => writeWhole(source.path, updated));
}
