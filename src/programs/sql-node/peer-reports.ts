import type { NodeEnv, NodeId } from "../../ports/node.ts";
import type { Message } from "../../ports/transport.ts";
import type { Durability } from "./node-record.ts";
import type { Content, Origin } from "./origin.ts";

/** A database that a node without a history brings along. */
export interface Offer {
  readonly digest: string;
  /** Hash of the file. */
  readonly bytes: string;
  readonly content: Content;
  /** Origin of the history that the file was part of; `null` for none. */
  readonly formerOrigin: string | null;
}

/** The state of a node's copy, which it sends to its peers at intervals. */
export interface Report {
  /** `reading`: the digest of its offer is not ready. `joining`: it waits for the data of a cluster. */
  readonly stage: "reading" | "new" | "joining" | "member";
  readonly offer: Offer | null;
  /** Wall time of an order to restore that the node has not carried out yet; 0 for none. */
  readonly restoredAtMs: number;
  /** Of a member. */
  readonly origin: Origin | null;
  /** `null` if the node will take that of its cluster. Release 0.12.0 does not send it. */
  readonly durability?: Durability | null;
  readonly isWritten: boolean;
  readonly isUnverified: boolean;
  readonly isBorrowed: boolean;
  /** True if copies differ, and no majority agrees. */
  readonly isDisputed: boolean;
  readonly isCatchingUp: boolean;
  readonly isLeader: boolean;
  /** According to a leader; `null` on other nodes. */
  readonly voters: readonly string[] | null;
  /** Names the running session; `null` without one. */
  readonly session: number | null;
  /** Number of the last transaction in the file; `null` while the node has no valid file. */
  readonly txid: string | null;
  /** Rows in the file when the node met a member of another cluster; absent before that. */
  readonly rows?: number;
  /** Position and checksum of the file; `null` without a valid one. */
  readonly pages: { readonly position: string; readonly checksum: string } | null;
  /** Result of the last comparison. */
  readonly compared: { readonly round: number; readonly digest: string } | null;
}

const REPORT = "copy.report";
/** A report counts for so long. */
const FRESH_MS = 3_000;
/** The same for a node that brings a database: it is silent while it computes the checksum. */
const OFFER_MS = 30_000;

/** Exchanges {@link Report}s with the peers. */
export class PeerReports {
  readonly #env: NodeEnv;
  readonly #own: () => Report;
  readonly #onSession: (peer: NodeId) => void;
  readonly #reports = new Map<NodeId, { readonly report: Report; readonly atMs: number; readonly run: number }>();
  /** Names this process. */
  readonly #run: number;

  /** @param onSession  A peer has started a session. */
  constructor(env: NodeEnv, own: () => Report, onSession: (peer: NodeId) => void) {
    this.#onSession = onSession;
    this.#env = env;
    this.#own = own;
    this.#run = env.random.uint32();
    env.transport.subscribe((from, message) => {
      if (env.peers.includes(from) && message.type === REPORT) this.#receive(from, message);
    });
  }

  get fresh(): ReadonlyMap<NodeId, Report> {
    const now = this.#env.clock.monotonic();
    const fresh = [...this.#reports].filter(([, { report, atMs }]) => {
      const hasDatabase = report.stage === "reading" || report.offer !== null;
      return now - atMs <= (hasDatabase ? OFFER_MS : FRESH_MS);
    });
    return new Map(fresh.map(([id, { report }]) => [id, report]));
  }
  /** Peers of which nothing is known. */
  get silent(): readonly NodeId[] {
    const { fresh } = this;
    return this.#env.peers.filter((peer) => !fresh.has(peer));
  }
  /** Changes when the peer restarts. */
  runOf(peer: NodeId): number | undefined {
    return this.#reports.get(peer)?.run;
  }

  send(to: readonly NodeId[] = this.#env.peers): void {
    const message = { type: REPORT, run: this.#run, report: this.#own() } as unknown as Message;
    for (const peer of to) this.#env.transport.send(peer, message);
  }

  #receive(from: NodeId, message: Message): void {
    const { run, report } = message as unknown as { readonly run: number; readonly report: Report };
    const isNew = this.runOf(from) !== run;
    const isNewSession = report.session !== null && report.session !== this.#reports.get(from)?.report.session;
    this.#reports.set(from, { report, run, atMs: this.#env.clock.monotonic() });
    if (isNew) this.send([from]);
    if (isNewSession) this.#onSession(from);
  }
}

/** True for the messages of an `ha-node` that make sense only within one history. */
export function isOfHistory({ type }: Message): boolean {
  return /^(?:raft|repl|detector|lease)\./.test(type);
}
