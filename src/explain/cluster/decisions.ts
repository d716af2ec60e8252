// The messages on which nodes acted. A record names its cause, so these follow from walking back.
import type { AccountStep } from "../../results/cluster-explanation.ts";
import { formatSeconds } from "../../text/units.ts";
import { isProcessRecord } from "../../trace/process-ends.ts";
import type { DeliveredRecord, RecordId, SentRecord } from "../../trace/record.ts";
import { carriesData, markTransfer, type ClusterRun } from "./cluster-run.ts";
import { nameMessage, quoteContent } from "./message-names.ts";
import { readText } from "./value-search.ts";

/** Records between an action and a message that still count as the handling of that message. */
const HOPS_MAX = 24;
/** The handling of a message may wait so long for a timer, µs. */
export const HANDLING_US = 10_000;

/** The messages whose handling led to a record without a timer in between, the nearest first. */
export function listHandled(run: ClusterRun, record: RecordId): DeliveredRecord[] {
  const handled: DeliveredRecord[] = [];
  const time = run.trace.time(record);
  for (let id = record, hops = 0; id >= 0 && hops < HOPS_MAX; hops++) {
    const cause = run.trace.record(id);
    const isNewWork =
      cause.kind === "timer" &&
      (handled.length > 0 || cause.cause < 0 || time - run.trace.time(cause.cause) > HANDLING_US);
    if (isNewWork || cause.kind === "fault" || isProcessRecord(cause)) break;
    if (cause.kind === "delivered") handled.push(cause);
    id = cause.cause;
  }
  return handled;
}

/** The message from another node that a member was handling at a record. A request of the auditor is no cause of anything. */
export function findHandled(run: ClusterRun, node: string, record: RecordId): DeliveredRecord | undefined {
  const [delivery] = run.members.includes(node) && record >= 0 ? listHandled(run, record) : [];
  const isOwn = delivery?.node === node && delivery.from !== node && !run.isAuditor(delivery.from);
  return isOwn && carriesData(delivery) ? delivery : undefined;
}

/** True if the same message from the same sender has arrived after a record. */
export function isSecondCopy(delivery: DeliveredRecord, { trace }: ClusterRun, since = delivery.sent): boolean {
  for (let id = Math.min(since, delivery.sent) + 1; id < delivery.id; id++) {
    const earlier = trace.record(id);
    if (earlier.kind !== "delivered" || earlier.node !== delivery.node || earlier.from !== delivery.from) continue;
    if (earlier.sent === delivery.sent || readText(earlier) === readText(delivery)) return true;
  }
  return false;
}

/**
 * `n1 receives {type: "voted", term: 3} from n2, and becomes leader.`
 *
 * @param options.action  What the receiver then does.
 * @param options.token  A word of the message that matters, if its segment has several.
 * @param options.since  The record from which an equal message makes this one a repetition.
 */
export function describeReceipt(
  delivery: DeliveredRecord,
  run: ClusterRun,
  { action, token, since }: { readonly action?: string; readonly token?: string; readonly since?: RecordId } = {},
): AccountStep {
  const sent = run.trace.record(delivery.sent) as SentRecord;
  const mark = markTransfer({ sent, end: delivery }, `receives ${nameMessage(delivery, run)}`);
  const again = isSecondCopy(delivery, run, since) ? " a second time" : "";
  const age = run.isCause(delivery.id) ? `, which was sent at ${formatSeconds(sent.time)}` : "";
  const content = quoteContent(delivery, run, token);
  const text = `${delivery.node} receives ${content} from ${sent.node}${again}${age}${action === undefined ? "" : `, and ${action}`}.`;
  return { ...mark.to, text, marks: [mark] };
}
