// Keeps the answers to the requests of each workload whose clients have several nodes to ask.
import { needsWritableSystem } from "../../lab/checkers/history/writes.ts";
import type { LoadFacts } from "../../lab/checkers/facts.ts";
import { readFacts } from "../../lab/checkers/history/recorded-operations.ts";
import { topologyView } from "../../lab/checkers/views/topology-view.ts";
import { defineView, type Views } from "../../lab/checkers/views/views.ts";
import { LeaderWatch } from "../../topology/leadership.ts";
import type { Topology } from "../../topology/topology.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import { isProcessRecord } from "../../trace/process-ends.ts";
import type { CompleteRecord, InvokeRecord, Micros, PointRecord, RecordId, TraceRecord } from "../../trace/record.ts";
import { CutLog } from "./cuts.ts";

/** So many acknowledgements in a row, among so many answers, show a leader. */
const SOLE_ACKNOWLEDGEMENTS = 5;
const RECENT_ANSWERS = 200;

/** How one request ended. */
export interface Answer {
  readonly step: string;
  readonly isWrite: boolean;
  readonly isProbe: boolean;
  /** The node to which the client sent it; `""` if the client chooses its servers itself. */
  readonly asked: string;
  /** The node from which the answer came, which differs after a redirect. */
  readonly server: string;
  readonly begunAt: Micros;
  readonly time: Micros;
  /** The record of the answer; −1 without one. */
  readonly record: RecordId;
  readonly isServed: boolean;
  /** True if a write has succeeded. A compare-and-set that finds another value is only served. */
  readonly isAcknowledged: boolean;
  /** The error, or the status. */
  readonly text: string;
}

/** The requests of one workload. */
export class ServedLoad {
  readonly facts: LoadFacts;
  readonly answers: Answer[] = [];
  readonly leaders: LeaderWatch;
  /**
   * True if, before the first fault, clients sent writes to several nodes, and one node gave all acknowledgements. The baseline may
   * disprove that the others are standbys. It is also assumed of several writers beside a standby: see {@link hasRivalWriters}.
   */
  hasSoleServer = false;
  /** The statuses with which writes are acknowledged without faults. The baseline may add to them. */
  readonly usualAcknowledgements = new Set<string>();
  #hasSoleLeader = false;

  constructor(facts: LoadFacts) {
    this.facts = facts;
    this.leaders = new LeaderWatch(facts.nodes);
  }

  /** True if it has a sole server, or if one node alone had the role of a leader or was the centre of the messages. */
  get hasLeader(): boolean {
    return this.hasSoleServer || this.#hasSoleLeader;
  }

  get isLeaderGuessed(): boolean {
    return !this.hasSoleServer && !this.leaders.hasRoles;
  }

  /** A former leader may answer 202 for a write that it only queues. A status that no leader gives without faults shows no leader. */
  withUsualAcknowledgements(writes: readonly Answer[]): readonly Answer[] {
    const usual = this.usualAcknowledgements;
    const isUnusual = ({ isAcknowledged, text }: Answer): boolean => isAcknowledged && !usual.has(text);
    if (usual.size === 0) return writes;
    return writes.map((write) => (isUnusual(write) ? { ...write, isServed: false, isAcknowledged: false } : write));
  }

  /** The node that has given all of the latest acknowledgements, while another one refused writes. */
  findSoleServer(): string | undefined {
    const writes = this.answers.slice(-RECENT_ANSWERS).filter(({ isWrite }) => isWrite);
    const acknowledged = writes.filter(({ isAcknowledged }) => isAcknowledged).slice(-SOLE_ACKNOWLEDGEMENTS);
    const [first] = acknowledged;
    if (acknowledged.length < SOLE_ACKNOWLEDGEMENTS || first === undefined) return undefined;
    const isOfOther = ({ asked, begunAt }: Answer): boolean => asked !== first.server && begunAt >= first.begunAt;
    const isSole = acknowledged.every(({ server }) => server === first.server) && writes.some(isOfOther);
    return isSole ? first.server : undefined;
  }

  onFirstFault(): void {
    const writes = this.answers.filter(({ isWrite }) => isWrite);
    const acknowledged = writes.filter(({ isAcknowledged }) => isAcknowledged);
    for (const { text } of acknowledged) this.usualAcknowledgements.add(text);
    // A node may refuse writes while it starts.
    const later = writes.filter(({ begunAt }) => begunAt >= (acknowledged[0]?.begunAt ?? Infinity));
    const servers = new Set(acknowledged.map(({ server }) => server));
    const asked = [...Map.groupBy(later, (answer) => answer.asked)].filter(
      ([node]) => node !== "" && !servers.has(node),
    );
    this.hasSoleServer = (servers.size === 1 && asked.length > 0) || hasRivalWriters(writes);
    this.#hasSoleLeader = this.leaders.findSoleLeader() !== undefined;
  }
}

/**
 * True if several nodes have acknowledged writes, although another one has refused all, as a standby does. Two leaders without any fault
 * must not pass for a design. The owners of shards are no rivals, since each refuses the keys of the others between its own.
 */
export function hasRivalWriters(writes: readonly Answer[]): boolean {
  const answered = writes.filter(({ asked, record }) => asked !== "" && record >= 0);
  const byNode = Map.groupBy(answered, ({ asked }) => asked);
  const terms = [...byNode.values()].map((own) => {
    const leads = own.map(({ isAcknowledged, asked, server }) => isAcknowledged && server === asked);
    return leads.filter((isLeading, i) => isLeading && leads[i - 1] !== true).length;
  });
  return terms.includes(0) && terms.filter((count) => count === 1).length > 1 && terms.every((count) => count <= 1);
}

interface Client {
  readonly load: ServedLoad;
  /** For a prober: its node. */
  readonly probed: string | undefined;
  /** False during a set-up and the final reads. */
  isLoading: boolean;
  latest?: OpenRequest;
  /** By step: the node that has served its last request. */
  readonly servers: Map<string, string>;
  lastMessage?: { readonly from: string; readonly time: Micros };
}

interface OpenRequest {
  readonly invoke: InvokeRecord;
  readonly client: Client;
  asked: string | undefined;
}

const NOT_OPENED = "client.not-opened";

export class ServingLog implements TraceListener {
  readonly triggers: readonly string[];
  /** In the order of the run's loads. */
  readonly loads: readonly ServedLoad[];
  readonly cuts: CutLog;
  firstFaultAt: Micros = Infinity;
  readonly #topology: Topology | undefined;
  readonly #clients = new Map<string, Client>();
  readonly #open = new Map<RecordId, OpenRequest>();
  readonly #down = new Set<string>();
  /** By the name of an operation: its step, which only the end of such an operation tells. */
  readonly #steps = new Map<string, Pick<Answer, "step" | "isWrite">>();

  constructor(views: Views) {
    const { nodes, stack } = views.run;
    this.loads = (stack?.loads ?? []).map((facts) => new ServedLoad(facts));
    this.cuts = new CutLog(nodes.flatMap(({ id, role }) => (role === "node" ? id : [])));
    for (const load of this.loads.filter(({ facts }) => facts.nodes.length > 1)) {
      for (const id of load.facts.clients)
        this.#clients.set(id, { load, probed: undefined, isLoading: true, servers: new Map() });
      for (const [id, probed] of load.facts.probers)
        this.#clients.set(id, { load, probed, isLoading: true, servers: new Map() });
    }
    const isNeeded = this.#clients.size > 0;
    this.#topology = isNeeded ? views.of(topologyView) : undefined;
    const messages = ["sent:tcp.connect", "sent:tcp.data", "sent:udp.datagram", "delivered:tcp.data"];
    const states = ["state:workload", "state:role", ...CutLog.triggers];
    const ofClients = ["invoke", "complete", `point:${NOT_OPENED}`, "delivered:udp.datagram"];
    this.triggers = isNeeded ? ["fault", ...messages, ...states, ...ofClients] : [];
  }

  on(record: TraceRecord): void {
    if (record.kind === "fault") return this.#onFault(record.time);
    if (record.kind === "state") this.cuts.on(record);
    if (isProcessRecord(record)) this.#down[record.value === "down" ? "add" : "delete"](record.node);
    const client = this.#clients.get(record.node);
    if (client !== undefined) this.#onClientRecord(client, record);
    else if (this.firstFaultAt === Infinity) this.#onCalmRecord(record);
  }

  /** True if the nodes of a workload differ in what they serve, or work together. Other replicas are measured as one server. */
  isCluster({ facts, hasSoleServer }: ServedLoad): boolean {
    const hasPeers = facts.nodes.some((node) => this.#topology?.listPeers(node).some((id) => facts.nodes.includes(id)));
    return facts.nodes.length > 1 && (facts.isProbed || hasSoleServer || hasPeers);
  }

  /** A request that is still open counts as one that has got no answer by now. */
  listAnswers(load: ServedLoad, now: Micros): Answer[] {
    const open = [...this.#open.values()].filter(({ client }) => client.load === load);
    const unanswered = open.map(({ invoke, client, asked = "" }) => ({
      ...createFailure({ asked, time: now, text: "no answer" }, client),
      ...(this.#steps.get(invoke.name) ?? { step: invoke.name, isWrite: false }),
      begunAt: invoke.time,
    }));
    return [...load.answers, ...unanswered];
  }

  #onFault(time: Micros): void {
    if (this.firstFaultAt < Infinity) return;
    this.firstFaultAt = time;
    for (const load of this.loads) load.onFirstFault();
  }

  /** The first election involves all nodes alike, so messages count from the first acknowledged write. */
  #onCalmRecord(record: TraceRecord): void {
    for (const { leaders, answers } of this.loads)
      if (record.kind === "state" || (record.kind === "sent" && answers.some(({ isServed }) => isServed)))
        leaders.on(record);
  }

  #onClientRecord(client: Client, record: TraceRecord): void {
    if (record.kind === "state") {
      if (record.key === "workload") client.isLoading = record.value !== "setup" && record.value !== "final";
    } else if (record.kind === "complete") this.#end(record);
    else if (record.kind === "delivered") client.lastMessage = { from: record.from, time: record.time };
    else if (!client.isLoading) return;
    else if (record.kind === "invoke") this.#begin(client, record);
    else if (record.kind === "point") this.#noteFailedOpen(client, record);
    else if (record.kind === "sent" && client.latest !== undefined) client.latest.asked ??= record.to;
  }

  #begin(client: Client, invoke: InvokeRecord): void {
    const { node, model } = readFacts(invoke);
    // A client without `open` may ask several nodes for one operation. An HTTP step shows its node by its first message.
    const asked = client.probed ?? node ?? (model === undefined ? undefined : "");
    client.latest = { invoke, client, asked };
    this.#open.set(invoke.id, client.latest);
  }

  #end({ id: record, invoke: id, outcome, value, time }: CompleteRecord): void {
    const request = this.#open.get(id);
    if (request === undefined) return;
    this.#open.delete(id);
    const { invoke, client, asked = "" } = request;
    const { facts, answers } = client.load;
    if (asked !== "" && !facts.nodes.includes(asked)) return;
    const { grade, text, step = invoke.name, isRead = false } = facts.readReply(outcome, value);
    const isWrite = invoke.name === "write" || (!isRead && needsWritableSystem(invoke.name, readValue(invoke)));
    this.#steps.getOrInsertComputed(invoke.name, () => ({ step, isWrite }));
    const { from = "", time: heardAt = -1 } = client.lastMessage ?? {};
    const { error = text } = Object(value) as { readonly error?: string };
    const answer: Answer = {
      step,
      isWrite,
      isProbe: client.probed !== undefined,
      asked,
      server: heardAt >= invoke.time && facts.nodes.includes(from) ? from : asked,
      begunAt: invoke.time,
      time,
      record,
      isServed: grade === "served",
      isAcknowledged: isWrite && outcome === "ok" && grade === "served",
      text: error,
    };
    // A client leaves a node that is down without a request there. If the next node fails it, its former server has stopped.
    const former = client.servers.get(step) ?? asked;
    if (!answer.isServed && former !== asked && this.#down.has(former))
      answers.push({ ...answer, asked: former, server: former, text: "no answer" });
    client.servers.set(step, answer.isServed ? asked : "");
    answers.push(answer);
  }

  /** A client that cannot connect could have made none of its operations. A prober would have made a write. */
  #noteFailedOpen(client: Client, { fields, time }: PointRecord): void {
    const failure = createFailure({ asked: String(fields["node"]), time, text: String(fields["error"]) }, client);
    for (const step of this.#steps.values())
      if (step.isWrite || client.probed === undefined) client.load.answers.push({ ...failure, ...step });
  }
}

function readValue(invoke: InvokeRecord): Parameters<typeof needsWritableSystem>[1] {
  return readFacts(invoke).value ?? null;
}

function createFailure(
  { asked, time, text }: Pick<Answer, "asked" | "time" | "text">,
  { probed }: Client,
): Omit<Answer, "step" | "isWrite"> {
  const isProbe = probed !== undefined;
  return {
    isProbe,
    asked,
    server: asked,
    begunAt: time,
    time,
    record: -1,
    isServed: false,
    isAcknowledged: false,
    text,
  };
}

export const servingLog = defineView((views) => new ServingLog(views));
