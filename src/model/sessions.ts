// Finds the servers with long-lived clients. Such a client opens a connection on which messages go unasked, and nobody connects to it.
import type { Scenario } from "../lab/scenario/model.ts";
import { listClusterNodes } from "../lab/scenario/nodes.ts";
import { isProjectProgram } from "../lab/scenario/project-program.ts";
import { Topology } from "../topology/topology.ts";
import type { Step } from "../trace/calls/step.ts";

/** Servers with clients that keep a connection open for messages, such as a WebSocket. They are no cluster. Plain data. */
export interface SessionSurvey {
  readonly servers: readonly string[];
  readonly clients: readonly string[];
  /** The servers that wrote no file and called nobody, so that their memory has the only copy of their data. None with `allow: [data-loss]`. */
  readonly onlyCopies: readonly string[];
}

interface Stream {
  readonly client: string;
  readonly server: string;
  isDecoded: boolean;
}

export class SessionSurveyor {
  readonly #scenario: Scenario;
  readonly #topology: Topology;
  readonly #streams = new Map<string, Stream>();
  /** Client and server of each request in a known protocol. */
  readonly #requests = new Set<string>();
  /** The nodes that were connected to or got a datagram. */
  readonly #called = new Set<string>();
  /** The nodes that changed a file, or that may have given their data to another node. */
  readonly #storing = new Set<string>();
  /** The ports on which each node listens. */
  readonly #ports = new Map<string, Set<number>>();

  constructor(scenario: Scenario) {
    this.#scenario = scenario;
    this.#topology = new Topology(listClusterNodes(scenario.nodeList));
  }

  onListen(node: string, port: number): void {
    this.#ports.getOrInsertComputed(node, () => new Set()).add(port);
  }

  onStep({ type, from, to, connection, message }: Step): void {
    if (type === "disk") this.#storing.add(from);
    if (from === to) return;
    const [client, server] = connection?.isFromClient === false ? [to, from] : [from, to];
    this.#called.add(server);
    this.#storing.add(client);
    if (type === "call") this.#requests.add(`${client} ${server}`);
    if (type !== "write") return;
    const stream = this.#streams.getOrInsertComputed(`${client} ${server}`, () => ({
      client,
      server,
      isDecoded: false,
    }));
    stream.isDecoded ||= message !== undefined;
  }

  /** @returns `undefined` if the scenario has no such server. */
  finish(oneOffs: ReadonlySet<string>): SessionSurvey | undefined {
    const streams = [...this.#streams.values()].filter((one) => !oneOffs.has(one.client) && this.#isSession(one));
    if (streams.length === 0) return undefined;
    const { memberIds, clientIds } = this.#scenario.nodeList;
    const servers = memberIds.filter((id) => streams.some(({ server }) => server === id));
    // Peers of a server may connect to it, and so have its data.
    const hasPeer = (server: string): boolean =>
      [...this.#streams.values()].some(
        (one) => one.server === server && !streams.includes(one) && this.#topology.areAlike(one.client, server),
      );
    const allowsDataLoss = this.#scenario.explore?.allow.includes("data-loss") === true;
    return {
      servers,
      clients: [...memberIds, ...clientIds].filter((id) => streams.some(({ client }) => client === id)),
      onlyCopies: allowsDataLoss
        ? []
        : servers.filter((server) => !this.#storing.has(server) && !hasPeer(server) && this.#isOwn(server)),
    };
  }

  #isSession({ client, server, isDecoded }: Stream): boolean {
    const { members, workloads } = this.#scenario.nodeList;
    if (this.#called.has(client) || !(isDecoded || this.#isOwn(server))) return false;
    // The clients of a history are there to judge a cluster.
    if (workloads.some(({ ids, spec }) => ids.includes(client) && spec.run === undefined)) return false;
    const member = members.find(({ id }) => id === client);
    if (member === undefined) return isDecoded;
    if (!this.#topology.areAlike(client, server)) return this.#isOwn(client);
    // A member that leads nothing gets no connection, but it listens as the others do.
    const served = this.#ports.get(server);
    if (served !== undefined && served.isSubsetOf(this.#ports.get(client) ?? new Set())) return false;
    // One file may play both parts of a WebSocket or of an event stream, unless the scenario calls them a cluster.
    const hasOtherArgs =
      JSON.stringify(member.group.args) !== JSON.stringify(members.find(({ id }) => id === server)?.group.args);
    const isEventStream = hasOtherArgs && this.#requests.has(`${client} ${server}`);
    const isOneGroup = this.#topology.findReplicaSet(client) === this.#topology.findReplicaSet(server);
    return (isDecoded || isEventStream) && !isOneGroup && member.group.cluster === undefined;
  }

  #isOwn(node: string): boolean {
    const group = this.#scenario.nodeList.members.find(({ id }) => id === node)?.group;
    return group !== undefined && isProjectProgram(this.#scenario, group);
  }
}
