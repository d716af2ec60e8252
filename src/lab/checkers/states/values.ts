// Rules about the values that one state takes in a whole run. Unlike the state itself, a value is not forgotten when its process ends.
import { NO_VALUE } from "../../../data/state-data.ts";
import type { StateRecord, TraceRecord } from "../../../trace/record.ts";
import { formatSeconds } from "../../../text/units.ts";
import { shorten } from "../../../text/words.ts";
import type { CheckerContext, CheckerFold } from "../checker.ts";
import type { StateRule } from "./state-rule.ts";
import type { Assumption } from "../assumption.ts";

export const VALUE_MAX = 80;

export const KEEPS_DISK: Assumption = {
  text: "A node keeps its disk. With a new one, it has nothing to remember.",
  brokenBy: ["wipe"],
  isExpected: true,
};

export abstract class ValueRule implements CheckerFold {
  protected readonly context: CheckerContext;
  readonly #state: string;
  readonly #nodes: readonly string[] | undefined;
  #hasValues = false;

  constructor(context: CheckerContext, { wanted, who }: StateRule) {
    this.context = context;
    this.#state = Object.keys(wanted).join();
    this.#nodes = who?.nodes;
  }

  protected abstract judge(record: StateRecord): void;

  on(record: TraceRecord): void {
    if (record.kind !== "state" || this.#nodes?.includes(record.node) === false) return;
    if (record.key !== this.#state && !record.key.startsWith(`${this.#state}>`)) return;
    this.#hasValues = true;
    this.context.judged();
    this.judge(record);
  }

  end(): void {
    if (!this.#hasValues) this.context.notApplicable(`no node recorded "${this.#state}"`);
  }
}

/** Judges each node for itself, and each state of a family (`commit>shard-1`) for itself. */
export class NeverDecreases extends ValueRule {
  static readonly assumptions = [KEEPS_DISK];
  /** By node and key. */
  readonly #latest = new Map<string, Map<string, { readonly record: StateRecord; readonly number: bigint | number }>>();
  /** The latest end of each node's process. */
  readonly #ends = new Map<string, StateRecord>();

  override on(record: TraceRecord): void {
    if (record.kind === "state" && record.key === "process" && record.value === "down")
      this.#ends.set(record.node, record);
    super.on(record);
  }

  protected judge(record: StateRecord): void {
    const { node, key, value, time } = record;
    if (value === NO_VALUE) return;
    const number = parseNumber(value);
    if (number === undefined)
      return this.context.inconclusive(
        `${node} recorded ${key}="${shorten(value, VALUE_MAX)}" at ${formatSeconds(time)}, which is not a number. Name a variable that holds a number, or make the capture group of its pattern match only the digits`,
      );
    const own = this.#latest.get(node) ?? new Map<string, { record: StateRecord; number: bigint | number }>();
    const before = own.get(key);
    this.#latest.set(node, own.set(key, { record, number }));
    if (before === undefined || number >= before.number) return;
    const end = this.#ends.get(node);
    const hasEnded = end !== undefined && end.id > before.record.id;
    const between = hasEnded ? `, before its process ended at ${formatSeconds(end.time)}` : "";
    this.context.violated(
      {
        record: record.id,
        time,
        nodes: [node],
        message: `${node} has ${key}=${value} at ${formatSeconds(time)}, but had ${key}=${before.record.value} at ${formatSeconds(before.record.time)}${between}`,
        expected: `${key} of at least ${before.record.value}`,
        observed: value,
        related: [before.record.id, ...(hasEnded ? [end.id] : [])],
      },
      { assumption: KEEPS_DISK, from: before.record.time },
    );
  }
}

/** Whole numbers are exact at any size, since ids such as ZooKeeper's `0x100000002` use 64 bits. */
function parseNumber(text: string): bigint | number | undefined {
  if (/^(-?\d+|0x[\da-f]+)$/i.test(text)) return BigInt(text);
  return /^-?\d*\.\d+$/.test(text) ? Number(text) : undefined;
}

/** Judges each state of a family (`entry>7`) for itself. A node that changes its own value disagrees too. */
export class NodesAgree extends ValueRule {
  readonly #first = new Map<string, StateRecord>();

  protected judge(record: StateRecord): void {
    const { node, key, time } = record;
    const first = this.#first.get(key);
    if (first === undefined) this.#first.set(key, record);
    if (first === undefined || first.value === record.value) return;
    const value = shorten(record.value, VALUE_MAX);
    const firstValue = shorten(first.value, VALUE_MAX);
    this.context.violated({
      record: record.id,
      time,
      nodes: [...new Set([first.node, node])],
      message: `${node} has ${key}=${value} at ${formatSeconds(time)}, but ${first.node === node ? "it" : first.node} had ${key}=${firstValue} at ${formatSeconds(first.time)}`,
      expected: `${key}=${firstValue}`,
      observed: value,
      related: [first.id],
      ...(!key.includes(">") && {
        headline: `The state ${key} had two values`,
        hint: `nodes-agree allows a state only one value in the whole run. If ${key} may change, and only has to be equal on all nodes in the end, use nodes-converge.`,
      }),
    });
  }
}
