// The changes in a stalled service's connections: a call without an answer, a connection with one end, a lost subscription, and a
// client that no longer connects.
import { nameConnection, type CallEnds } from "../../trace/calls/call.ts";
import { replayTrace } from "../../trace/listeners.ts";
import type { DeliveredRecord, RecordId, SentRecord, TraceRecord } from "../../trace/record.ts";
import { formatSeconds } from "../../text/units.ts";
import { plural } from "../../text/words.ts";
import { formatLength } from "../diagnosis.ts";
import { formatPlace, livesOn, placeAt, type Change, type Stall } from "./stall-facts.ts";
import { isSlow, type WorkSeries } from "./work-series.ts";

interface Connection extends CallEnds {
  readonly opened: SentRecord;
  isAccepted?: true;
  /** The first end or reset that its client sent or received. */
  closed?: TraceRecord;
  /** The first one that its server sent. */
  dropped?: TraceRecord;
}

export class ConnectionChanges {
  readonly #stall: Stall;
  readonly #all: Connection[] = [];
  /** A restarted process uses its ports again. */
  readonly #byName = new Map<string, Connection[]>();

  constructor(stall: Stall) {
    this.#stall = stall;
    const triggers = [
      "sent:tcp.connect",
      "delivered:tcp.accept",
      "sent:tcp.end",
      "sent:tcp.reset",
      "delivered:tcp.end",
      "delivered:tcp.reset",
    ];
    const on = (record: TraceRecord): void => {
      if ((record.kind === "sent" || record.kind === "delivered") && record.time <= stall.until) this.#on(record);
    };
    replayTrace(stall.activity.trace, [{ triggers, on }]);
  }

  /** The oldest call of a running process that is overdue. One that waits for an event counts only if no event can reach it. */
  findUnanswered(): Change | undefined {
    const { work: all, nodes, until, activity } = this.#stall;
    const changes = all.flatMap((work) =>
      work.attempts.flatMap((attempt): Change[] => {
        const { step, node, time, end } = attempt;
        if (step?.node !== node || end < until || !nodes.includes(node) || !livesOn(attempt, this.#stall)) return [];
        const { call } = step;
        const connection = this.#find(call, step.record);
        const loss = this.#findLoss(connection);
        if (connection?.closed || call.waited || !isSlow({ ...attempt, end: until }, work)) return [];
        if (loss === undefined && (call.request.mayWait === true || time < this.#stall.since - work.latency)) return [];
        const where = loss ? `, on a connection that ${call.to} lost at ${formatSeconds(loss.time)}` : "";
        const operation =
          call.request.mayWait === true ? activity.quote(call.request.summary ?? work.label) : work.label;
        const text = `${node} sends ${operation} to ${call.to}${formatPlace(step)}, and still waits for the answer ${formatLength(until - time)} later${where}.`;
        return [
          {
            ...placeAt(step),
            text,
            label: `${work.label}, no answer`,
            obstacle: "endless-wait",
          },
        ];
      }),
    );
    return changes.sort((a, b) => a.record - b.record)[0];
  }

  /** A call whose answer has begun, and whose rest cannot come. Long polls and watches send their headers at once. */
  findUnfinished(): Change | undefined {
    const { work: all, nodes, until } = this.#stall;
    for (const work of all)
      for (const attempt of work.attempts) {
        const { step, node, time } = attempt;
        if (step?.call.request.hasOpenAnswer !== true || step.node !== node || !nodes.includes(node)) continue;
        const connection = this.#find(step.call, step.record);
        const loss = this.#findLoss(connection);
        if (loss === undefined || connection?.closed || !livesOn(attempt, this.#stall)) continue;
        const { to } = step.call;
        return {
          ...placeAt(step),
          text: `${node} sends ${work.label} to ${to}${formatPlace(step)}, and still waits for the rest of the answer ${formatLength(until - time)} later, on a connection that ${to} lost at ${formatSeconds(loss.time)}.`,
          label: `${work.label}, no end`,
          obstacle: "endless-wait",
        };
      }
    return undefined;
  }

  /** What became of the connection on which messages used to arrive. */
  findLostStream(): Change | undefined {
    const { stopped, activity, until } = this.#stall;
    for (const { node, peer, record, time } of stopped.flatMap(
      (work) => (work.type === "message" && work.attempts.at(-1)) || [],
    )) {
      const { message } = activity.trace.record(record) as DeliveredRecord;
      const connection = this.#find({ from: node, port: Number(message["dport"]), to: peer }, record);
      if (connection === undefined || !livesOn({ node, time }, this.#stall)) continue;
      const calls = activity.log.calls.filter(
        ({ call }) => call.from === node && call.to === peer && call.sent.time <= until,
      );
      const first = activity.log.deliveries.find(
        (one) => one.to === node && one.from === peer && one.record > connection.opened.id,
      );
      const own = calls.filter(
        ({ call, record: sent }) => this.#find(call, sent) === connection && sent < (first?.record ?? 0),
      );
      // A heartbeat may come between the subscription and its first message.
      const request =
        own.find(({ call }) => first?.name !== undefined && call.request.operation.includes(first.name)) ?? own.at(-1);
      const name = request && `${activity.quote(request.call.request.kind)}${formatPlace(request)}`;
      const subject = `the connection on which ${node} ${name === undefined ? "got its messages" : `sent ${name}`}`;
      const common = { node, ...(request && { stack: request.stack }) };
      const { closed } = connection;
      const loss = this.#findLoss(connection);
      if (closed === undefined && loss !== undefined) {
        const text = `${peer} loses ${subject}. No reset reaches ${node}, which still listens on that connection ${formatLength(until - loss.time)} later.`;
        return {
          ...common,
          record: loss.id,
          time: loss.time,
          text,
          label: "listens on a dead connection",
          obstacle: "endless-wait",
        };
      }
      if (closed === undefined || request === undefined) continue;
      const again = this.#listBetween(node, peer).find(({ opened, isAccepted }) => isAccepted && opened.id > closed.id);
      const isRepeated = calls.some(
        (one) => one.record > closed.id && one.call.request.kind === request.call.request.kind,
      );
      if (again === undefined || isRepeated) continue;
      const text = `${node} connects to ${peer} again, but does not repeat ${name}. The connection that got the messages closed at ${formatSeconds(closed.time)}.`;
      return {
        ...common,
        record: again.opened.id,
        time: again.opened.time,
        text,
        label: "does not subscribe again",
        obstacle: "lost-subscription",
      };
    }
    return undefined;
  }

  /** A client that tried several times to replace a connection, and then no more. */
  findGivenUp(): Change | undefined {
    const { stopped, activity, since } = this.#stall;
    for (const { node, peer, time } of stopped.flatMap(({ attempts }) => attempts.at(-1) ?? [])) {
      const own = this.#listBetween(node, peer);
      const failed = own.slice(own.findLastIndex(({ isAccepted }) => isAccepted) + 1);
      const last = failed.at(-1)?.opened;
      const back = last && activity.lifetimesOf(peer).find(({ from }) => from > last.time);
      if (last === undefined || back === undefined || back.from > this.#stall.until || last.time < since) continue;
      if (!livesOn({ node, time }, this.#stall) || failed[0]?.opened.time === last.time) continue;
      const text = `${node} tries to connect to ${peer} for the last time, after ${plural(failed.length - 1, "failed attempt")}. ${peer} is back at ${formatSeconds(back.from)}, but ${node} does not connect again.`;
      return { record: last.id, time: last.time, node, text, label: "last attempt to connect" };
    }
    return undefined;
  }

  /** A sentence on the first reconnect after a record; empty unless the connection of the work's last call has closed. */
  describeFate({ attempts }: WorkSeries, after: RecordId): string {
    const { step } = attempts.at(-1) ?? {};
    const { closed, from = "", to = "" } = (step && this.#find(step.call, step.record)) ?? {};
    const later =
      closed && this.#listBetween(from, to).filter(({ opened, isAccepted }) => isAccepted && opened.id > closed.id);
    const again = later?.find(({ opened }) => opened.id > after)?.opened;
    if (closed === undefined || closed.time < this.#stall.since || step?.call.decoder.isForServices === true) return "";
    return again === undefined ? "" : ` It does connect to ${to} again, at ${formatSeconds(again.time)}.`;
  }

  #on(record: SentRecord | DeliveredRecord): void {
    const { node, type, message } = record;
    const isSent = record.kind === "sent";
    const peer = isSent ? record.to : record.from;
    const ends = { from: node, port: Number(message[isSent ? "sport" : "dport"]), to: peer };
    if (isSent && type === "tcp.connect") {
      const connection = { ...ends, opened: record };
      this.#all.push(connection);
      this.#byName.getOrInsertComputed(nameConnection(ends), () => []).push(connection);
      return;
    }
    const own = this.#find(ends, record.id);
    const served = isSent ? this.#find({ from: peer, port: Number(message["dport"]), to: node }, record.id) : undefined;
    if (own !== undefined && type === "tcp.accept") own.isAccepted = true;
    else if (own !== undefined) own.closed ??= record;
    else if (served !== undefined) served.dropped ??= record;
  }

  #find(ends: CallEnds, at: RecordId): Connection | undefined {
    return this.#byName.get(nameConnection(ends))?.findLast(({ opened }) => opened.id <= at);
  }

  #listBetween(node: string, peer: string): Connection[] {
    return this.#all.filter(({ from, to }) => from === node && to === peer);
  }

  /** The record from which the server no longer had a connection. */
  #findLoss(connection: Connection | undefined): TraceRecord | undefined {
    if (connection === undefined) return undefined;
    const end = this.#stall.activity.findLifetime(connection.to, connection.opened.time)?.end;
    return connection.dropped ?? (end !== undefined && end.time <= this.#stall.until ? end : undefined);
  }
}
