// A number in an answer as a counter. It must have every acknowledged addition, and no addition more often than it was sent.
import { listEarlyReads, listLastAnswers, type AuditedStep, type Exchange, type Write } from "./audit.ts";
import type { Evidence } from "./registers.ts";

/** What each request of a step adds. */
interface Addend {
  readonly step: number;
  readonly sign: 1 | -1;
  /** The path of the amount in its body. Without it, the amount is 1. */
  readonly amount?: string;
}

export interface CounterModel {
  /** The step that reads. */
  readonly step: number;
  /** The path of the number. With `{key}` in it, one answer has the counters of all keys. */
  readonly path: string;
  readonly isPerKey: boolean;
  /** The value before any addition. */
  readonly base: number;
  readonly addends: readonly Addend[];
}

/** One counter in one answer, with the values that the writes allow. */
export interface Count {
  readonly read: Exchange;
  readonly path: string;
  readonly value: number;
  readonly least: number;
  readonly most: number;
  /** With each acknowledged addition once, and no other. */
  readonly expected: number;
  /** The acknowledged additions that it must have. */
  readonly additions: readonly Write[];
}

const KEY = "{key}";
/** Sums of fractions depend on their order. */
const ROUNDING = 1e-6;

export class Counters {
  readonly #model: CounterModel;
  readonly #steps: readonly AuditedStep[];
  readonly #byKey: ReadonlyMap<string, readonly Write[]>;

  constructor(model: CounterModel, { audit, writes }: Evidence) {
    const own = writes.filter(({ step }) => model.addends.some((addend) => addend.step === step));
    this.#model = model;
    this.#steps = audit.steps;
    this.#byKey = Map.groupBy(own, ({ key }) => (model.isPerKey ? key : ""));
  }

  list(read: Exchange): Count[] {
    const { path, isPerKey } = this.#model;
    const keys = path.includes(KEY) ? [...this.#byKey.keys()] : [isPerKey ? read.key : ""];
    return keys.map((key) => this.#count(read, key));
  }

  #count(read: Exchange, key: string): Count {
    const { base, addends } = this.#model;
    const path = this.#model.path.replace(KEY, key);
    const additions: Write[] = [];
    let least = base;
    let most = base;
    let expected = base;
    for (const write of this.#byKey.get(key) ?? []) {
      if (write.begunAt > read.time) continue;
      const { sign, amount } = addends.find(({ step }) => step === write.step) as Addend;
      const change = sign * (amount === undefined ? 1 : (write.amounts[amount] ?? 0));
      const timesMin = write.isAcknowledged && write.time < read.begunAt ? 1 : 0;
      const timesMax = this.#steps[write.step]?.hasId === true ? 1 : write.attempts;
      least += Math.min(timesMin * change, timesMax * change);
      most += Math.max(timesMin * change, timesMax * change);
      expected += timesMin * change;
      if (timesMin > 0) additions.push(write);
    }
    return { read, path, value: readNumber(read.leaves[path]) ?? 0, least, most, expected, additions };
  }
}

export function isTooLow({ value, least }: Count): boolean {
  return value < least - ROUNDING;
}

export function isTooHigh({ value, most }: Count): boolean {
  return value > most + ROUNDING;
}

export function isWrong(count: Count): boolean {
  return isTooLow(count) || isTooHigh(count);
}

/** The wrong counts of counters that no member has right. A member need not hold all data. */
export function listMiscounts(model: CounterModel, run: Evidence, phase?: "final" | "later"): Count[] {
  const counters = new Counters(model, run);
  return listLastAnswers(run.audit, model.step, phase).flatMap((answers) => {
    const all = answers.flatMap((read) => counters.list(read));
    const byPath = [...Map.groupBy(all, ({ path }) => path).values()];
    return byPath.flatMap((counts) => (counts.every(isWrong) ? counts.slice(0, 1) : []));
  });
}

export function listStaleCounts(model: CounterModel, run: Evidence): Count[] {
  const counters = new Counters(model, run);
  return listEarlyReads(run.audit, model.step)
    .flatMap((read) => counters.list(read))
    .filter(isWrong);
}

/**
 * The numbers in the answers of a step that are the sums of one or two kinds of acknowledged writes.
 *
 * @param setters  The steps whose values some read shows. A number that counts their requests is a version, which promises nothing.
 */
export function fitCounters(step: number, runs: readonly Evidence[], setters: readonly number[]): CounterModel[] {
  const { scope } = (runs[0] as Evidence).audit.steps[step] as AuditedStep;
  if (scope === "round") return [];
  const single = listAddends(runs, setters);
  const pairs = single.flatMap((a) => single.flatMap((b) => (a.step < b.step ? [[a, b]] : [])));
  const sums = [...single.map((addend) => [addend]), ...pairs];
  const finals = runs.map((run) => ({ run, answers: listLastAnswers(run.audit, step) }));
  return listNumberPaths(step, runs).flatMap((path) => {
    const isPerKey = scope === "key" || path.includes(KEY);
    for (const mayBeWrong of [false, true])
      for (const addends of sums) {
        const base = findBase({ step, path, isPerKey, base: 0, addends }, finals, mayBeWrong);
        if (base !== undefined) return { step, path, isPerKey, base, addends };
      }
    return [];
  });
}

/**
 * @param mayBeWrong  A counter that some controls have wrong is still a counter, if the others are exact at several different sums.
 * @returns the start value with which every counter is in its range, and some that differ are exact. A failed addition may have counted.
 */
function findBase(
  model: CounterModel,
  finals: readonly { readonly run: Evidence; readonly answers: readonly (readonly Exchange[])[] }[],
  mayBeWrong: boolean,
): number | undefined {
  const counts = finals.flatMap(({ run, answers }) => {
    const counters = new Counters(model, run);
    // A member without the number may not hold this key.
    const pickFirst = (own: readonly Count[]): Count | undefined =>
      own.find(({ read, path }) => readNumber(read.leaves[path]) !== undefined) ?? own[0];
    // Members that fail to share their additions have the sum only together.
    const pickBest = (own: readonly Count[]): Count | undefined => {
      const together = { ...(own[0] as Count), value: own.reduce((sum, { value }) => sum + value, 0) };
      return [...own, together].find((count) => !isWrong(count)) ?? pickFirst(own);
    };
    const pick = mayBeWrong ? pickBest : pickFirst;
    return answers.flatMap((reads) => {
      const all = reads.flatMap((read) => counters.list(read));
      return [...Map.groupBy(all, ({ path }) => path).values()].flatMap((own) => pick(own) ?? []);
    });
  });
  const fits = (base: number): boolean => {
    const shifted = counts.map((count) => ({ ...count, value: count.value - base }));
    const exact = shifted.filter(({ value, expected }) => Math.abs(value - expected) < ROUNDING);
    // A start at 0 is one known value by itself.
    const known = new Set([...exact.map(({ expected }) => expected), ...(base === 0 ? [0] : [])]);
    // After one write, a register looks like a counter.
    const sums = new Set(exact.flatMap(({ additions, expected }) => (additions.length > 1 ? expected : [])));
    const isPlausible = mayBeWrong ? sums.size > 1 : known.size > 1 && !shifted.some(isWrong);
    return isPlausible && 2 * exact.length >= counts.length;
  };
  return [0, ...counts.slice(0, 1).map(({ value, expected }) => value - expected)].find(fits);
}

function listAddends(runs: readonly Evidence[], setters: readonly number[]): Addend[] {
  const writes = runs.flatMap((run) => run.writes);
  return [...Map.groupBy(writes, ({ step }) => step)].flatMap(([step, own]) => {
    if (runs[0]?.audit.steps[step]?.isLogin === true) return [];
    const paths = [...new Set(own.flatMap(({ amounts }) => Object.keys(amounts)))];
    const amounts = [...paths.map((amount) => ({ amount })), ...(setters.includes(step) ? [] : [{}])];
    return amounts.flatMap((amount) => ([1, -1] as const).map((sign) => ({ step, sign, ...amount })));
  });
}

function listNumberPaths(step: number, runs: readonly Evidence[]): string[] {
  const paths = runs.flatMap(({ audit, writes }) => {
    const keys = new Set(writes.map(({ key }) => key));
    const leaves = listLastAnswers(audit, step).flatMap((reads) =>
      reads.flatMap((read) => Object.entries(read.leaves)),
    );
    return leaves.flatMap(([path, value]) =>
      readNumber(value) === undefined ? [] : path.replace(/k\d+/, (key) => (keys.has(key) ? KEY : key)),
    );
  });
  return [...new Set(paths)];
}

/** Stores return `"5"` for 5. */
export function readNumber(value: unknown): number | undefined {
  if (typeof value === "number") return value;
  return typeof value === "string" && /^-?\d{1,15}(\.\d+)?$/.test(value.trim()) ? Number(value) : undefined;
}
