// Words that both rules use, and the way in which they report.
import { truncate } from "../../trace/decoder.ts";
import type { Micros } from "../../trace/record.ts";
import { formatSeconds } from "../../text/units.ts";
import type { ViolationStep } from "../../results/verdict.ts";
import { listWords, sentence } from "../../text/words.ts";
import type { RegularWork } from "../regular/regular-work.ts";
import type { Sighting } from "../regular/tally.ts";
import type { CheckerContext } from "../../lab/checkers/checker.ts";
import type { Conclusion } from "./suspicion.ts";
import { findGroup, suggestExemption } from "../../lab/checkers/views/calls-view.ts";
import type { RunFacts } from "../../lab/checkers/facts.ts";
import type { Remedy } from "./probes.ts";

const OPERATION_MAX = 60;
const LABEL_MAX = 28;
const LISTED_MAX = 2;

/** Rounds up to `0.6 s`, `45 s` or `22 min`. */
export function formatRoughly(time: Micros): string {
  const seconds = time / 1_000_000;
  if (seconds < 10) return `${Math.max(1, Math.ceil(seconds * 10)) / 10} s`;
  return seconds < 600 ? `${Math.ceil(seconds)} s` : `${Math.round(seconds / 60)} min`;
}

/** @param rate  For each microsecond. */
export function formatRate(rate: number): string {
  return `${Number((rate * 60_000_000).toPrecision(2))} times a minute`;
}

/** The rate of regular work is only learned from a run without faults, so its user may exempt it. */
export function describeExemption(
  { type, operation, latest }: RegularWork,
  run: RunFacts,
  change: "stop" | "grow" = "stop",
): string {
  const source = `If this work is meant to ${change}, the failure is a false alarm.`;
  return type === "message"
    ? `${source} To accept it, list the rule in skipChecks.`
    : `${source} ${suggestExemption(run, latest.peer, operation)}.`;
}

/** As a pattern of calls: `worker -> redis HSET usage`. */
export function nameWork({ latest, operation }: RegularWork, run: RunFacts): string {
  return `${findGroup(run, latest.node)} -> ${findGroup(run, latest.peer)} ${operation}`;
}

export function describeMoment(time: Micros, endTime: Micros): string {
  return time > endTime ? `${formatRoughly(time)} into a longer run` : `at ${formatSeconds(time)}`;
}

/** `a, b and 3 more` */
export function listSome(names: readonly string[]): string {
  const more = names.length - LISTED_MAX;
  return listWords(more > 1 ? [...names.slice(0, LISTED_MAX), `${more} more`] : names);
}

/** For the start of a sentence. The names of calls stay as they are. */
export function startSentence(text: string): string {
  return text.replace(/^messages /, "Messages ");
}

/** @param rest  Continues "w1 sends POST /prices to shop". */
export function createWorkStep(
  { operation, callLabel = operation }: RegularWork,
  sighting: Sighting,
  rest: string,
): ViolationStep {
  const { record, time, node, peer, call } = sighting;
  if (call === undefined) {
    const label = operation === "messages from" ? `gets a message from ${peer}` : `sends a message to ${peer}`;
    return { record, time, node, text: sentence(`${node} ${label}${rest}`), label };
  }
  const text = sentence(`${node} sends ${truncate(callLabel, OPERATION_MAX)} to ${peer}${rest}`);
  return { record, time, node, text, label: truncate(callLabel, LABEL_MAX), call, hasCode: true };
}

/** @param question  Continues "whether work". */
export function report(context: CheckerContext, conclusion: Conclusion | undefined, question: string): void {
  if (conclusion?.type === "failure") context.violated(conclusion.violation);
  else if (conclusion?.type === "warning") context.warn(conclusion.message);
  else if (conclusion !== undefined) {
    const { reason, work } = conclusion;
    context.unchecked(`whether work ${question}${work ? `, such as ${work.label}` : ""}, because ${reason}`);
  }
}

/**
 * Faultline cannot see how long a claim lasts whose end is a stored time, so a correct program may have to state that.
 *
 * @param rule  The one about stopped work.
 * @returns a sentence without its full stop.
 */
export function adviseOnBound({ type }: { readonly type: string }, rule: string | undefined): string | undefined {
  if (type !== "clock-step" || rule === undefined) return undefined;
  return `If the wait is intended, as for a claim that ends at a stored time, allow it with a bound: checks: [all, { ${rule}: { bound: 6h } }]`;
}

/** What helped after a restart had not, in sentences without the last full stop. */
export function describeLateRemedy(remedy: Remedy & { type: "long-stop" | "long-lease" | "clock-step" }): string {
  const step = "A restart did not help, but setting all clocks ahead did";
  if (remedy.type === "clock-step")
    return `${step}. No lease that long was seen, so look for a stored time that lies in the future`;
  const key = truncate(remedy.lease.key, OPERATION_MAX);
  const ttl = formatRoughly(remedy.lease.ttl);
  return remedy.type === "long-lease"
    ? `${step}. The lease ${key} lasts ${ttl}`
    : `A restart helped only when the service stayed down for longer than the ${ttl} for which ${key} lives. So the new process seems to keep renewing a key that an old process has left`;
}
