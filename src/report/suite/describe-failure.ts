// The words and the faults on the card of a failure.
import { findTitle, readAccount } from "../../results/account.ts";
import type { Plain } from "../../data/plain.ts";
import type { Micros } from "../../trace/record.ts";
import type { FaultOutcome, Outcome, RunResult } from "../../results/result.ts";
import { sentence, shorten, shortSeconds } from "../../text/words.ts";
import { describeNodes } from "../model/fault-windows.ts";
import type { ShownFault, SuiteFailure } from "./suite-model.ts";
import { commandLine, shellWord } from "../../results/replay-line.ts";
import { readShrinking } from "../../results/shrinking.ts";

/** What a sweep keeps of every run that did not pass. */
interface Reason {
  readonly outcome: Outcome;
  /** Rules, expectations after `expect `, or the code of an error. */
  readonly what: readonly string[];
  readonly message: string;
  readonly time: Micros;
}

const EXPECTATION = "expect ";
const TEXT_MAX = 90;
/** The settings of faults that say how strong they are. */
const AMOUNTS = ["by", "ppm", "rate", "latency", "delay"];

/**
 * @param result  The masked run, if it is at hand. It has the rule's title and the faults.
 * @param shrunkFrom  Number of faults before that run was shrunk. Default: as its result says.
 */
export function describeFailure(
  reason: Reason,
  result?: RunResult,
  shrunkFrom?: number,
): Pick<SuiteFailure, "title" | "message" | "rules" | "plan"> {
  const title = nameFailure(reason, result);
  // The message of an invariant begins with that title.
  const own = reason.message.startsWith(`${title}. `) ? reason.message.slice(title.length + 2) : reason.message;
  const explained = result && findTitle(result);
  const message = sentence(explained === undefined || explained.startsWith(title) ? own : explained);
  const { faultsBefore, isFinished = false } = (result && readShrinking(result)) ?? {};
  const before = shrunkFrom ?? (isFinished ? faultsBefore : undefined);
  const plan = result && { faults: listFaults(result, reason.time), failedAt: reason.time, shrunkFrom: before };
  return { title, message, rules: reason.what, plan };
}

/**
 * The commands for a failed run with a report. The scenario of a shrunk run is a file that an upload leaves out, so its folder is replayed.
 *
 * @param command  Repeats the run from its scenario.
 */
export function listStoredCommands(
  result: RunResult,
  { folder, command }: Readonly<Record<"folder" | "command", string>>,
): { readonly command: string; readonly shrinkCommand: string | undefined } {
  const place = shellWord(folder);
  return {
    command: result.shrunkFrom === undefined ? command : commandLine(`replay ${place}`),
    shrinkCommand: readShrinking(result)?.isFinished === true ? undefined : commandLine(`shrink ${place}`),
  };
}

function nameFailure({ outcome, what: [first = ""] }: Reason, result: RunResult | undefined): string {
  if (outcome === "non-deterministic") return "The run is not deterministic";
  if (outcome !== "violated") return `The run ended with the error ${first}`;
  if (first.startsWith(EXPECTATION)) return `Expectation failed: ${first.slice(EXPECTATION.length)}`;
  return `Rule failed: ${(result && readAccount(result)?.main.title) ?? first}`;
}

function listFaults({ faults, endTime }: RunResult, failedAt: Micros): ShownFault[] {
  return faults
    .filter(({ startedAt }) => startedAt >= 0 && startedAt <= failedAt)
    .sort((a, b) => a.startedAt - b.startedAt)
    .map((fault) => ({
      kind: fault.kind,
      text: shorten(describeFault(fault), TEXT_MAX),
      from: fault.startedAt,
      to: fault.stoppedAt < 0 ? endTime : fault.stoppedAt,
    }));
}

/** Such as `n2 isolated for 2 s`. */
function describeFault(fault: FaultOutcome): string {
  const { spec, startedAt, stoppedAt, touched } = fault;
  const settings = (spec ?? {}) as Readonly<Record<string, Plain | undefined>>;
  const amounts = AMOUNTS.flatMap((key) => {
    const value = settings[key];
    return typeof value === "string" || typeof value === "number" ? `${key} ${value}` : [];
  });
  const target = [describeNodes(fault), ...amounts].filter((part) => part !== "").join(", ");
  const length = stoppedAt - startedAt >= 1_000 ? ` for ${shortSeconds(stoppedAt - startedAt)}` : "";
  return `${target}${length}${touched === 0 ? " (no effect)" : ""}`.trim();
}
