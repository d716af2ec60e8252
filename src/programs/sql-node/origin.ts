import { parsePosition, START, type Position, formatPosition } from "../../components/replication/position.ts";

/** Content of a database file, ordered by how much would be lost with it. */
export const CONTENT = { nothing: 0, tables: 1, rows: 2 } as const;
export type Content = (typeof CONTENT)[keyof typeof CONTENT];

/** The start of a cluster's history. Positions can be compared only between nodes of one origin. */
export interface Origin {
  /** `""` for a cluster that an earlier release founded. */
  readonly id: string;
  /** Position of the first state, as text. */
  readonly base: string;
  /** Digest of the first state; `""` for an empty database. */
  readonly digest: string;
  /** Hash of the founder's file. Absent for an empty database, and if release 0.3.0 founded the cluster. */
  readonly bytes?: string;
  readonly content: Content;
  /** Wall times. `restoredAtMs` is that of the operator's restore, and 0 without one. */
  readonly foundedAtMs: number;
  readonly restoredAtMs: number;
}

export const EARLIER_RELEASE: Origin = {
  id: "",
  base: formatPosition(START),
  digest: "",
  content: CONTENT.nothing,
  foundedAtMs: 0,
  restoredAtMs: 0,
};

export function baseOf(origin: Origin): Position {
  return parsePosition(origin.base);
}

/**
 * True if the history began with an empty database, and not with a takeover or a restore. Such a history uses the configured
 * lease key, and every other one a key of its own. All nodes must agree on that, or two of them could hold a lease at once.
 */
export function isFoundedEmpty({ digest, restoredAtMs }: Origin): boolean {
  return digest === "" && restoredAtMs === 0;
}

/** A cluster's history, as one of its nodes knows it. */
export interface History {
  readonly origin: Origin;
  /** True once a transaction has changed a row. */
  readonly isWritten: boolean;
}

/** True if a restore was ordered after a history began, and so replaces it. */
export function isRestoredOver(origin: Origin, restoredAtMs: number): boolean {
  return restoredAtMs > origin.foundedAtMs;
}

/**
 * True if the nodes of one history give it up for another. That needs a restore, or a history without rows of its
 * own. Of two histories at most one yields; if neither does, an operator must choose.
 */
export function yieldsTo(own: History, other: History): boolean {
  if (own.origin.id === other.origin.id) return false;
  if (isRestoredOver(own.origin, other.origin.restoredAtMs)) return true;
  if (isRestoredOver(other.origin, own.origin.restoredAtMs) || own.isWritten) return false;
  if (own.origin.content === CONTENT.rows && own.origin.digest !== other.origin.digest) return false;
  if (other.isWritten || other.origin.content > own.origin.content) return true;
  return other.origin.content === own.origin.content && other.origin.id < own.origin.id;
}
