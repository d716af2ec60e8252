import { type ClientHistory, type ClientOperation } from "../../../history/client-operation.ts";
import { checkLog } from "../../../history/models/log.ts";
import type { Random } from "../../../ports/random.ts";
import { durableReadsField } from "../fields.ts";
import {
  chance,
  type Caller,
  type Generator,
  type GeneratorOptions,
  type Kind,
  type Part,
  pick,
  type Request,
  type Turn,
} from "../kind.ts";
import { refuseResult, toScalar } from "../results.ts";
import { defineHistoryRule, demandsDurableReads } from "../rules/history-rule.ts";

const PERCENT = { send: 50, rewind: 5, commit: 50, committed: 5 };
/** Above so many records, a consumer starts again more rarely, so that the history does not grow with the square of its length. */
const LARGE = 500;

type LogRecord = readonly [offset: number, value: number | string];

const logKeepsRecords = defineHistoryRule("log-keeps-records", {
  title: "The log keeps its records in order",
  headline: "The log lost, repeated, reordered or skipped a record",
  rule: "Each acknowledged record stays at its offset, which has no other record.",
  details: ["Polls return records in the order of their offsets, and skip none."],
  models: ["log"],
  needsFinalReads: true,
  check: (judged) => checkLog(judged.history, { keepsWhatWasRead: demandsDurableReads(judged) }),
});

export const log: Kind = {
  name: "log",
  keepsVariables: true,
  functions: [
    { name: "send", parameters: ["topic", "value"] },
    { name: "poll", parameters: ["topic", "offset"] },
    { name: "commit", parameters: ["topic", "offset"], isOptional: true },
    { name: "committed", parameters: ["topic"], isOptional: true },
  ],
  keys: 2,
  fields: { durableReads: durableReadsField },
  rule: logKeepsRecords,
  toReplicaReads,
  createGenerator: (options) => new LogGenerator(options),
};

class LogGenerator implements Generator {
  readonly setupArguments: readonly unknown[];
  /** The topics. */
  readonly parts: readonly string[];
  readonly #canCommit: boolean;
  /** For each client, the offset of each topic from which it polls next. */
  readonly #positions = new Map<number, Map<string, number>>();
  readonly #acknowledged: number[] = [];
  /** The records of the last complete read of each topic. */
  readonly #lastReads = new Map<string, readonly LogRecord[]>();
  #lastValue = 0;

  constructor({ keys, countParameters }: GeneratorOptions) {
    this.parts = Array.from({ length: keys }, (_, i) => `${i + 1}`);
    this.setupArguments = [[...this.parts]];
    this.#canCommit = countParameters("commit") !== undefined && countParameters("committed") !== undefined;
  }

  next({ client, random, last }: Turn): Request {
    // After an error the client may be at another node, which need not have reached its position yet.
    const positions =
      (last?.error === undefined ? this.#positions.get(client) : undefined) ?? new Map<string, number>();
    this.#positions.set(client, positions);
    const polled = last?.request.call === "poll" ? last.request.key : undefined;
    const position = polled === undefined ? undefined : positions.get(polled);
    if (this.#canCommit && polled !== undefined && position !== undefined && chance(random, PERCENT.commit))
      return { call: "commit", arguments: [polled, position - 1], key: polled, value: position - 1 };
    const topic = pick(random, this.parts);
    if (this.#canCommit && chance(random, PERCENT.committed)) return askCommitted(topic);
    if (chance(random, PERCENT.send)) return this.#send(topic);
    if (this.#rewinds(random)) positions.delete(topic);
    return poll(topic, positions.get(topic) ?? 0, (records) => {
      const [offset] = records.at(-1) ?? [];
      if (offset !== undefined) positions.set(topic, offset + 1);
    });
  }

  /** Polls a topic from its start, until a poll brings nothing new. A log with more than twice the records that were sent has no end. */
  async readAll(caller: Caller, part: Part): Promise<string | undefined> {
    const topic = part as string;
    const read: LogRecord[] = [];
    const keep = (records: readonly LogRecord[]): void => records.forEach((record) => read.push(record));
    let from = 0;
    while (read.length <= 2 * this.#lastValue) {
      if ((await caller.perform(poll(topic, from, keep))).outcome !== "ok") return undefined;
      const next = (read.at(-1)?.[0] ?? -1) + 1;
      if (next <= from) break;
      from = next;
    }
    this.#lastReads.set(topic, read);
    return JSON.stringify(read);
  }

  isWaiting(): boolean {
    const values = new Set([...this.#lastReads.values()].flat().map(([, value]) => value));
    return !this.#acknowledged.every((value) => values.has(value));
  }

  #rewinds(random: Random): boolean {
    return chance(random, PERCENT.rewind) && random.integer(0, this.#lastValue) <= LARGE;
  }

  #send(topic: string): Request {
    const value = ++this.#lastValue;
    return {
      call: "send",
      arguments: [topic, value],
      key: topic,
      value,
      parse: (returned) => {
        const offset = toOffset(returned) ?? refuseResult("send", returned, "the offset of the record, such as 17");
        this.#acknowledged.push(value);
        return { outcome: "ok", value: [offset, value] };
      },
    };
  }
}

/**
 * The history as that of one set for each topic: a send is an `add`, and the final polls at a node together are one `read`.
 * The rule of the log judges the order of the records.
 */
function toReplicaReads(history: ClientHistory): ClientHistory {
  const adds = history
    .filter(({ f }) => f === "send")
    .map((send) => ({ ...send, f: "add", value: send.outcome === "ok" ? (send.value as LogRecord)[1] : send.value }));
  const finalPolls = history.filter(({ f, isFinal }) => f === "poll" && isFinal === true);
  const reads = [...Map.groupBy(finalPolls, ({ node, key }) => JSON.stringify([node, key])).values()]
    .filter((polls) => polls.every(({ outcome }) => outcome === "ok"))
    .map((polls) => {
      const records = polls.flatMap(({ value }) => (value as { readonly records: readonly LogRecord[] }).records);
      return { ...(polls.at(-1) as ClientOperation), f: "read", value: records.map(([, value]) => value) };
    });
  return [...adds, ...reads];
}

function poll(topic: string, from: number, onRecords: (records: readonly LogRecord[]) => void): Request {
  return {
    call: "poll",
    arguments: [topic, from],
    key: topic,
    value: null,
    isRead: true,
    parse: (returned) => {
      const refuse = (): never =>
        refuseResult("poll", returned, "the records as pairs of offset and value, such as [[4, 17], [5, 20]], or []");
      const items: readonly unknown[] = Array.isArray(returned)
        ? returned
        : (returned ?? null) === null
          ? []
          : refuse();
      const records = items.map((item) => toRecord(item) ?? refuse());
      onRecords(records);
      return { outcome: "ok", value: { from, records } };
    },
  };
}

function askCommitted(topic: string): Request {
  return {
    call: "committed",
    arguments: [topic],
    key: topic,
    value: null,
    isRead: true,
    parse: (returned) => ({
      outcome: "ok",
      value:
        (returned ?? null) === null
          ? null
          : (toOffset(returned) ?? refuseResult("committed", returned, "an offset, or null")),
    }),
  };
}

/** Kafka's drivers have offsets as texts. */
function toOffset(value: unknown): number | undefined {
  const scalar = toScalar(value);
  return typeof scalar === "number" && Number.isSafeInteger(scalar) ? scalar : undefined;
}

/** Takes a pair, or an object with `offset` and `value`, as Kafka's drivers return it. */
function toRecord(item: unknown): LogRecord | undefined {
  const fields = (item ?? {}) as { readonly offset?: unknown; readonly value?: unknown };
  const pair: readonly unknown[] = Array.isArray(item) ? item : [fields.offset, fields.value];
  const offset = toOffset(pair[0]);
  const value = toScalar(pair[1]);
  return offset === undefined || value === undefined ? undefined : [offset, value];
}
