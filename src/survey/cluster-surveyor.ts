// Decides from a run without faults whether a scenario needs the search for clusters, and at which nodes that search aims.
import type { Step } from "../trace/calls/step.ts";
import type { Micros, TraceRecord } from "../trace/record.ts";
import type { LoadFacts } from "../lab/checkers/facts.ts";
import { readFacts } from "../lab/checkers/history/recorded-operations.ts";
import type { Scenario } from "../lab/scenario/model.ts";
import { listClusterNodes, type NodeGroup } from "../lab/scenario/nodes.ts";
import { findHub, isWrite, RECENT } from "../topology/leadership.ts";
import { Topology } from "../topology/topology.ts";
import { isProjectProgram } from "./fault-permissions.ts";
import { Successes } from "./set-up.ts";
import type { ClusterSurvey, Standing } from "./survey.ts";
import { isService } from "../lab/scenario/services.ts";

/** The messages that an operation causes between the members have arrived after this time. */
const AFTERMATH: Micros = 500_000;

/** Two members that exchanged data. */
interface Link {
  readonly ends: readonly [string, string];
  readonly callers: Set<string>;
  /** False while all its traffic is calls in a known protocol, as between services. */
  hasOwnProtocol: boolean;
}

/** The latest operation of a client. */
interface ClientRequest {
  /** The member of its latest step, which follows any redirect. */
  to?: string;
  isWrite: boolean;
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
  readonly #durable = new Set<string>();
  readonly #successes = new Successes();
  readonly #requests = new Map<string, ClientRequest>();
  /** By client: how its workload reads an answer. */
  readonly #readers: ReadonlyMap<string, LoadFacts["readReply"]>;
  readonly #writers = new Set<string>();
  /** For each link: its steps since the last operation of a client had settled. */
  readonly #idleSteps = new Map<Link, number>();
  #busyUntil: Micros = 0;
  #hasDatagrams = false;
  #operations: ClusterSurvey["operations"] = "none";
  #lastOperation: Micros | undefined;

  constructor(scenario: Scenario, loads: readonly LoadFacts[]) {
    this.#readers = new Map(loads.flatMap(({ clients, readReply }) => clients.map((id) => [id, readReply])));
    this.#scenario = scenario;
    this.#groups = new Map(scenario.nodeList.members.map(({ id, group }) => [id, group]));
    this.#topology = new Topology(listClusterNodes(scenario.nodeList));
    this.#clients = new Set(scenario.nodeList.clientIds);
  }

  onStep({ type, from, to, connection }: Step, time: Micros): void {
    if (type === "disk") this.#durable.add(from);
    if (from !== to) this.#serving.add(connection?.isFromClient === false ? from : to);
    if (from === to || !this.#groups.has(to)) return;
    if (this.#clients.has(from)) this.#asked.add(to);
    const request = this.#requests.get(from);
    if (request !== undefined) request.to = to;
    if (!this.#groups.has(from)) return;
    const ends = from < to ? ([from, to] as const) : ([to, from] as const);
    const link = this.#links.get(ends.join()) ?? { ends, callers: new Set(), hasOwnProtocol: false };
    link.callers.add(from);
    link.hasOwnProtocol ||= type !== "call";
    this.#links.set(ends.join(), link);
    if (time > this.#busyUntil) this.#idleSteps.set(link, (this.#idleSteps.get(link) ?? 0) + 1);
    this.#hasDatagrams ||= type === "message";
  }

  on(record: TraceRecord): void {
    if (!this.#clients.has(record.node)) return;
    this.#successes.on(record);
    const request = this.#requests.getOrInsertComputed(record.node, (): ClientRequest => ({ isWrite: false }));
    if (record.kind === "complete") {
      const { isRead = !request.isWrite } = this.#readers.get(record.node)?.(record.outcome, record.value) ?? {};
      if (!isRead && request.to !== undefined) this.#writers.add(request.to);
    }
    if (record.kind !== "invoke") return;
    request.isWrite = isWrite(record);
    this.#busyUntil = record.time + AFTERMATH;
    this.#idleSteps.clear();
    const { model, round } = readFacts(record);
    if (round === undefined) this.#lastOperation = record.time;
    if (model !== undefined || record.name === "read" || record.name === "write") this.#operations = "history";
    else if (this.#operations === "none") this.#operations = "requests";
  }

  /**
   * @param apart  Nodes that are part of no cluster: those that exited by themselves, and long-lived clients.
   * @returns `undefined` if the scenario has no cluster.
   */
  finish(window: readonly [Micros, Micros], apart: ReadonlySet<string>, endTime: Micros): ClusterSurvey | undefined {
    const outsiders = new Set([...apart, ...this.#listUsers()]);
    const members = [...this.#groups.keys()].filter((id) => !outsiders.has(id));
    const links = [...this.#links.values()].filter(
      ({ ends: [a, b] }) => !outsiders.has(a) && !outsiders.has(b) && this.#isOwn(a) === this.#isOwn(b),
    );
    const standing = this.#findStanding(members, links);
    if (standing === undefined) return undefined;
    const talking = links.length === 0 ? members : members.filter((id) => links.some(({ ends }) => ends.includes(id)));
    const replicas = links.filter((link) => this.#joinsEquals(link)).flatMap(({ ends }) => ends);
    const gateways = members.filter((id) => this.#asked.has(id) && replicas.length > 0 && !replicas.includes(id));
    const from = Math.min(window[1] - 1, Math.max(window[0], this.#successes.firstAt ?? 0));
    const hasScripts = this.#scenario.workload.some(({ run }) => run !== undefined);
    const to = hasScripts ? window[1] : Math.min(window[1], this.#lastOperation ?? Infinity);
    const peers = talking.filter((id) => !gateways.includes(id));
    return {
      standing,
      peers,
      doAllServe: peers.every((id) => this.#successes.nodes.has(id)),
      doAllWrite: this.#doAllWrite([...new Set(replicas)]),
      isEvenWhenIdle: endTime >= this.#busyUntil + RECENT && !this.#hasIdleHub(),
      gateways,
      durable: members.filter((id) => this.#durable.has(id) || !this.#isOwn(id)),
      hasDatagrams: this.#hasDatagrams,
      operations: this.#operations,
      window: [from, Math.max(to, from + 1)],
    };
  }

  /** A few clients reach only some members of a large cluster. */
  #doAllWrite(replicas: readonly string[]): boolean {
    if (this.#writers.size === 0 || replicas.length === 0) return true;
    const asked = replicas.filter((id) => this.#asked.has(id));
    return asked.length > 1 && asked.every((id) => this.#writers.has(id));
  }

  #hasIdleHub(): boolean {
    const counts = new Map<string, number>();
    for (const [link, count] of this.#idleSteps)
      if (this.#joinsEquals(link)) for (const end of link.ends) counts.set(end, (counts.get(end) ?? 0) + count);
    return findHub(counts) !== undefined;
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

  #findStanding(members: readonly string[], links: readonly Link[]): Standing | undefined {
    const hasModules = this.#scenario.workload.some(({ client }) => client !== undefined);
    const hasHistory = this.#operations === "history";
    const hasOwn = members.some((id) => this.#isOwn(id));
    if (!hasOwn && !hasModules) return links.length > 0 ? "built-in" : undefined;
    // Two services may share a stream, such as a WebSocket, and still be no cluster.
    const areMany = new Set(links.flatMap(({ ends }) => ends)).size > 2;
    const isCluster = (link: Link): boolean =>
      this.#isOwn(link.ends[0]) && (this.#joinsEquals(link) || (link.hasOwnProtocol && areMany) || hasHistory);
    if (!hasOwn || links.some(isCluster)) return "subject";
    // One server whose history is judged is a cluster of one.
    const isAlone = members.every((id) => this.#topology.areAlike(id, members[0] as string));
    const isCommand = members.every((id) => this.#groups.get(id)?.command !== undefined);
    if (isAlone && hasHistory && (hasModules || isCommand)) return "subject";
    return hasModules || links.some((link) => !this.#isServiceCall(link)) ? "part" : undefined;
  }

  /** True if one service only calls another, and at most one of them has files. The search at sites is made for that. */
  #isServiceCall({ ends, callers, hasOwnProtocol }: Link): boolean {
    const isOneWay = callers.size === 1 && !hasOwnProtocol;
    return isOneWay && this.#isOwn(ends[0]) && !ends.every((node) => this.#durable.has(node));
  }

  #isOwn(node: string): boolean {
    return isProjectProgram(this.#scenario, this.#groups.get(node) as NodeGroup);
  }

  #joinsEquals({ ends: [a, b] }: Link): boolean {
    return this.#topology.areAlike(a, b);
  }
}
