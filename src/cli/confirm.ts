import "../catalog/all-packs.ts";
import type { FinishedRun } from "../lab/run/run-once.ts";
import { createMask } from "../catalog/find-secrets.ts";
import { ednHistories } from "../report/exports/edn-history.ts";
import { nodeLogs } from "../report/exports/node-logs.ts";
import { writeRun } from "../report/write-run.ts";
import { writeWhole } from "../report/write-whole.ts";
import { examine } from "../examine/examine.ts";
import { confirmFinding, type Answer, type Confirmation } from "../search/confirm/confirm.ts";
import { commandLine, shellWord } from "../results/replay-line.ts";
import { maskTexts } from "../text/secrets/secrets.ts";
import { settingsFor } from "./config/settings.ts";
import { ConfirmProgress, formatConfirmation, toSummary, type Pages } from "../output/console/confirm-report.ts";
import { onSignals } from "./ending.ts";
import type { CONFIRM, FlagsOf } from "./flags.ts";
import { forPeople, pc, stderr, stdout } from "../output/console/output.ts";
import { makeReportsFolder, writing } from "../output/reports-folder.ts";
import { loadStoredRun } from "./stored-run.ts";
import { join } from "../text/paths.ts";

const EXIT_CODES: Readonly<Record<Answer, number>> = {
  confirmed: 0,
  "another rule failed": 1,
  "not seen": 3,
  "cannot run live": 6,
};

/** Tries a finding on real processes, and keeps the evidence. */
export async function run(flags: FlagsOf<typeof CONFIRM>): Promise<number> {
  const { reports, report, bare: isBare } = await settingsFor({ ...flags, seed: undefined });
  const { loaded, seed } = await loadStoredRun(flags.path, flags.seed);
  if (report) await makeReportsFolder(reports);
  const interruption = onSignals();
  const { signal } = interruption;
  const progress = new ConfirmProgress(flags.for);
  try {
    const options = { seed, limitMs: flags.for, triesMax: flags.tries, signal, onProgress: progress.show };
    const confirmation = await confirmFinding(loaded, options).finally(() => progress.end());
    const runs = [confirmation.replay?.run, confirmation.kept?.run].filter((one) => one !== undefined);
    // A live run cannot be made again, so its folder is never written over.
    const folder = join(
      reports,
      `confirm-${loaded.scenario.name}-${new Date().toISOString().replace(/\D/g, "").slice(0, 14)}`,
    );
    const seedFlag = flags.seed === undefined ? "" : ` --seed ${shellWord(flags.seed)}`;
    const command = commandLine(`confirm ${shellWord(flags.path)}${seedFlag}`);
    const keeps = report && confirmation.kept !== undefined;
    if (keeps) stderr.write(pc.dim("  writing the reports\n"));
    const pages = keeps
      ? await writing(folder, () => writeRuns(folder, confirmation, { command, isBare, signal }))
      : undefined;
    const summary = maskTexts(toSummary(confirmation, { file: flags.path, pages }), createMask(...runs));
    const json = `${JSON.stringify(summary, undefined, 2)}\n`;
    if (keeps) await writing(folder, () => writeWhole(join(folder, "confirmation.json"), json));
    forPeople(flags.json).write(formatConfirmation(summary));
    if (flags.json) stdout.write(json);
    return signal.aborted ? Number(signal.reason) : EXIT_CODES[confirmation.answer];
  } finally {
    interruption.release();
  }
}

/** Both runs get a page, since the same rule may fail for different causes. */
async function writeRuns(
  folder: string,
  { replay, kept }: Confirmation,
  { command, isBare, signal }: { readonly command: string; readonly isBare: boolean; readonly signal: AbortSignal },
): Promise<Pages | undefined> {
  if (replay === undefined || kept === undefined) return undefined;
  const write = async (one: FinishedRun, name: string): Promise<string> => {
    const { result, trace } = await examine({ run: one, isForPage: true, signal }, "explanation");
    return (await writeRun(folder, result, trace, { name, isBare })).directory;
  };
  const tried = { ...kept.run, result: { ...kept.run.result, testCommand: command } };
  const pages = { simulated: await write(replay.run, "simulated"), live: await write(tried, "try") };
  const { result, trace } = kept.run;
  const files = trace === undefined || isBare ? [] : [...ednHistories(result, trace), ...nodeLogs(result, trace)];
  for (const [name, pieces] of files) await writeWhole(join(pages.live, name), pieces);
  return { ...pages, files: files.map(([name]) => name) };
}
