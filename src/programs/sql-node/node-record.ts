import type { DataFolder } from "../../ports/data-folder.ts";
import { FailStopError } from "../../ports/errors.ts";
import { EARLIER_RELEASE, type Origin } from "./origin.ts";

const NAME = "history";
const VERSION = 1;

export type Durability = "quorum" | "async";

/** The place of a node in its cluster's history, stored in its data folder. */
export interface NodeRecord {
  /** Absent until the node's file and logs belong to a history. */
  readonly origin?: Origin;
  readonly durability?: Durability;
  readonly isWritten?: boolean;
  /** True if the content may differ from the position, until a comparison with the other copies. */
  readonly isUnverified?: boolean;
  /** True for a copy of an unverified copy, until it is verified itself. */
  readonly isBorrowed?: boolean | undefined;
  /** True from a join until the node has caught up with a leader. */
  readonly isCatchingUp?: boolean;
  /** For the first start of Raft in this history. */
  readonly hasLostDisk?: boolean | undefined;
  /** True if the node has begun to join a cluster. Its file no longer counts, and it founds no cluster. */
  readonly isJoining?: boolean;
  /** Nodes whose different copies were refused. No cluster is founded without them. */
  readonly awaited?: readonly string[];
  /** An operator's order to make this node's file the cluster's state. `txid` is above all that the node knew. */
  readonly restore?: { readonly atMs: number; readonly txid: string };
}

/** @throws {FailStopError} for a damaged file, or one of a later release. */
export function readRecord(folder: DataFolder): NodeRecord {
  const text = folder.read(NAME);
  if (text === undefined) {
    const hasLogs = folder.size("files/raft/log") + folder.size("files/replication/log") > 0;
    return hasLogs ? { origin: EARLIER_RELEASE, isWritten: true, isUnverified: true } : {};
  }
  const { version, ...record } = parseObject(text);
  if (version === VERSION) return record;
  throw new FailStopError(
    `The file "${NAME}" in the data folder is damaged, or a later release wrote it. Empty the data folder, and this node joins the others again.`,
  );
}

/** The mode in which the logs of a data folder were written; `undefined` for a folder without a history. */
export function readDurability(folder: DataFolder): Durability | undefined {
  const { durability, origin } = readRecord(folder);
  if (durability !== undefined || origin === undefined) return durability;
  return folder.size("files/replication/log") > 0 ? "async" : "quorum";
}

export function writeRecord(folder: DataFolder, record: NodeRecord): void {
  folder.write(NAME, `${JSON.stringify({ version: VERSION, ...record })}\n`);
}

function parseObject(text: string): Readonly<Record<string, unknown>> {
  try {
    return { ...(JSON.parse(text) as object) };
  } catch {
    return {};
  }
}
