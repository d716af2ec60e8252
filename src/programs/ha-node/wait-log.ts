import type { NodeEnv } from "../../ports/node.ts";
import type { ResolvedHaNodeConfig } from "./config.ts";
import type { Election } from "./election.ts";
import type { PeerWatch } from "./peer-watch.ts";
import type { Promotion } from "./promotion.ts";
import type { StoreBackend } from "./store-backend.ts";
import type { WriteAccess } from "./write-access.ts";

/** Longer than an election takes. */
const QUIET_MS = 5_000;

/** Logs each reason for which a node waits once, after the wait has lasted for some seconds. */
export class WaitLog {
  readonly #env: Pick<NodeEnv, "clock" | "log">;
  readonly #describe: () => string | undefined;
  readonly #logged = new Set<string>();
  #sinceMs: number | undefined;

  /** @param describe  Returns `undefined` while the node does not wait. */
  constructor(env: Pick<NodeEnv, "clock" | "log">, describe: () => string | undefined) {
    this.#env = env;
    this.#describe = describe;
  }

  tick(): void {
    const reason = this.#describe();
    if (reason === undefined) {
      this.#sinceMs = undefined;
      this.#logged.clear();
      return;
    }
    const now = this.#env.clock.monotonic();
    this.#sinceMs ??= now;
    if (now - this.#sinceMs < QUIET_MS || this.#logged.has(reason)) return;
    this.#logged.add(reason);
    this.#env.log?.("warning", reason);
  }
}

interface NodeParts {
  readonly env: NodeEnv;
  readonly config: ResolvedHaNodeConfig;
  readonly election: Election;
  readonly store: StoreBackend;
  readonly peers: PeerWatch;
  readonly access: WriteAccess;
  readonly promotion: Promotion;
}

/** Describes why a node neither accepts writes nor follows a primary; `undefined` if it does one of them. */
export function describeWait(parts: NodeParts): string | undefined {
  const { env, config, election, store, peers, access, promotion } = parts;
  if (access.canWrite) return undefined;
  if (!peers.health.hasRoom) return "This node waits for space on the disk of its data folder.";
  const leader = election.leader;
  if (election.isLeader) {
    const why = promotion.failure ?? `writes are refused as "${access.refusal() ?? ""}".`;
    return `This node leads, but cannot become the primary: ${why}`;
  }
  if (leader !== "" && peers.isReachable(leader)) {
    if (store.isReconciled || config.group.witnesses?.includes(env.id) === true) return undefined;
    if (store.waitsFor !== undefined) return `This node does not follow ${leader}: ${store.waitsFor}.`;
    if (config.election !== "lease") return `This node waits for the data of its primary ${leader}.`;
  }
  const { isHealthy, reason = "" } = peers.health.status;
  const health = isHealthy ? "" : ` This node is unhealthy (${reason}), and cannot lead.`;
  return describeVacancy(parts) + health;
}

function describeVacancy({ env, config, election, peers }: NodeParts): string {
  if (config.election === "static")
    return `This node waits for its primary ${config.primary}, which does not answer. Check its process and its address.`;
  if (config.election === "lease") {
    const lease = `This node has no primary, and does not get the lease with the leaseKey "${config.leaseKey}" from ${config.leaseStore}`;
    const advice = "If another cluster uses this leaseKey, or used it before, give this cluster its own.";
    return `${lease} (${election.refusal ?? "not asked yet"}). ${advice}`;
  }
  const { awaitedPeers = [] } = election;
  if (awaitedPeers.length > 0)
    return `This node has no log, and votes only once it has heard from a leader or from all founders. No answer from ${awaitedPeers.join(", ")}.`;
  const away = env.peers.filter((peer) => !peers.isReachable(peer));
  const problem = "This node has no primary, and waits for a majority of the voters.";
  if (away.length > 0) return `${problem} No answer from ${away.join(", ")}.`;
  return `${problem} All nodes answer, but a node that lost its data does not vote. If most did, restore a backup.`;
}
