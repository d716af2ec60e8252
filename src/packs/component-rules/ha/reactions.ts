// Why a detector fired, a fence closed or a leader changed: the lease, lock or election timeout that ran out.
import { intOf, textOf } from "../../../lab/checkers/views/fields.ts";
import type { PointRecord, StateRecord } from "../../../trace/record.ts";
import type { ReactionEvidence, ReactionStep } from "../../../results/why/reaction-evidence.ts";
import { explainLock, explainLostLock } from "../lock/reactions.ts";

type Claim = StateRecord | PointRecord;

export function explainLeadership(record: Claim, evidence: ReactionEvidence): ReactionStep[] {
  const text = describeReaction(record);
  if (text === undefined) return [];
  const causes = isLeader(record) ? traceVictory(record, evidence) : traceFall(record, evidence);
  return causes.length === 0 ? [] : [...causes, { record: record.id, text }];
}

function describeReaction(record: Claim): string | undefined {
  if (record.kind === "point") return record.name === "stale-leadership" ? "detects that it must not lead" : undefined;
  const [kind] = record.key.split(">");
  if (kind === "fence" && record.value === "fenced") return "fences itself";
  if (kind === "coordinator" && record.value === "split_brain_detected") return "detects a split brain";
  if (kind === "writable" && record.fields["reason"] === "no-lease") return "stops taking writes";
  return isLeader(record) ? "becomes leader" : undefined;
}

function isLeader(record: Claim): boolean {
  return record.kind === "state" && record.key === "role" && record.value === "leader";
}

function traceVictory(record: Claim, evidence: ReactionEvidence): ReactionStep[] {
  const { election } = record.fields;
  if (election === undefined) return traceElection(record, -1, evidence);
  const grant = evidence.findLast(record, `lock>${textOf(election)}`);
  return grant === undefined ? [] : explainLock(grant, evidence);
}

/** A leader falls because its own lock or lease ran out, or because it heard of a later election. */
function traceFall(record: Claim, evidence: ReactionEvidence): ReactionStep[] {
  const elected = evidence.findLast(record, "role", isLeader);
  if (elected === undefined) return [];
  const { election } = elected.fields;
  if (election !== undefined) {
    const loss = evidence.findLast(record, `lock>${textOf(election)}`, ({ fields }) => fields["reason"] === "expired");
    return loss?.kind === "state" && loss.id > elected.id ? explainLostLock(loss, evidence) : [];
  }
  const [lease, renewal] = evidence.listBefore(record, "lease");
  // A leader that wakes from a pause may react before its lease timer fires.
  if (lease?.kind === "state" && lease.value !== "expired" && lease.id > elected.id && isOverdue(lease, record))
    return traceLease(record, lease, evidence);
  // A leader that steps down gives up its lease too, but before its time.
  const hasRunOut =
    lease?.kind === "state" &&
    lease.value === "expired" &&
    renewal !== undefined &&
    renewal.id > elected.id &&
    (evidence.findTrigger(lease.id)?.kind === "timer" || isOverdue(renewal, lease));
  return hasRunOut ? traceLease(lease, renewal, evidence) : traceElection(record, elected.id, evidence);
}

function isOverdue(renewal: Claim, at: Claim): boolean {
  return at.time >= renewal.time + intOf(renewal.fields["leftMs"]) * 1_000;
}

function traceLease(expiry: Claim, renewal: Claim, evidence: ReactionEvidence): ReactionStep[] {
  const config = evidence.findLast(expiry, "database.config")?.fields ?? {};
  const wait = { node: expiry.node, since: renewal.id, until: expiry.id };
  if (config["election"] === "lease") {
    const text = `has not renewed its lease in time${nameSetting("leaseTtlMs", expiry, evidence)}`;
    return [...evidence.traceWait({ ...wait, peer: textOf(config["leaseStore"]) }), { record: expiry.id, text }];
  }
  const answer = evidence.findTrigger(renewal.id);
  if (answer?.kind !== "delivered") return [];
  const quorum = evidence.findLast(expiry, "quorum");
  const lag = quorum?.kind === "state" && quorum.value === "yes" ? ". Its failure detector has not noticed yet" : "";
  const text = `loses its lease: no majority has answered${nameSetting("leaseMs", expiry, evidence)}${lag}`;
  return [...evidence.traceWait({ ...wait, family: answer.type.split(".")[0] }), { record: expiry.id, text }];
}

/** Follows the causes of a record, no further than `since`, to an election timer that a message of the leader had last reset. */
function traceElection(record: Claim, since: number, evidence: ReactionEvidence): ReactionStep[] {
  for (let event = evidence.findTrigger(record.id); event !== undefined && event.id > since;) {
    const before = evidence.findTrigger(event.cause);
    // A leader that hands over asks its successor to run at once.
    if (event.kind === "delivered" && event.type === "raft.timeout-now") return [];
    if (
      event.kind === "timer" &&
      event.name === "election" &&
      before?.kind === "delivered" &&
      !before.type.includes("vote")
    ) {
      const wait = {
        node: event.node,
        peer: before.from,
        family: before.type.split(".")[0],
        since: before.sent,
        until: event.id,
      };
      const text = `hears no more from ${before.from}, and starts an election${nameSetting("electionTimeoutMs", event, evidence)}`;
      return [...evidence.traceWait(wait), { record: event.id, text }];
    }
    event = before;
  }
  return [];
}

function nameSetting(name: string, at: Pick<Claim, "node" | "id">, evidence: ReactionEvidence): string {
  const value = evidence.findLast(at, "database.config")?.fields[name];
  return value === undefined ? "" : ` (${name}: ${intOf(value)})`;
}
