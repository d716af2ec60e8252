// The logs on a node's disk, at moments when no session runs.
import { Chain, type EpochMark } from "../../components/replication/chain.ts";
import { START, type Position } from "../../components/replication/position.ts";
import { positionBefore } from "../../components/replication/transaction.ts";
import { TransactionLog } from "../../components/replication/transaction-log.ts";
import type { NodeEnv } from "../../ports/node.ts";

type Ports = Pick<NodeEnv, "id" | "disk">;

const CHAIN = "replication";
/** Directories whose files belong to one history. */
const DIRECTORIES = ["raft", CHAIN, "litefs"];

/** Moves the logs and markers of a history to `lost+found/history-N.DIRECTORY.NAME`. */
export async function setLogsAside({ disk }: Ports, directories: readonly string[] = DIRECTORIES): Promise<void> {
  const kept = await disk.list("lost+found");
  let number = 1;
  while (kept.some((name) => name.startsWith(`history-${number}.`))) number++;
  for (const directory of directories) {
    // A call of the last session may still be under way; a list waits for it.
    const names = await disk.list(directory);
    for (const name of names)
      await disk.rename(`${directory}/${name}`, `lost+found/history-${number}.${directory}.${name}`);
    if (names.length > 0) await Promise.all([disk.syncDirectory("lost+found"), disk.syncDirectory(directory)]);
  }
}

/** The place at which a chain of transactions begins. */
export interface ChainStart {
  readonly position: Position;
  readonly marks: readonly EpochMark[];
  readonly clusterId: string;
}

/** Makes the log of `durability: async` continue a state. A log that does not contain its position is set aside. */
export async function continueChainAt(env: Ports, { position, marks, clusterId }: ChainStart): Promise<void> {
  const open = (): TransactionLog => new TransactionLog({ disk: env.disk, directory: CHAIN, owner: env.id });
  const { checkpoint, transactions, maxEpoch } = await open().load();
  const floor = transactions[0] === undefined ? (checkpoint?.position ?? START) : positionBefore(transactions[0]);
  if (position.txid >= floor.txid && new Chain(floor, transactions, []).has(position) === true) return;
  if (transactions.length > 0) await setLogsAside(env, [CHAIN]);
  const log = open();
  log.replace({
    checkpoint: { position, state: null, marks },
    transactions: [],
    maxEpoch: Math.max(maxEpoch, marks.at(-1)?.epoch ?? 0),
    clusterId,
  });
  await new Promise<void>((resolve) => log.whenDurable(resolve));
}
