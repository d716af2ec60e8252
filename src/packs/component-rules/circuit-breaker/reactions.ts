// Why a breaker opened: its failed calls, and what became of their messages.
import { intOf, textOf } from "../../../lab/checkers/views/fields.ts";
import type { PointRecord, StateRecord } from "../../../trace/record.ts";
import type { ReactionEvidence, ReactionStep } from "../../../results/why/reaction-evidence.ts";
import { plural } from "../../../text/words.ts";

/** A breaker with a window may have counted many more. */
const FAILURES_MAX = 50;

export function explainBreaker(record: StateRecord | PointRecord, evidence: ReactionEvidence): ReactionStep[] {
  if (record.kind !== "state" || !/^breaker(>|$)/.test(record.key)) return [];
  if (record.value !== "open" || record.fields["isManual"] === true) return [];
  const name = record.key.slice("breaker>".length);
  const isOwn = ({ fields }: StateRecord | PointRecord): boolean => textOf(fields["name"]) === name;
  const config = evidence.findLast(record, "breaker.config", isOwn)?.fields ?? {};
  const before = evidence.findLast({ ...record, id: record.id - 1 }, record.key);
  const isConsecutive = config["mode"] === "consecutive";

  const failures: (StateRecord | PointRecord)[] = [];
  for (const end of evidence.listBefore(record, "breaker.result")) {
    const { result, isCurrent } = end.fields;
    if (end.id < (before?.id ?? 0) || failures.length === FAILURES_MAX) break;
    if (!isOwn(end) || isCurrent === false || result === "ignored") continue;
    if (result !== "success") failures.push(end);
    // The records do not say which earlier failures are still in a window.
    else if (failures.length > 0) break;
  }
  const chains = failures.toReversed().map((end) => {
    const call = evidence.findLast(
      end,
      "breaker.call",
      (point) => isOwn(point) && point.fields["id"] === end.fields["id"],
    );
    const peer = call && findCallee(call, end.id, evidence);
    const causes =
      call && peer !== undefined ? evidence.traceWait({ node: end.node, peer, since: call.id, until: end.id }) : [];
    const limit = config["callTimeoutMs"] === undefined ? "" : ` (callTimeoutMs: ${intOf(config["callTimeoutMs"])})`;
    const text = end.fields["result"] === "timeout" ? `gets no answer in time${limit}` : "counts a failed call";
    return [...causes, { record: end.id, text }];
  });
  const chain = chains.find(({ length }) => length > 1) ?? chains[0];
  if (chain === undefined) return [];
  let reason = "too many calls in its window failed";
  if (before?.kind === "state" && before.value === "half-open") reason = "its probe failed";
  else if (isConsecutive)
    reason = `${plural(failures.length, "call")} failed (failureThreshold: ${intOf(config["failureThreshold"])})`;
  return [...chain, { record: record.id, text: `opens its breaker: ${reason}` }];
}

/** The receiver of the first message that follows from the event in which the call began. */
function findCallee(call: StateRecord | PointRecord, until: number, { trace }: ReactionEvidence): string | undefined {
  const effects = new Set([call.cause]);
  for (let id = call.id; id < until; id++) {
    const record = trace.record(id);
    if (!effects.has(record.cause)) continue;
    if (record.kind === "sent") return record.to;
    effects.add(id);
  }
  return undefined;
}
