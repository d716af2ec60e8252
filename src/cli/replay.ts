import "../catalog/all-packs.ts";
import { existsSync } from "node:fs";
import { commandLine, shellWord } from "../results/replay-line.ts";
import { fingerprintOf } from "../examine/failure/failure.ts";
import { isSameSignature } from "../examine/failure/stored-names.ts";
import { compareRuns, type Comparison } from "../runner/replay.ts";
import { runInChild } from "../lab/run/run-in-child.ts";
import { asNonDeterministic, type Verification } from "../runner/verify.ts";
import { placeOfRun, writeRun } from "../report/write-run.ts";
import { joinSoftware, type RealMachine, type RunResult } from "../results/result.ts";
import { createMask, maskRun } from "../catalog/find-secrets.ts";
import { maskTexts } from "../text/secrets/secrets.ts";
import { settingsFor } from "./config/settings.ts";
import { consoleReport } from "../output/console/console-report.ts";
import type { FlagsOf, REPLAY } from "./flags.ts";
import { type RunOptions, ONE_SIMULATION } from "../examine/run-spec.ts";
import { forPeople, pc, stdout } from "../output/console/output.ts";
import { TASK_PROCESS } from "../runner/package-files.ts";
import { makeReportsFolder, writing } from "../output/reports-folder.ts";
import { loadStoredRun, type StoredRun } from "./stored-run.ts";
import { requireListedRules } from "../lab/run/listed-rules.ts";
import { LinePrinter } from "../output/console/printed-lines.ts";
import { StatusLine } from "../output/console/progress.ts";
import { exitCodeOf } from "../lab/run/outcome.ts";
import { withWarnings } from "../lab/run/warnings.ts";
import { hasFailedScript } from "../results/findings.ts";
import type { Warning } from "../results/warning-kinds.ts";
import { listWarnings } from "../results/warnings.ts";
import { join } from "../text/paths.ts";
import { examine } from "../examine/examine.ts";

/** Repeats a run and compares it with the stored one, or with a run in another process. */
export async function run(flags: FlagsOf<typeof REPLAY>): Promise<number> {
  // The seed is the result's own, or the flag's: a setting is for runs that have none.
  const { report, ...settings } = await settingsFor({ ...flags, seed: undefined });
  const reports = flags.reports ?? join(settings.reports, "replay");
  const stored = await loadStoredRun(flags.path, flags.seed);
  if (report && !flags.once) await makeReportsFolder(reports);
  const { loaded, seed } = stored;
  const line = new StatusLine();
  const printer = flags.logs === true ? new LinePrinter(loaded, (text) => line.say(text)) : undefined;
  if (flags.once) return simulateOnce(stored, { listeners: printer?.createListeners ?? [], isJson: flags.json });
  const { result, trace } = await examine(
    {
      scenario: loaded,
      seed,
      keepTrace: true,
      listeners: printer?.createListeners ?? [],
      isForPage: report,
      onExposed: printer?.mute,
    },
    "explanation",
  );
  const reference = await referenceOf(stored);
  const comparison = maskTexts(
    compareRuns(reference, { result, trace }),
    createMask({ result, trace }, { result, trace: reference.trace }),
  );
  const { isSame, divergence } = comparison;
  const secondDigest = reference.result.digest;
  const verification: Verification = {
    holds: isSame,
    secondDigest,
    ...(divergence === undefined ? {} : { divergence }),
  };
  const judged = withPresentCommand(
    isSame ? judgeAsStored(result, stored.result) : asNonDeterministic(result, verification),
    flags.path,
  );
  const written = report ? placeOfRun(reports, judged, trace !== undefined) : undefined;
  const people = forPeople(flags.json);
  people.write(consoleReport({ result: judged, reportPath: written?.html ?? written?.directory, trace }));
  people.write(`${comparisonText(comparison, reference)}\n`);
  const writer = stored.result?.tool.version ?? result.tool.version;
  if (!isSame && writer !== result.tool.version)
    people.write(
      `  Version ${writer} wrote the result; this is ${result.tool.version}. The changelog lists changed digests.\n`,
    );
  const [before = "", now = ""] = [stored.result ?? result, result].map(({ nodes }) =>
    joinSoftware(nodes.map(({ software }) => software)),
  );
  if (before !== now)
    people.write(
      `${pc.yellow("!")} The stored run used ${before}; this machine has ${now}. A digest depends on that version.\n`,
    );
  if (!isSame) people.write(formatMachineChanges(stored.result?.machine, result.machine));
  const { found } = loaded.input;
  if (found !== undefined && trace !== undefined && isSame)
    people.write(`${foundText(found, fingerprintOf(result, trace))}\n`);
  if (stored.result !== undefined && hasFailedScript(stored.result))
    people.write(`${pc.yellow("!")} ${NOT_REPEATED} This command does:\n  ${stored.result.testCommand ?? ""}\n`);
  if (flags.json)
    stdout.write(`${JSON.stringify({ ...comparison, result: maskRun({ result: judged, trace }).result })}\n`);
  const options = { isBare: settings.bare, shrunkFrom: stored.result?.shrunkFrom };
  if (report) await writing(reports, () => writeRun(reports, judged, trace, options));
  return judged.exitCode;
}

/** Some rules need further runs for their verdicts, so only the digest is reported. */
async function simulateOnce(
  { loaded, seed, result: stored }: StoredRun,
  { listeners, isJson }: Required<Pick<RunOptions, "listeners">> & { readonly isJson: boolean },
): Promise<number> {
  const { result } = await examine({ ...ONE_SIMULATION, scenario: loaded, seed, listeners });
  const { digest } = result;
  const isSame = stored === undefined || stored.digest === digest;
  const comparison = isSame ? ", the same digest as the stored run" : `, but the stored run has ${stored.digest}`;
  forPeople(isJson).write(`${result.scenarioName} seed ${seed}: digest ${digest}${stored ? comparison : ""}\n`);
  if (isJson) stdout.write(`${JSON.stringify({ isSame, digest })}\n`);
  return isSame ? 0 : exitCodeOf("non-deterministic");
}

const NOT_REPEATED = "The script of this test failed, and a replay does not repeat its assertions.";

/** Adds what the command or the test around the stored run had found. */
function judgeAsStored(result: RunResult, stored: RunResult | undefined): RunResult {
  if (stored === undefined) return result;
  const { testCommand, exitCode, warnings = [] } = stored;
  const isNew = ({ text }: Warning): boolean => !listWarnings(result).some((known) => known.text === text);
  const ofScript = warnings.filter(({ kind }) => kind === "script" || kind === "fault-not-started").filter(isNew);
  if (hasFailedScript(stored)) ofScript.push({ kind: "script", text: NOT_REPEATED, nodes: [] });
  const warned = withWarnings({ ...result, ...(testCommand !== undefined && { testCommand }) }, ofScript);
  return exitCode === exitCodeOf("inconclusive") ? requireListedRules(warned) : warned;
}

/** A result that was downloaded from CI may name a scenario file that only CI had, such as that of a shrunk finding. */
function withPresentCommand(result: RunResult, path: string): RunResult {
  const { source, testCommand } = result;
  if (source === undefined || existsSync(source.path) || testCommand !== undefined) return result;
  return { ...result, testCommand: commandLine(`replay ${shellWord(path)}`) };
}

const SECOND_PROCESS = "second process";

interface Reference extends Pick<StoredRun, "trace"> {
  readonly result: { readonly digest: string };
  readonly name: string;
}

async function referenceOf({ loaded, seed, result, trace }: StoredRun): Promise<Reference> {
  if (result !== undefined) return { result, name: "stored", ...(trace === undefined ? {} : { trace }) };
  if (loaded.source === undefined) throw new Error("Only scenarios from files can run in another process.");
  const other = await runInChild({
    path: loaded.source.path,
    scenarioName: loaded.scenario.name,
    seed,
    checks: loaded.source.checks,
    script: TASK_PROCESS,
  });
  return { result: { digest: other.digest }, trace: other.trace, name: SECOND_PROCESS };
}

function comparisonText({ isSame, divergence, contradiction }: Comparison, reference: Reference): string {
  const detail = `digest ${reference.result.digest}${reference.name === SECOND_PROCESS ? `, also in a ${SECOND_PROCESS}` : ""}`;
  if (isSame) return `${pc.green("✓")} ${pc.bold("the same run")}  ${pc.dim(detail)}`;
  if (divergence !== undefined)
    return [
      `${pc.red("✗")} ${pc.bold(`the run differs from record ${String(divergence.record)} on`)}`,
      `  ${reference.name}  ${divergence.first}`,
      `  now     ${divergence.second}`,
    ].join("\n");
  const why =
    contradiction === "first"
      ? `the stored digest ${reference.result.digest} does not match the stored records`
      : `the digests differ: ${reference.name} ${reference.result.digest}`;
  return `${pc.red("✗")} ${pc.bold(why)}`;
}

function formatMachineChanges(before: RealMachine | undefined, now: RealMachine | undefined): string {
  if (before === undefined || now === undefined) return "";
  const effects = {
    processor: "Programs choose their code by the CPU model, so a digest can depend on it.",
    kernel: "A digest should not depend on it, so please report this if nothing else differs.",
  };
  return (["processor", "kernel"] as const)
    .filter((part) => before[part] !== now[part])
    .map(
      (part) =>
        `${pc.yellow("!")} The stored run had the ${part} ${before[part]}; this machine has ${now[part]}. ${effects[part]}\n`,
    )
    .join("");
}

function foundText(found: { readonly fingerprint: string; readonly version: string }, now: string): string {
  if (isSameSignature(found.fingerprint, now)) return `${pc.green("✓")} it fails as recorded`;
  if (now === "holds") return `${pc.yellow("!")} it passes, and failed when version ${found.version} saved it`;
  return `${pc.yellow("!")} it ends in another way: version ${found.version} recorded ${found.fingerprint}, and now it is ${now}`;
}
