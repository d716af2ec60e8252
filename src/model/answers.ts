// Keeps the answers to the requests of each workload whose clients have several nodes to ask, and decides which of them acknowledge a write.
import { needsWritableSystem } from "../lab/checkers/history/writes.ts";
import type { LoadFacts } from "../lab/checkers/facts.ts";
import { readFacts } from "../lab/checkers/history/recorded-operations.ts";
import { defineView } from "../lab/checkers/views/views.ts";
import type { Steering } from "../lab/run/extension.ts";
import { isLeadingRole, type Acknowledgement } from "../topology/leadership.ts";
import type { TraceListener } from "../trace/listeners.ts";
import { isProcessRecord } from "../trace/process-ends.ts";
import type { CompleteRecord, InvokeRecord, Micros, PointRecord, RecordId, TraceRecord } from "../trace/record.ts";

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
  /** Of an acknowledged write: the other nodes of its workload to which its server has sent data meanwhile. */
  readonly called: readonly string[];
  /** Those of them from which the server has received data too. Without any, the server has decided alone. */
  readonly consulted: readonly string[];
}

/** The requests of one workload. */
export class ServedLoad {
  readonly facts: LoadFacts;
  readonly answers: Answer[] = [];
  /** True if one of its nodes has claimed the role of a leader. */
  hasRoles = false;

  constructor(facts: LoadFacts) {
    this.facts = facts;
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

interface Contact {
  sentAt: Micros;
  receivedAt: Micros;
}

const NOT_OPENED = "client.not-opened";
const NO_CONTACTS = { called: [], consulted: [] } as const;

export class AnswerLog implements TraceListener {
  readonly triggers: readonly string[];
  /** In the order of the run's loads. */
  readonly loads: readonly ServedLoad[];
  /** Those of all loads, in the order of their answers. */
  readonly acknowledgements: Acknowledgement[] = [];
  readonly #clients = new Map<string, Client>();
  readonly #open = new Map<RecordId, OpenRequest>();
  readonly #down = new Set<string>();
  /** By a node that clients ask, and by its peer: the last time at which it sent data there, and received data from there. */
  readonly #contacts = new Map<string, Map<string, Contact>>();
  /** By the name of an operation: its step, which only the end of such an operation tells. */
  readonly #steps = new Map<string, Pick<Answer, "step" | "isWrite">>();

  constructor(loads: readonly LoadFacts[]) {
    this.loads = loads.map((facts) => new ServedLoad(facts));
    for (const load of this.loads.filter(({ facts }) => facts.nodes.length > 1)) {
      for (const node of load.facts.nodes) this.#contacts.set(node, new Map());
      for (const id of load.facts.clients)
        this.#clients.set(id, { load, probed: undefined, isLoading: true, servers: new Map() });
      for (const [id, probed] of load.facts.probers)
        this.#clients.set(id, { load, probed, isLoading: true, servers: new Map() });
    }
    const isNeeded = this.#clients.size > 0;
    const messages = ["sent:tcp.connect", "sent:tcp.data", "sent:udp.datagram", "delivered:tcp.data"];
    const states = ["state:workload", "state:role", "state:process"];
    const ofClients = ["invoke", "complete", `point:${NOT_OPENED}`, "delivered:udp.datagram"];
    this.triggers = isNeeded ? [...messages, ...states, ...ofClients] : [];
  }

  on(record: TraceRecord): void {
    if (isProcessRecord(record)) this.#down[record.value === "down" ? "add" : "delete"](record.node);
    const client = this.#clients.get(record.node);
    if (client !== undefined) this.#onClientRecord(client, record);
    else this.#onServerRecord(record);
  }

  /** True if this node is one of several that the clients of a workload ask. */
  follows(node: string): boolean {
    return this.#contacts.has(node);
  }

  /** @returns `undefined` if clients ask none of these nodes by name. */
  findAcknowledgements(nodes: readonly string[]): readonly Acknowledgement[] | undefined {
    return nodes.some((node) => this.follows(node)) ? this.acknowledgements : undefined;
  }

  /** True if the nodes of a workload have talked to each other. */
  hasPeerTraffic({ facts: { nodes } }: ServedLoad): boolean {
    return nodes.some((node) => nodes.some((peer) => this.#contacts.get(node)?.has(peer)));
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

  #onServerRecord(record: TraceRecord): void {
    if (record.kind === "sent" && record.type !== "tcp.connect") {
      const contact = this.#findContact(record.node, record.to);
      if (contact !== undefined) contact.sentAt = record.time;
    } else if (record.kind === "delivered") {
      const contact = this.#findContact(record.node, record.from);
      if (contact !== undefined) contact.receivedAt = record.time;
    } else if (record.kind === "state" && record.key === "role" && isLeadingRole(record.value))
      for (const load of this.loads) load.hasRoles ||= load.facts.nodes.includes(record.node);
  }

  #findContact(node: string, peer: string): Contact | undefined {
    if (node === peer || !this.#contacts.has(peer)) return undefined;
    return this.#contacts.get(node)?.getOrInsertComputed(peer, () => ({ sentAt: -1, receivedAt: -1 }));
  }

  #listContacts(server: string, since: Micros): Pick<Answer, "called" | "consulted"> {
    const called = [...(this.#contacts.get(server) ?? [])].filter(([, { sentAt }]) => sentAt >= since);
    return {
      called: called.map(([peer]) => peer),
      consulted: called.flatMap(([peer, { receivedAt }]) => (receivedAt >= since ? peer : [])),
    };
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
    const server = heardAt >= invoke.time && facts.nodes.includes(from) ? from : asked;
    const isAcknowledged = isWrite && outcome === "ok" && grade === "served";
    const answer: Answer = {
      step,
      isWrite,
      isProbe: client.probed !== undefined,
      asked,
      server,
      begunAt: invoke.time,
      time,
      record,
      isServed: grade === "served",
      isAcknowledged,
      text: error,
      ...(isAcknowledged ? this.#listContacts(server, invoke.time) : NO_CONTACTS),
    };
    if (isAcknowledged && server !== "") this.acknowledgements.push({ node: server, beganAt: invoke.time, time });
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
    ...NO_CONTACTS,
  };
}

export const answerLog = defineView(({ run }) => new AnswerLog(run.stack?.loads ?? []));

/** A log that gets each record at once, for whoever steers a run. A view gets its records in batches. The run must have {@link answerLog}. */
export function followAnswers({ cluster, readView }: Steering): AnswerLog {
  const log = new AnswerLog(readView(answerLog).loads.map(({ facts }) => facts));
  cluster.trace.listen(log);
  return log;
}
