// Judges tiny histories of transactions by trying every execution. It shares no code and no graph with the checker.
import type { IsolationLevel } from "../../src/history/anomaly.ts";
import type { ClientOperation, Datum } from "../../src/history/client-operation.ts";

type Step = readonly [f: "r" | "append" | "w", key: string, value: Datum];
type State = Readonly<Record<string, Datum>>;

const stepsOf = (txn: ClientOperation): readonly Step[] => txn.value as readonly Step[];
const textOf = (value: Datum | undefined): string => JSON.stringify(value ?? []);
const asList = (value: Datum | undefined): readonly Datum[] => (value ?? []) as readonly Datum[];

function write(state: State, [f, key, value]: Step): State {
  if (f === "r") return state;
  return { ...state, [key]: f === "w" ? value : [...asList(state[key]), value] };
}

function* permutations<Item>(items: readonly Item[]): Iterable<Item[]> {
  if (items.length === 0) yield [];
  for (const [index, first] of items.entries())
    for (const rest of permutations(items.toSpliced(index, 1))) yield [first, ...rest];
}

function subsets<Item>(items: readonly Item[]): Item[][] {
  return items.reduce<Item[][]>((all, item) => all.flatMap((subset) => [subset, [...subset, item]]), [[]]);
}

/** True if some choice of the unknown outcomes, and some order of the commits, explains every read at this level. */
export function isAllowed(history: readonly ClientOperation[], level: IsolationLevel): boolean {
  const acknowledged = history.filter(({ outcome }) => outcome === "ok");
  for (const lucky of subsets(history.filter(({ outcome }) => outcome === "info")))
    for (const commits of permutations([...acknowledged, ...lucky])) {
      const states: State[] = [{}];
      for (const txn of commits) states.push(stepsOf(txn).reduce(write, states.at(-1)!));
      if (commits.every((_, position) => fits({ history, commits, states, position }, level))) return true;
    }
  return false;
}

interface Execution {
  readonly history: readonly ClientOperation[];
  readonly commits: readonly ClientOperation[];
  /** The state before each commit, and after the last. */
  readonly states: readonly State[];
  readonly position: number;
}

function fits(execution: Execution, level: IsolationLevel): boolean {
  const { history, commits, states, position } = execution;
  const txn = commits[position]!;
  if (level === "read-uncommitted") return fitsDirty(execution);
  if (level === "read-committed")
    return readsFit(txn, { snapshots: states.slice(0, position + 1), latest: states[position]! });
  const keysOf = (one: ClientOperation): string[] => stepsOf(one).flatMap(([f, key]) => (f === "r" ? [] : [key]));
  const mustSee = (other: ClientOperation): boolean => {
    if (other.outcome !== "ok" || other.return! > txn.call) return false;
    if (level === "strict-serializable" || level === "strong-snapshot-isolation") return true;
    const isCut = history.some(
      (one) => one.process === txn.process && one.outcome === "info" && one.call > other.call && one.call < txn.call,
    );
    return level.startsWith("strong-session") && other.process === txn.process && !isCut;
  };
  for (let snapshot = level.includes("snapshot") ? 0 : position; snapshot <= position; snapshot++) {
    const concurrent = commits.slice(snapshot, position);
    if (concurrent.some((other) => keysOf(other).some((key) => keysOf(txn).includes(key)))) continue;
    if (commits.slice(snapshot).some(mustSee)) continue;
    if (readsFit(txn, { snapshots: [states[snapshot]!], latest: states[snapshot]! })) return true;
  }
  return false;
}

/** A read sees one of the snapshots. After an own write to its key, it sees that write on top of the latest state. */
function readsFit(txn: ClientOperation, views: { snapshots: readonly State[]; latest: State }): boolean {
  if (txn.outcome !== "ok") return true;
  return stepsOf(txn).every(([f, key, value], index) => {
    if (f !== "r") return true;
    const own = stepsOf(txn).filter((step, at) => at < index && step[0] !== "r" && step[1] === key);
    const possible = own.length > 0 ? [own.reduce(write, views.latest)] : views.snapshots;
    return possible.some((state) => textOf(state[key]) === textOf(value));
  });
}

/** A read may see writes that are not committed. Those that do commit keep the order of their commits. */
function fitsDirty({ history, commits, states, position }: Execution): boolean {
  const txn = commits[position]!;
  if (txn.outcome !== "ok") return true;
  const writesOf = (txns: readonly ClientOperation[], key: string): Datum[] =>
    txns.flatMap(stepsOf).flatMap(([f, name, value]) => (f !== "r" && name === key ? [value] : []));
  return stepsOf(txn).every(([f, key, value], index) => {
    if (f !== "r") return true;
    const own = stepsOf(txn).filter((step, at) => at < index && step[0] !== "r" && step[1] === key);
    const future = writesOf([txn], key).slice(own.length);
    const seen = Array.isArray(value) ? asList(value) : value === null ? [] : [value];
    if (seen.some((one) => future.includes(one) || !writesOf(history, key).includes(one))) return false;
    if (!Array.isArray(value)) return own.length === 0 || own.at(-1)![2] === value;
    const kept = seen.filter((one) => writesOf(commits, key).includes(one));
    if (own.length > 0) return textOf(kept) === textOf(own.reduce(write, states[position]!)[key]);
    return textOf(kept) === textOf(asList(states.at(-1)![key]).slice(0, kept.length));
  });
}

/** A history of up to five transactions from a store that makes mistakes at a random rate. */
export function randomHistory(random: () => number, writes: "append" | "w"): ClientOperation[] {
  const below = (count: number): number => Math.floor(random() * count);
  const keys = ["x", "y", "z"].slice(0, 1 + below(3));
  const mistakeRate = [0, 0, 0.05, 0.2][below(4)]!;
  const staleRate = [0.2, 0.6, 1][below(3)]!;
  const states: State[] = [{}];
  const dirtyStates: State[] = [{}];
  const history: ClientOperation[] = [];
  const busyUntil = new Map<string, number>();
  let values = 0;
  for (let index = 0, count = 2 + below(4); index < count; index++) {
    const outcome = (["ok", "ok", "ok", "ok", "ok", "ok", "info", "fail"] as const)[below(8)]!;
    const pick = (): State => (random() < staleRate ? states[below(states.length)]! : states.at(-1)!);
    const snapshot = pick();
    const readsAfresh = random() < 0.2;
    const steps: Step[] = [];
    for (let left = 1 + below(4); left > 0; left--) {
      const key = keys[below(keys.length)]!;
      if (random() < 0.45) {
        steps.push([writes, key, ++values]);
        dirtyStates.push(steps.reduce(write, states.at(-1)!));
        continue;
      }
      const hasWritten = steps.some((step) => step[0] !== "r" && step[1] === key);
      const base = hasWritten && random() < 0.8 ? states.at(-1)! : readsAfresh ? pick() : snapshot;
      const seen = random() < mistakeRate ? dirtyStates[below(dirtyStates.length)]! : steps.reduce(write, base);
      const value = seen[key] ?? (writes === "w" ? null : []);
      steps.push(["r", key, outcome !== "ok" ? null : random() < mistakeRate / 2 ? garble(value, below) : value]);
    }
    const takesEffect =
      outcome === "ok" ? random() >= mistakeRate / 2 : random() < (outcome === "info" ? 0.6 : mistakeRate);
    if (takesEffect) states.push(steps.reduce(write, states.at(-1)!));
    // The fractions keep all positions distinct.
    const process = `c${below(4)}`;
    const call = Math.max(busyUntil.get(process) ?? 0, index * 2 + below(5)) + 1 + index / 100;
    const end = Math.floor(call) + 1 + below(6) + (index + 5) / 100;
    busyUntil.set(process, Math.ceil(end));
    history.push({ process, f: "txn", value: steps, outcome, call, return: end });
  }
  return history;
}

function garble(value: Datum, below: (count: number) => number): Datum {
  if (!Array.isArray(value)) return 1 + below(8);
  const list = asList(value);
  return [
    list.toReversed(),
    list.toSpliced(below(list.length), 1),
    list.toSpliced(below(list.length + 1), 0, 1 + below(8)),
  ][below(3)]!;
}
