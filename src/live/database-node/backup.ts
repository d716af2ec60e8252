import { resolve } from "node:path";
import { ADDRESS_FILE, nodeOf } from "../data-dir.ts";
import { fsDataFolder } from "../fs-data-folder.ts";
import { SqliteImage } from "../sqlite-image.ts";
import { SystemClock } from "../../ports/defaults/system-clock.ts";
import { SystemRandom } from "../../ports/defaults/system-random.ts";
import { SystemTimers } from "../../ports/defaults/system-timers.ts";
import type { PeerAccess } from "../tcp-proof.ts";
import { TcpTransport } from "../tcp-transport.ts";
import { FaultlineError } from "../../ports/errors.ts";
import { nodeId } from "../../ports/node-id.ts";
import { fetchImage } from "../../programs/sql-node/image-transfer.ts";
import type { Backup } from "../../programs/sql-node/sql-node.ts";
import { readPlan } from "./node-plan.ts";
import type { SettingsSource } from "./read-settings.ts";

/**
 * A running node: by the settings of `startNode` or its data folder on this machine, or by name and `host:port`. A node with a secret
 * needs that too, which the settings have.
 */
export type BackupSource =
  | { readonly settings: SettingsSource | readonly SettingsSource[] }
  | ({ readonly dataDir: string } & PeerAccess)
  | ({ readonly id: string; readonly address: string } & PeerAccess);

interface Located extends PeerAccess {
  readonly id: string;
  readonly address: string;
}

/**
 * Writes the database of a node in another process to a single file, which only its owner may read.
 *
 * @throws {FaultlineError} `DATABASE_BACKUP` if the node does not run or has another secret, or the file cannot be written; `DATABASE_IMAGE`
 * if the node does not answer. An existing file is unchanged then.
 * @example
 * await backUpNode("orders.db", { id: "node-1", address: "10.0.0.2:4321", secret });
 */
export async function backUpNode(path: string, source: BackupSource): Promise<Backup> {
  const { id, address, secret, allowUnauthenticated } = await locate(source);
  const clock = new SystemClock();
  const timers = new SystemTimers();
  const random = new SystemRandom();
  const own = nodeId(`backup-${random.uint32().toString(16)}`);
  let refusal: string | undefined;
  const transport = await TcpTransport.listen({
    id: own,
    listen: "127.0.0.1:0",
    peers: { [id]: address },
    secret,
    allowUnauthenticated,
    log: (_, message, facts) => {
      if (facts?.["failure"] !== undefined) refusal = message;
    },
  });
  try {
    const image = await SqliteImage.createFor(resolve(path), 0o600);
    const { position } = await fetchImage({ transport, clock, timers, random }, nodeId(id), image).catch(
      (error: unknown) => {
        if (refusal === undefined) throw error;
        const advice = "The command reads the secret from LITEFS_PEER_SECRET.";
        throw new FaultlineError("DATABASE_BACKUP", `${refusal} ${advice}`, { id, address }, { cause: error });
      },
    );
    await image.publish();
    return { path, bytes: image.size, position };
  } finally {
    timers.close();
    await transport.close();
  }
}

async function locate(source: BackupSource): Promise<Located> {
  if ("address" in source) return source;
  if ("dataDir" in source) return { ...source, ...findNode(source.dataDir) };
  const { dataPath, peerSecret, allowUnauthenticatedPeers } = (await readPlan(source.settings)).known;
  return { ...findNode(dataPath), secret: peerSecret, allowUnauthenticated: allowUnauthenticatedPeers };
}

function findNode(dataDir: string): Located {
  const id = nodeOf(dataDir);
  const address = fsDataFolder(dataDir).read(ADDRESS_FILE)?.trim();
  if (id === undefined || address === undefined)
    throw new FaultlineError(
      "DATABASE_BACKUP",
      `No node runs with the data folder "${dataDir}". Start it, or name a node on another machine.`,
      { dataDir },
    );
  return { id, address: address.replace(/^0\.0\.0\.0:/, "127.0.0.1:").replace(/^\[::\]:/, "[::1]:") };
}
