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
import { pingPaceOf } from "./ping-pace.ts";
import type { StoreBackend } from "./store-backend.ts";

/** Everything that a node and its peers exchange by pings: contact, health, and claims to lead. */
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
    const { id, peers, clock, timers, observer, transport, caches } = env;
    const claims = new ClaimWatch({ id, election, observer, caches });
    const { turns, restMs, claimAgeMsMax } = pingPaceOf(config, peers.length);
    const health = new NodeHealth(env, config, { election, store, claimAgeMsMax });
    const failureDetector = new PingFailureDetector({
      id,
      peers,
      clock,
      timers,
      observer,
      caches,
      restMs,
      send: (to, message) => {
        transport.send(to, message);
      },
      kind: config.detector,
      heartbeatMs: config.heartbeatMs,
      electionTimeoutMs: config.electionTimeoutMs,
      // A leader's claim must reach everyone at once.
      turns: () => (election.isLeader ? 1 : turns),
      claim: () => health.addTo({ term: election.term, leads: election.isLeader }),
      tellsWall: config.clockOffsetMaxMs > 0,
      onWall: (peer, wallMs, roundTripMs) => {
        health.heardWall(peer, wallMs, roundTripMs);
      },
      onClaim: (peer, claim) => {
        health.heard(peer, claim);
        election.notePeerTerm?.(peer, claim["term"] as number);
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

  /** True while the failure detector cannot distinguish absent peers from a pause of this node. */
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
