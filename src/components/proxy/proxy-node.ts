import type { ReplicatedDatabase } from "../replication/replicated-database.ts";
import type { SessionMark } from "./session-mark.ts";

/**
 * Where a database stands towards a mark: `reached`, it has that transaction and shows it; `behind`, it has not, and may get it; `lost`,
 * its history went on without it.
 */
export type Standing = "reached" | "behind" | "lost";

/** Facts about the node behind a proxy. All answers are immediate and use the node's own knowledge. */
export interface ProxyNode {
  /** By which the others know it. */
  readonly id: string;
  /** True if writes are accepted here now. */
  readonly isPrimary: boolean;
  /** Of the leadership that this node knows of; of its own while it is the primary. */
  readonly epoch: number;
  /** Current or next primary; may be this node. `undefined` if unknown. */
  primary(): string | undefined;
  /** Of the last transaction that reads here show; `txid` 0 before the first, `undefined` while another history is put in place. */
  position(): SessionMark | undefined;
  standing(mark: SessionMark): Standing;
  /** For how long it may have lacked something that its primary had, ms; 0 at the primary, `Infinity` when it never had all of it. */
  readonly lagMs: number;
}

/** The part of a replicated database that is asked. */
export type Chain = Pick<ReplicatedDatabase, "appliedPosition" | "marks" | "hasOnChain">;

/**
 * Says whether a replicated database has reached a session's position, is still behind it, or has lost it.
 *
 * Numbers repeat after a failover that lost transactions, so a number is looked for within its epoch: an epoch has one primary and one
 * history. When the chain has less of that epoch and goes on with a later one, the transaction is not on it, whatever its number.
 */
export function standingOn(database: Chain, mark: SessionMark): Standing {
  const shown = database.appliedPosition;
  // While another history is put in place, what is shown is of neither.
  if (database.hasOnChain(shown) !== true) return "behind";
  if (mark.txid === 0n) return "reached";
  const isShown = mark.txid <= shown.txid;
  if (mark.epoch < 0) return isShown ? "reached" : "behind";
  const { marks } = database;
  const place = marks.findIndex(({ epoch }) => epoch === mark.epoch);
  const end = marks[place]?.position.txid ?? 0n;
  const start = marks[place - 1]?.position.txid ?? 0n;
  if (start < mark.txid && mark.txid <= end) return isShown ? "reached" : "behind";
  return marks.some(({ epoch }) => epoch > mark.epoch) ? "lost" : "behind";
}

/** Returns the position that reads of a replicated database currently see, or `undefined` while a snapshot replaces its history. */
export function markShown(database: Chain): SessionMark | undefined {
  const shown = database.appliedPosition;
  if (database.hasOnChain(shown) !== true) return undefined;
  const { txid } = shown;
  return { txid, epoch: database.marks.find(({ position }) => position.txid >= txid)?.epoch ?? 0 };
}
