// How the latest process of each node has fared with its servers. It is a summary for the whole process, and knows no tasks.
import { isErrorAnswer, type Call, type CallPhase } from "../../trace/calls/call.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import { isProcessRecord, isStart } from "../../trace/process-ends.ts";
import type { DeliveredRecord, Micros, TraceRecord } from "../../trace/record.ts";
import { callsView } from "../../lab/checkers/views/calls-view.ts";
import { defineView, type Views } from "../../lab/checkers/views/views.ts";
import { TIMES } from "../times.ts";

/** A busy process always has some call under way. Nobody gives one up sooner than this. */
const WAIT_MIN: Micros = 100_000;

export interface Contact {
  /** The first attempt to connect. */
  readonly firstAt: Micros;
  /** True once the server has answered more than a handshake. */
  isReached: boolean;
  succeededAt: Micros;
  /** False for as long as the protocol is unknown. Any bytes from the server then count as an answer. */
  hasCalls: boolean;
  /** The first of its recent attempts to connect since which nothing has come from the server. */
  connectingSince: Micros | undefined;
}

export class Caller {
  readonly servers = new Map<string, Contact>();
  /** Its calls without an answer, apart from those that wait on purpose. */
  readonly waiting = new Set<Call>();
  succeededAt: Micros = -Infinity;
  /** The last error other than a conflict, or the last loss of a call or a connection. */
  failedAt: Micros = -Infinity;
  isDown = false;

  /** True if something has failed since that time, or still has no answer. */
  hasTrouble(since: Micros): boolean {
    return this.failedAt >= since || this.findLatestWait() > -Infinity;
  }

  /** True if an error of the process now follows a failure or a wait, and not a success. */
  hasGivenUp(now: Micros): boolean {
    if (this.failedAt === now) return true;
    if (this.succeededAt === now) return false;
    const lately = now - TIMES.patience;
    // A concurrent task may just have timed out. An old wait that successes have overtaken was abandoned long ago.
    return (
      this.failedAt >= Math.max(this.succeededAt, lately) ||
      this.findLatestWait(now - WAIT_MIN) > Math.min(this.succeededAt - 1, lately)
    );
  }

  /** The start of the latest call or attempt to connect before that time that has no answer; `-Infinity` for none. */
  findLatestWait(before: Micros = Infinity): Micros {
    const ofCalls = [...this.waiting].map(({ sent }) => sent.time);
    const ofConnections = [...this.servers.values()].flatMap(({ connectingSince }) => connectingSince ?? []);
    return [...ofCalls, ...ofConnections].reduce(
      (latest, time) => (time < before ? Math.max(latest, time) : latest),
      -Infinity,
    );
  }
}

export class Contacts implements TraceListener {
  readonly triggers = [
    "state:process",
    "sent:tcp.connect",
    "delivered:tcp.data",
    "delivered:tcp.end",
    "delivered:tcp.reset",
  ];
  readonly callers = new Map<string, Caller>();

  constructor(views: Views) {
    views.of(callsView).listen((call, phase) => this.#onCall(call, phase));
  }

  of(node: string): Caller {
    return this.callers.getOrInsertComputed(node, () => new Caller());
  }

  on(record: TraceRecord): void {
    const { node, time } = record;
    if (record.kind === "delivered") this.#onDelivered(record);
    else if (record.kind === "sent") {
      const contact = {
        firstAt: time,
        isReached: false,
        succeededAt: -Infinity,
        hasCalls: false,
        connectingSince: time,
      };
      const known = this.of(node).servers.getOrInsertComputed(record.to, () => contact);
      if ((known.connectingSince ?? -Infinity) < time - TIMES.patience) known.connectingSince = time;
    } else if (isProcessRecord(record) && isStart(record)) this.callers.delete(node);
    else if (isProcessRecord(record) && record.value === "down") this.of(node).isDown = true;
  }

  #onDelivered({ node, from, type, time }: DeliveredRecord): void {
    const caller = this.callers.get(node);
    const contact = caller?.servers.get(from);
    if (caller === undefined || contact === undefined) return;
    contact.connectingSince = undefined;
    // A server may close each connection after its answer.
    const isOrderly = type === "tcp.end" && time - contact.succeededAt < WAIT_MIN;
    if (type === "tcp.data") contact.isReached ||= !contact.hasCalls;
    else if (!isOrderly) caller.failedAt = time;
  }

  #onCall(call: Call, phase: CallPhase): void {
    if (phase !== "sent" && phase !== "returned" && phase !== "lost") return;
    const { request, answered, returned, lost } = call;
    const caller = this.of(call.from);
    const contact = caller.servers.get(call.to);
    if (contact === undefined) return;
    if (phase === "sent") {
      // What came before the first call was a greeting.
      contact.isReached &&= contact.hasCalls;
      contact.hasCalls = true;
      if (request.mayWait !== true) caller.waiting.add(call);
      return;
    }
    caller.waiting.delete(call);
    const { time } = returned ?? lost ?? call.sent;
    if (lost !== undefined || answered === undefined) caller.failedAt = time;
    else if (answered.isConflict === true) return;
    else if (isErrorAnswer(answered)) caller.failedAt = time;
    else if (request.isHandshake !== true && request.control !== "rollback") {
      caller.succeededAt = time;
      contact.succeededAt = time;
      contact.isReached = true;
    }
  }
}

export const contactsView = defineView((views) => new Contacts(views));
