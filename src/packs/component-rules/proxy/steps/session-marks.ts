import { declaresComponent } from "../../../../lab/checkers/facts.ts";
import { intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import { reportStep } from "../../../../lab/checkers/wrong-step.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type { Message } from "../../../../data/plain.ts";
import type { SentRecord, TraceRecord } from "../../../../trace/record.ts";
import { proxySetting } from "../../group/cluster.ts";
import type { ClusterContext } from "../../group/rule.ts";
import { CLAIMS, REPLICATION } from "../../group/views/views.ts";

const COOKIE = /__txid=([0-9a-f]{16})\.([0-9]+)/;
const FORWARDED = "x-litefs-forwarded";
const LOST = 409;

/** The transaction that a cookie names. */
interface Mark {
  readonly txid: number;
  readonly epoch: number;
}

/** The last request of a session at one proxy. */
interface Exchange {
  readonly id: number;
  readonly isRead: boolean;
  readonly mark: Mark | undefined;
  /** Where the proxy has passed it on to; `""` if it answers by itself. */
  hop: string;
  isAnswered: boolean;
}

/**
 * A session misses its own write only if it then reads that key at a replica that lags. This judges each decision of a proxy by the session's
 * cookie and the node's chain: what reaches the application, which cookie comes back, and when a loss is reported.
 */
export class SessionMarks implements TraceListener {
  readonly triggers = ["delivered:http.request", "sent:http.request", "sent:http.response", "state:process"];
  readonly #context: ClusterContext;
  readonly #claims;
  readonly #replication;
  /** By node and session. A proxy that passes some paths by is not judged. */
  readonly #exchanges = new Map<string, Map<string, Exchange>>();
  readonly #withMonotonicReads = new Set<string>();

  constructor(context: ClusterContext) {
    this.#context = context;
    this.#claims = context.views.of(CLAIMS);
    this.#replication = context.views.of(REPLICATION);
    for (const { id, config } of context.run.nodes.filter((node) => declaresComponent(node, "proxy"))) {
      const passthrough = proxySetting(config, "passthrough");
      if (Array.isArray(passthrough) && passthrough.length > 0) continue;
      this.#exchanges.set(id, new Map());
      if (proxySetting(config, "monotonicReads") === true) this.#withMonotonicReads.add(id);
    }
  }

  on(record: TraceRecord): void {
    const exchanges = this.#exchanges.get(record.node);
    if (exchanges === undefined) return;
    if (record.kind === "state" && record.value === "down") exchanges.clear();
    if (record.kind !== "delivered" && record.kind !== "sent") return;
    const { message } = record;
    const session = textOf(message["session"]);
    const id = intOf(message["id"]);
    const exchange = exchanges.get(session);
    if (record.kind === "delivered") {
      if (id > (exchange?.id ?? -1)) exchanges.set(session, newExchange(message));
    } else if (exchange?.id !== id || exchange.isAnswered) return;
    else if (message.type === "http.request") this.#onPassed(exchange, record);
    else if (message["hop"] !== "target") this.#onAnswer(exchange, record);
  }

  #onPassed(exchange: Exchange, record: SentRecord): void {
    exchange.hop = textOf(record.message["hop"]);
    const [first, second] = headersOf(record.message, FORWARDED);
    if (exchange.hop === "target") this.#requireMark(exchange, record, "passed a request to its application");
    else if (second !== undefined)
      reportStep(this.#context, record, {
        did: `forwarded a write to ${record.to}`,
        although: `${first ?? ""} had forwarded it already`,
        expected: "a refusal",
      });
  }

  #onAnswer(exchange: Exchange, record: SentRecord): void {
    exchange.isAnswered = true;
    const status = intOf(record.message["status"]);
    if (exchange.hop === "primary") return;
    if (status === LOST && exchange.mark !== undefined) this.#onLoss(exchange.mark, record);
    if (exchange.hop !== "target" || status >= 300) return;
    if (exchange.isRead) this.#requireMark(exchange, record, "answered a read");
    else this.#requireLeader(record);
    if (!exchange.isRead || this.#withMonotonicReads.has(record.node)) this.#requireCookie(record);
  }

  #requireMark({ mark }: Exchange, record: SentRecord, did: string): void {
    if (mark === undefined || this.#hasMark(record, mark) !== false) return;
    const although = `it lacked ${describe(mark)}, which the session had seen`;
    reportStep(this.#context, record, { did, although, expected: "a wait, or an error" });
  }

  #requireLeader(record: SentRecord): void {
    const { cluster } = this.#context;
    const member = cluster.number(record.node);
    const { leases, promotion } = cluster.of(member);
    if (this.#claims.isLeader(member) || leases === "off" || promotion === "immediate") return;
    reportStep(this.#context, record, { did: "confirmed a write", although: "it no longer led", expected: "an error" });
  }

  #requireCookie(record: SentRecord): void {
    const tip = this.#tipOf(record);
    const given = markOf(record.message, "set-cookie");
    const shown = { txid: this.#replication.txid(tip), epoch: this.#replication.epoch(tip) };
    if (tip <= 0 || (given?.txid === shown.txid && given.epoch === shown.epoch)) return;
    reportStep(this.#context, record, {
      did: given === undefined ? "answered without a cookie" : `gave a cookie for ${describe(given)}`,
      although: `its data were at ${describe(shown)}`,
      expected: "a cookie for the data that the session may have seen",
    });
  }

  /** A missing transaction may still arrive, until the node leads or a later epoch has begun. */
  #onLoss(mark: Mark, record: SentRecord): void {
    const member = this.#context.cluster.number(record.node);
    const hasMark = this.#hasMark(record, mark);
    const mayWrite = this.#claims.isLeader(member) || this.#claims.value(member, "writable") === "yes";
    const isFinal = mayWrite || this.#claims.leaderTermMax > mark.epoch || this.#context.cluster.isStatic;
    if (hasMark === undefined || (!hasMark && isFinal)) return;
    reportStep(this.#context, record, {
      did: `reported ${describe(mark)} as lost`,
      although: hasMark ? "it had that transaction" : "that epoch had no successor",
      expected: "an answer from the session's data, or a wait",
    });
  }

  /** @returns `undefined` if the node's chain is not known. */
  #hasMark(record: SentRecord, { txid, epoch }: Mark): boolean | undefined {
    let at = this.#tipOf(record);
    while (at > 0 && this.#replication.txid(at) > txid) at = this.#replication.parent(at);
    if (at < 0) return undefined;
    return this.#replication.txid(at) === txid && this.#replication.epoch(at) === epoch;
  }

  /** −1 while the chain in the node's memory is not the recorded one. */
  #tipOf({ node }: SentRecord): number {
    const member = this.#context.cluster.number(node);
    const isOpen = this.#claims.value(member, "coordinator") !== "";
    return isOpen ? this.#replication.tip(member) : -1;
  }
}

function newExchange(request: Message): Exchange {
  const isRead = request["method"] === "GET" || request["method"] === "HEAD";
  return { id: intOf(request["id"]), isRead, mark: markOf(request, "cookie"), hop: "", isAnswered: false };
}

function headersOf(message: Message, name: string): string[] {
  const headers = (message["headers"] ?? []) as readonly (readonly [name: string, value: string])[];
  return headers.filter(([one]) => one === name).map(([, value]) => value);
}

function markOf(message: Message, header: string): Mark | undefined {
  const [, txid, epoch] = COOKIE.exec(headersOf(message, header).join("; ")) ?? [];
  return txid === undefined ? undefined : { txid: Number.parseInt(txid, 16), epoch: Number(epoch) };
}

function describe({ txid, epoch }: Mark): string {
  return `transaction ${txid} of epoch ${epoch}`;
}
