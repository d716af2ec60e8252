// Why a lock was lost or changed hands: its last renewal, and what kept the next one from its server.
import { intOf } from "../../../lab/checkers/views/fields.ts";
import type { PointRecord, StateRecord } from "../../../trace/record.ts";
import type { ReactionEvidence, ReactionStep } from "../../../results/why/reaction-evidence.ts";

export function explainLock(record: StateRecord | PointRecord, evidence: ReactionEvidence): ReactionStep[] {
  if (record.kind !== "state" || !record.key.startsWith("lock>")) return [];
  if (record.value !== "held") return explainLostLock(record, evidence);
  const held = evidence.findLast({ node: "", id: record.id - 1 }, record.key, isHeld);
  if (held === undefined || held.node === record.node) return [];
  const expiry = evidence.findLast(
    { node: "", id: record.id },
    "lock.expire",
    ({ fields }) => fields["token"] === held.fields["token"],
  );
  const ttlMs = intOf(held.fields["ttlMs"]);
  const grant = { record: record.id, text: "gets the lock" };
  if (expiry !== undefined)
    return [
      ...traceRenewal(held, expiry.id, evidence),
      { record: expiry.id, text: `lets ${held.node}'s lock expire (ttlMs: ${ttlMs})` },
      grant,
    ];
  // A real server records no expiry. It shows in a grant that follows no release.
  const release = evidence.findLast({ node: held.node, id: record.id }, record.key, (state) => isRelease(state, held));
  if ((release?.id ?? -1) > held.id || record.time - held.time < intOf(held.fields["leftMs"]) * 1_000) return [];
  return [
    ...traceRenewal(held, record.id, evidence),
    { ...grant, text: `gets the lock, which ${held.node} has not renewed (ttlMs: ${ttlMs})` },
  ];
}

/** Empty unless the holder found that its time was up. */
export function explainLostLock(record: StateRecord, evidence: ReactionEvidence): ReactionStep[] {
  const held = record.fields["reason"] === "expired" ? evidence.findLast(record, record.key, isHeld) : undefined;
  if (held === undefined) return [];
  const text = `has not renewed its lock in time (ttlMs: ${intOf(held.fields["ttlMs"])})`;
  return [...traceRenewal(held, record.id, evidence), { record: record.id, text }];
}

/** If other tasks of the holder wait for the lock, a release shows only as `waiting` before the grant's time is up. */
export function isRelease(record: StateRecord | PointRecord, held: StateRecord | PointRecord): boolean {
  if (record.kind !== "state" || record.node !== held.node) return false;
  const { reason = "released" } = record.fields;
  if (record.value === "free") return reason === "released" || reason === "offered";
  // `leftMs` is rounded.
  return (
    record.value === "waiting" && record.time - held.time < (Number(held.fields["leftMs"] ?? Infinity) - 1) * 1_000
  );
}

function isHeld(record: StateRecord | PointRecord): boolean {
  return record.kind === "state" && record.value === "held";
}

/** The lock's server is the node whose answer brought the last grant or renewal. */
function traceRenewal(
  { node, id }: StateRecord | PointRecord,
  until: number,
  evidence: ReactionEvidence,
): ReactionStep[] {
  const answer = evidence.findTrigger(id);
  return answer?.kind === "delivered" ? evidence.traceWait({ node, peer: answer.from, since: id, until }) : [];
}
