// A rule reports its first violation, so a frequent crash would hide every other crash of its run. A repetition of the run that
// allows the first crash shows the next one.
import type { FinishedRun } from "../../lab/run/run-once.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { recheck } from "../../plans/generate-plan.ts";
import { isCleanExit, isOwnEnd, isProcessRecord, LastLines } from "../../trace/process-ends.ts";
import type { RunResult } from "../../results/result.ts";
import { withoutNodes, findNamedVerdict } from "../../examine/failure/failure.ts";
import { hasCrashed, separateCrash, type JudgedFailure } from "../../examine/failure/signatures.ts";
import type { Judge, Rerun } from "../../runner/failures/trial.ts";

const LATER_CRASHES_MAX = 3;

/** The crashes that differ from the first one of a run. Each has a scenario in which `allowErrors` lists the earlier ones. */
export async function findLaterCrashes(
  first: Required<FinishedRun>,
  { written, rerun, judge }: { readonly written: () => LoadedScenario; readonly rerun: Rerun; readonly judge: Judge },
): Promise<JudgedFailure[]> {
  if (!hasCrashed(first.result)) return [];
  const crashes = listCrashes(first, written().scenario.nodeList.memberIds);
  const failures: JudgedFailure[] = [];
  let loaded = written();
  let run = first;
  for (let turn = 0; turn < LATER_CRASHES_MAX; turn++) {
    const reported = findNamedVerdict(separateCrash(run.result).find(hasCrashed) ?? run.result);
    const words = findFixedWords(crashes.get(reported?.violation.record ?? -1) ?? "", run.result);
    const { allowErrors = [] } = loaded.input;
    const allowed = [...(typeof allowErrors === "boolean" ? [] : allowErrors), words];
    if (words === "" || [...crashes.values()].every((text) => allowed.some((one) => text.includes(one)))) break;
    const allowing = (loaded = recheck(loaded, { ...loaded.input, allowErrors: allowed }));
    run = await rerun(allowing);
    const crashed = separateCrash(run.result).find(hasCrashed);
    if (crashed === undefined || crashed.error !== undefined) break;
    const own = { written: () => allowing };
    const judgement = await judge.judge({ result: crashed, trace: run.trace, ...own }, rerun);
    failures.push(...judgement.failures.map((judged) => ({ ...judged, ...own })));
  }
  return failures;
}

/** The uncaught error or the assertion of each process that ended with one, by the record of its end. */
function listCrashes({ trace }: Required<FinishedRun>, members: readonly string[]): Map<number, string> {
  const output = new LastLines();
  const crashes = new Map<number, string>();
  for (const record of trace) {
    if (record.kind === "point" && output.triggers.includes(`point:${record.name}`)) output.on(record);
    if (!isProcessRecord(record)) continue;
    output.on(record);
    if (!isOwnEnd(record) || isCleanExit(record) || !members.includes(record.node)) continue;
    const { reason, error } = record.fields;
    const crash = reason === "exit" ? output.findCrash(record.node, record.time) : undefined;
    if (reason === "uncaught") crashes.set(record.id, String(error));
    else if (crash?.signature !== undefined) crashes.set(record.id, crash.message);
  }
  return crashes;
}

/** The longest part of a message's first line that has no number and no name of a node. */
function findFixedWords(message: string, result: RunResult): string {
  const parts = withoutNodes(message.split("\n")[0] ?? "", result).split(/\*|\S*\d\S*/);
  return parts.reduce((longest, part) => (part.trim().length > longest.length ? part.trim() : longest), "");
}
