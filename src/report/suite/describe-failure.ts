// The words and the faults on the card of a failure.
import { findTitle, readAccount } from "../../results/account.ts";
import type { Plain } from "../../data/plain.ts";
import type { Micros } from "../../trace/record.ts";
import type { FaultOutcome, Outcome, RunResult } from "../../results/result.ts";
import { sentence, shorten, shortSeconds } from "../../text/words.ts";
import { describeCut } from "../describe-cut.ts";
import type { ShownFault, SuiteFailure } from "./suite-model.ts";

/** What a sweep keeps of every run that did not pass. */
interface Reason {
  readonly outcome: Outcome;
  /** Rules, expectations after `expect `, or the code of an error. */
  readonly what: readonly string[];
  readonly message: string;
  readonly time: Micros;
}

const EXPECTATION = "expect ";
const NODES_SHOWN = 4;
const TEXT_MAX = 90;
/** The settings of faults that say how strong they are. */
const AMOUNTS = ["offset", "by", "ppm", "rate", "latency", "delay"];

/**
 * @param result  The masked run, if it is at hand. It has the rule's title and the faults.
 * @param shrunkFrom  Number of faults before that run was shrunk.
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
  const plan = result && { faults: listFaults(result, reason.time), failedAt: reason.time, shrunkFrom };
  return { title, message, rules: reason.what, plan };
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
function describeFault({ spec, groups, startedAt, stoppedAt, touched }: FaultOutcome): string {
  const settings = (spec ?? {}) as Readonly<Record<string, Plain | undefined>>;
  const amounts = AMOUNTS.flatMap((key) => {
    const value = settings[key];
    return typeof value === "string" || typeof value === "number" ? `${key} ${value}` : [];
  });
  const target = [describeTarget(settings["shape"], groups), ...amounts].filter((part) => part !== "").join(", ");
  const length = stoppedAt - startedAt >= 1_000 ? ` for ${shortSeconds(stoppedAt - startedAt)}` : "";
  return `${target}${length}${touched === 0 ? " (no effect)" : ""}`.trim();
}

function describeTarget(shape: Plain | undefined, groups: FaultOutcome["groups"]): string {
  const names = groups.map((nodes) =>
    nodes.length <= NODES_SHOWN ? nodes.join(" ") : `${nodes[0] ?? ""} and ${nodes.length - 1} more`,
  );
  return describeCut(shape, names) ?? names.join(" | ");
}
