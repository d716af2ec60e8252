import type { RaftLeaderElectionPort } from "../../ports/leader-election.ts";
import type { NodeEnv, NodeId } from "../../ports/node.ts";
import type { Message } from "../../ports/transport.ts";
import { PingFailureDetector } from "../../components/failure-detector/ping-failure-detector.ts";
import { SplitBrainDetector } from "../../components/split-brain/split-brain-detector.ts";
import { ClaimWatch } from "./claim-watch.ts";
import type { ResolvedHaNodeConfig } from "./config.ts";
import { ContactReport } from "./contact-report.ts";
import type { Election } from "./election.ts";
import { NodeHealth } from "./node-health.ts";
import type { StoreBackend } from "./store-backend.ts";

/** Pings of a follower in one heartbeat, above which its peers take turns. */
const PINGS_MAX = 100;

/**
 * Heartbeats in which a follower pings each peer once. Pings grow with the square of the nodes, so a large group
 * spreads them over up to half of ET: three still fit into the detector's window.
 */
function pingTurns({ detector, electionTimeoutMs, heartbeatMs }: ResolvedHaNodeConfig, peersCount: number): number {
  const most = detector === "fixed" ? Math.floor(electionTimeoutMs / (2 * heartbeatMs)) : 1;
  return Math.max(1, Math.min(Math.ceil(peersCount / PINGS_MAX), most));
}

/** Everything that a node and its peers tell each other by pings: contact, health, and claims to lead. */
export class PeerWatch {
  readonly claims: ClaimWatch;
  readonly health: NodeHealth;
  readonly detector: SplitBrainDetector;
  readonly #env: NodeEnv;
  readonly #failureDetector: PingFailureDetector;
  readonly #contacts: ContactReport;

  constructor(options: {
    readonly env: NodeEnv;
    readonly config: ResolvedHaNodeConfig;
    readonly election: Election;
    readonly port: RaftLeaderElectionPort;
    readonly store: StoreBackend;
  }) {
    const { env, config, election, port, store } = options;
    const { id, peers, clock, timers, observer, transport } = env;
    const claims = new ClaimWatch({ id, election, observer });
    const turns = pingTurns(config, peers.length);
    const health = new NodeHealth(env, config, { election, store, pingMs: turns * config.heartbeatMs });
    const failureDetector = new PingFailureDetector({
      ...{ id, peers, clock, timers, observer },
      send: (to, message) => {
        transport.send(to, message);
      },
      kind: config.detector,
      heartbeatMs: config.heartbeatMs,
      electionTimeoutMs: config.electionTimeoutMs,
      // A leader is fenced for what its detector says, and its claim must reach everyone at once.
      turns: () => (election.isLeader ? 1 : turns),
      claim: () => health.addTo({ term: election.term, leads: election.isLeader }),
      tellsWall: config.clockOffsetMaxMs > 0,
      onWall: (peer, wallMs, roundTripMs) => {
        health.heardWall(peer, wallMs, roundTripMs);
      },
      onClaim: (peer, claim) => {
        health.heard(peer, claim);
        claims.heard(peer, { term: claim["term"] as number, leads: claim["leads"] as boolean });
      },
    });
    this.#env = env;
    this.claims = claims;
    this.health = health;
    this.#failureDetector = failureDetector;
    this.detector = new SplitBrainDetector({ raft: port, failureDetector });
    this.#contacts = new ContactReport(env, this.detector);
  }

  /** True while the failure detector cannot tell absent peers from a pause of this node. */
  get isHolding(): boolean {
    return this.#failureDetector.isHolding;
  }
  isReachable(peer: NodeId): boolean {
    return this.#failureDetector.available(peer);
  }
  hasQuorum(): boolean {
    return this.detector.hasQuorum();
  }

  start(): void {
    this.#failureDetector.start();
  }
  stop(): void {
    this.#failureDetector.stop();
  }
  receive(from: NodeId, message: Message): void {
    this.#failureDetector.receive(from, message);
  }

  /** Records quorum and contacts; called at every poll. */
  report(): void {
    this.#env.observer.state("quorum", this.hasQuorum() ? "yes" : "no");
    this.#contacts.tick();
  }
}
