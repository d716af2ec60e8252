// Which nodes form a cluster? The traffic of a run without faults shows it. The rows of members, storms and the search aim by that answer.
import type { Step } from "../trace/calls/step.ts";
import type { Micros, TraceRecord } from "../trace/record.ts";
import { readFacts } from "../lab/checkers/history/recorded-operations.ts";
import type { Scenario } from "../lab/scenario/model.ts";
import { listClusterNodes, type NodeGroup } from "../lab/scenario/nodes.ts";
import { Topology } from "../topology/topology.ts";
import { isProjectProgram } from "../lab/scenario/project-program.ts";
import { isService } from "../lab/scenario/services.ts";
import type { Leadership } from "./failover.ts";

/**
 * `under-test`: the cluster is what the scenario tests. `part`: it stands beside a service, as a replica set does. `built-in`: it runs
 * Faultline's own programs, which have random plans too.
 */
export type ClusterRole = "under-test" | "part" | "built-in";

/** Facts about a cluster. Plain data. */
export interface ClusterSurvey extends Leadership {
  readonly role: ClusterRole;
  /** The members among which one may lead. */
  readonly peers: readonly string[];
  /** Other members, through which clients reach the peers. */
  readonly gateways: readonly string[];
  /** Members that changed a file. The others can keep data only in each other's memory. */
  readonly durable: readonly string[];
  /** True if members send each other datagrams, which unlike bytes on a connection can arrive twice. */
  readonly hasDatagrams: boolean;
  /** `history` if clients record reads and writes, `requests` for other operations, and `none` for scripts or no clients. */
  readonly operations: "history" | "requests" | "none";
  /** True if operations succeeded at every peer, and not only at a leader. */
  readonly doAllServe?: boolean;
  /** The time by which each peer had served a client, or else by which the first one had. */
  readonly formedAt?: Micros;
  /** From the first success of a client to the end of the load. */
  readonly window: readonly [Micros, Micros];
}

/** The longest wait for the other members, after the first one has served a client. */
export const JOIN_WAIT: Micros = 10_000_000;

/** Notes where the operations of clients have succeeded. */
export class Successes {
  readonly triggers = ["invoke", "complete:ok"];
  readonly nodes = new Set<string>();
  firstAt: Micros | undefined;
  /** When the last of those nodes had its first success. */
  lastNewAt: Micros = 0;
  /** The node of each client's latest operation. */
  readonly #asked = new Map<string, string | undefined>();

  on(record: TraceRecord): void {
    if (record.kind === "invoke") this.#asked.set(record.node, readFacts(record).node);
    if (record.kind !== "complete") return;
    this.firstAt ??= record.time;
    const node = this.#asked.get(record.node) ?? readFacts(record).node;
    if (node === undefined || this.nodes.has(node)) return;
    this.nodes.add(node);
    this.lastNewAt = record.time;
  }
}

/** Two members that exchanged data. */
interface Link {
  readonly ends: readonly [string, string];
  readonly callers: Set<string>;
  /** False while all its traffic is calls in a known protocol, as between services. */
  hasOwnProtocol: boolean;
}

export class ClusterSurveyor {
  readonly triggers = ["invoke", "complete:ok"];
  readonly #scenario: Scenario;
  readonly #groups: ReadonlyMap<string, NodeGroup>;
  readonly #topology: Topology;
  readonly #clients: ReadonlySet<string>;
  readonly #links = new Map<string, Link>();
  readonly #asked = new Set<string>();
  /** The members that were connected to, or got a datagram. */
  readonly #serving = new Set<string>();
  readonly #writing: ReadonlySet<string>;
  readonly #successes = new Successes();
  #hasDatagrams = false;
  #operations: ClusterSurvey["operations"] = "none";
  #lastOperation: Micros | undefined;

  /** @param writing  The nodes that have changed a file. It grows with the run. */
  constructor(scenario: Scenario, writing: ReadonlySet<string>) {
    this.#writing = writing;
    this.#scenario = scenario;
    this.#groups = new Map(scenario.nodeList.members.map(({ id, group }) => [id, group]));
    this.#topology = new Topology(listClusterNodes(scenario.nodeList));
    this.#clients = new Set(scenario.nodeList.clientIds);
  }

  onStep({ type, from, to, connection }: Step): void {
    if (from !== to) this.#serving.add(connection?.isFromClient === false ? from : to);
    if (from === to || !this.#groups.has(to)) return;
    if (this.#clients.has(from)) this.#asked.add(to);
    if (!this.#groups.has(from)) return;
    const ends = from < to ? ([from, to] as const) : ([to, from] as const);
    const link = this.#links.get(ends.join()) ?? { ends, callers: new Set(), hasOwnProtocol: false };
    link.callers.add(from);
    link.hasOwnProtocol ||= type !== "call";
    this.#links.set(ends.join(), link);
    this.#hasDatagrams ||= type === "message";
  }

  on(record: TraceRecord): void {
    if (!this.#clients.has(record.node)) return;
    this.#successes.on(record);
    if (record.kind !== "invoke") return;
    const { model, round } = readFacts(record);
    if (round === undefined) this.#lastOperation = record.time;
    if (model !== undefined || record.name === "read" || record.name === "write") this.#operations = "history";
    else if (this.#operations === "none") this.#operations = "requests";
  }

  /**
   * @param apart  Nodes that are part of no cluster: those that exited by themselves, and long-lived clients.
   * @returns `undefined` if the scenario has no cluster.
   */
  finish(window: readonly [Micros, Micros], apart: ReadonlySet<string>): ClusterSurvey | undefined {
    const outsiders = new Set([...apart, ...this.#listUsers()]);
    const members = [...this.#groups.keys()].filter((id) => !outsiders.has(id));
    const links = [...this.#links.values()].filter(
      ({ ends: [a, b] }) => !outsiders.has(a) && !outsiders.has(b) && this.#isOwn(a) === this.#isOwn(b),
    );
    const role = this.#findRole(members, links);
    if (role === undefined) return undefined;
    const talking = links.length === 0 ? members : members.filter((id) => links.some(({ ends }) => ends.includes(id)));
    const replicas = links.filter((link) => this.#joinsEquals(link)).flatMap(({ ends }) => ends);
    const gateways = members.filter((id) => this.#asked.has(id) && replicas.length > 0 && !replicas.includes(id));
    const from = Math.min(window[1] - 1, Math.max(window[0], this.#successes.firstAt ?? 0));
    const hasScripts = this.#scenario.workload.some(({ run }) => run !== undefined);
    const to = hasScripts ? window[1] : Math.min(window[1], this.#lastOperation ?? Infinity);
    const peers = talking.filter((id) => !gateways.includes(id));
    const doAllServe = peers.every((id) => this.#successes.nodes.has(id));
    return {
      role,
      peers,
      doAllServe,
      formedAt: doAllServe ? Math.max(from, Math.min(from + JOIN_WAIT, this.#successes.lastNewAt)) : from,
      gateways,
      durable: members.filter((id) => this.#writing.has(id) || !this.#isOwn(id)),
      hasDatagrams: this.#hasDatagrams,
      operations: this.#operations,
      window: [from, Math.max(to, from + 1)],
    };
  }

  /** The services that only connect to a cluster. With a history, its clients are under `workload`. */
  #listUsers(): string[] {
    const hasCluster = [...this.#links.values()].some((link) => this.#joinsEquals(link) && this.#isOwn(link.ends[0]));
    if (!hasCluster || this.#operations === "history") return [];
    const isServer = (id: string): boolean =>
      [...this.#serving].some(
        (server) => server === id || (this.#groups.has(server) && this.#topology.areAlike(id, server)),
      );
    return [...this.#groups].flatMap(([id, group]) =>
      isService(group) && group.cluster === undefined && !isServer(id) ? id : [],
    );
  }

  #findRole(members: readonly string[], links: readonly Link[]): ClusterRole | undefined {
    const hasModules = this.#scenario.workload.some(({ client }) => client !== undefined);
    const hasHistory = this.#operations === "history";
    const hasOwn = members.some((id) => this.#isOwn(id));
    if (!hasOwn && !hasModules) return links.length > 0 ? "built-in" : undefined;
    // Two services may share a stream, such as a WebSocket, and still be no cluster.
    const areMany = new Set(links.flatMap(({ ends }) => ends)).size > 2;
    const isCluster = (link: Link): boolean =>
      this.#isOwn(link.ends[0]) && (this.#joinsEquals(link) || (link.hasOwnProtocol && areMany) || hasHistory);
    if (!hasOwn || links.some(isCluster)) return "under-test";
    // One server whose history is judged is a cluster of one.
    const isAlone = members.every((id) => this.#topology.areAlike(id, members[0] as string));
    const isCommand = members.every((id) => this.#groups.get(id)?.command !== undefined);
    if (isAlone && hasHistory && (hasModules || isCommand)) return "under-test";
    return hasModules || links.some((link) => !this.#isServiceCall(link)) ? "part" : undefined;
  }

  /** True if one service only calls another, and at most one of them has files. The search at sites is made for that. */
  #isServiceCall({ ends, callers, hasOwnProtocol }: Link): boolean {
    const isOneWay = callers.size === 1 && !hasOwnProtocol;
    return isOneWay && this.#isOwn(ends[0]) && !ends.every((node) => this.#writing.has(node));
  }

  #isOwn(node: string): boolean {
    return isProjectProgram(this.#scenario, this.#groups.get(node) as NodeGroup);
  }

  #joinsEquals({ ends: [a, b] }: Link): boolean {
    return this.#topology.areAlike(a, b);
  }
}
