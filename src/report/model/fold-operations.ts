import type { CompleteRecord, InvokeRecord, Micros, RecordId } from "../../trace/record.ts";
import type { EffectOrder, Verdict } from "../../results/verdict.ts";
import { TextList } from "../packed/columns.ts";
import type { ClientLane, EffectLine, Operations } from "./model.ts";
import { operationWords } from "../words.ts";

const OUTCOMES = ["ok", "fail", "info"] as const;
const NEVER_RETURNED = 3;

interface Operation {
  readonly call: Micros;
  readonly node: string;
  readonly name: string;
  readonly words: number;
  readonly record: RecordId;
  end: Micros;
  outcome: number;
  status: number;
  cause: RecordId;
}

export class OperationFold {
  readonly #operations = new Map<RecordId, Operation>();
  readonly words = new TextList();

  invoke(record: InvokeRecord): void {
    const words = this.words.placeOf(operationWords(record.name, record.key, record.value));
    const { time, node, name, id } = record;
    this.#operations.set(id, {
      call: time,
      node,
      name,
      words,
      record: id,
      end: -1,
      outcome: NEVER_RETURNED,
      status: 0,
      cause: -1,
    });
  }

  /** @param cause The message that brought it, by record; −1 for none. */
  complete(record: CompleteRecord, cause: RecordId): void {
    const operation = this.#operations.get(record.invoke);
    if (operation === undefined) return;
    operation.end = record.time;
    operation.outcome = OUTCOMES.indexOf(record.outcome);
    operation.status = record.outcome === "info" ? readStatus(record.value) : 0;
    operation.cause = cause;
  }

  /** Operations called at one node, ordered by call. */
  of(node: string, endTime: Micros): Operations {
    const mine = [...this.#operations.values()].filter((operation) => operation.node === node);
    return {
      call: mine.map((operation) => operation.call),
      end: mine.map((operation) => (operation.end < 0 ? endTime : operation.end)),
      outcome: mine.map((operation) => operation.outcome),
      status: mine.map((operation) => operation.status),
      words: mine.map((operation) => operation.words),
      record: mine.map((operation) => operation.record),
      cause: mine.map((operation) => operation.cause),
    };
  }

  callers(): ReadonlySet<string> {
    return new Set([...this.#operations.values()].map((operation) => operation.node));
  }

  /** Return times of acknowledged writes, in order; of all acknowledged operations when nothing writes. */
  acknowledged(): Micros[] {
    const ok = [...this.#operations.values()].filter((operation) => operation.outcome === 0);
    const writes = ok.filter((operation) => operation.name !== "read");
    return (writes.length > 0 ? writes : ok).map((operation) => operation.end).sort((a, b) => a - b);
  }
}

/** The workload `http` records the status of an answer, and a client of the user's own has it as its error. */
function readStatus(value: CompleteRecord["value"]): number {
  const { status, error } = (value ?? {}) as { readonly status?: unknown; readonly error?: unknown };
  if (typeof status === "number") return status;
  return typeof error === "string" ? Number(/^status (\d{3})$/.exec(error)?.[1] ?? 0) : 0;
}

const OK = 0;

interface Call {
  readonly from: Micros;
  /** Its answer; Infinity when there was none that says when it was done. */
  readonly until: Micros;
  readonly shownTo: Micros;
}

/** Places the calls of each order in time. */
export function foldEffects(verdicts: readonly Verdict[], clients: readonly ClientLane[]): EffectLine[] {
  const orders = verdicts.flatMap((verdict) => verdict.orders ?? []);
  if (orders.length === 0) return [];
  const calls = new Map<number, Call>();
  for (const { operations } of clients) {
    const { call, end, outcome, record } = operations;
    for (let place = 0; place < call.length; place++) {
      const shownTo = end[place] as number;
      const until = outcome[place] === OK ? shownTo : Infinity;
      calls.set(record[place] as number, { from: call[place] as number, until, shownTo });
    }
  }
  return orders.map((order) => lineOf(order, calls));
}

/**
 * Each call stands in the middle of the time that the order leaves it: no earlier than the calls before it began, no later than those
 * after it were answered. One without an answer stands inside its bar where it can.
 */
function lineOf({ key, calls, misfit }: EffectOrder, known: ReadonlyMap<number, Call>): EffectLine {
  const told = calls.filter((record) => known.has(record));
  const callOf = (place: number): Call => known.get(told[place] as number) as Call;
  const latest = new Float64Array(told.length);
  for (let place = told.length - 1, least = Infinity; place >= 0; place--)
    latest[place] = least = Math.min(least, callOf(place).until);
  const at: Micros[] = [];
  let earliest = 0;
  let before = 0;
  for (let place = 0; place < told.length; place++) {
    const { from, shownTo } = callOf(place);
    earliest = Math.max(earliest, from);
    const until = Math.min(latest[place] as number, Math.max(earliest, shownTo));
    before = Math.max(before, Math.floor((earliest + until) / 2));
    at.push(before);
  }
  return { key, record: told, at, misfit };
}
