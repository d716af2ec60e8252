import type { Micros, RecordId } from "../../../trace/record.ts";
import { formatSeconds } from "../../../text/units.ts";
import { defineChecker, type CheckerContext, type CheckerFold } from "../checker.ts";
import { needsKeys, NO_READ_AFTER_WRITE } from "./history-kinds.ts";
import { checkLinearizable } from "../../../history/linearizability/check.ts";
import type { Anomaly } from "../../../history/anomaly.ts";
import { explainRegister } from "../../../history/models/register.ts";
import { inCallOrder, type ClientOperation, type Datum } from "../../../history/client-operation.ts";
import { describeValue } from "../../../history/linearizability/model.ts";
import type { Operation, Value } from "../../../history/linearizability/operation.ts";
import { register, type RegisterOp } from "../../../history/linearizability/register-model.ts";
import type { LinearizabilityResult } from "../../../history/linearizability/result.ts";
import {
  historyView,
  REGISTER_CALLS_MAX,
  toOperation,
  type RecordedOperations,
  type RegisterAccess,
  type RegisterCall,
} from "./recorded-operations.ts";

/** Operations that a violation shows. */
const SHOWN_MAX = 10;
/** The wrong keys whose kind of anomaly is looked for. Each costs a pass over the whole history. */
const EXPLAINED_MAX = 100;

/** Times are ids of records, which are a stricter order than virtual time: what happened at one moment has an order here too. */
interface KeptOperation extends Operation<RegisterOp> {
  readonly call: RecordId;
  readonly return?: RecordId;
  readonly from: Micros;
  readonly until: Micros;
  readonly source: RegisterCall;
}

/**
 * Judges the clients' operations once, at the end, key by key, for any program that answers them. All values written
 * in a run are distinct, so each history takes O(n log n).
 *
 * An operation that ended `fail` did not happen: the client reports `fail` only if no attempt can have succeeded. An
 * operation that ended `info`, or not at all, may have happened at any time since its call.
 */
export const linearizable = defineChecker("linearizable", {
  invariant: "I12",
  unexercised: "no operation of a client succeeded",
  title: "Reads and writes are linearizable",
  headline: "Clients saw values that no single copy could have had",
  rule: "Each read and write takes effect at one moment between its call and its answer, as if each key had one copy.",
  needs: ["invoke:read", "invoke:write"],
  live: "safety",
  triggers: [],
  premises: needsKeys,
  forRegisters: { unexercised: NO_READ_AFTER_WRITE },
  create: (context) => new Linearizable(context),
});

class Linearizable implements CheckerFold {
  readonly #context: CheckerContext;
  readonly #history: RecordedOperations;

  constructor(context: CheckerContext) {
    this.#context = context;
    this.#history = context.views.of(historyView);
  }

  on(): void {
    // It reads the history at the end.
  }

  /** The operations that may have had an effect or a result, by key and in the order of their ends. */
  #collect(endTime: Micros): Map<string, KeptOperation[]> {
    const calls = this.#history.listRegisterCalls();
    const endOf = ({ complete }: RegisterCall): number => complete?.id ?? Number.MAX_SAFE_INTEGER;
    const histories = new Map<string, KeptOperation[]>();
    for (const source of calls.sort((a, b) => endOf(a) - endOf(b))) {
      const operation = toKept(source, endTime);
      if (operation === undefined) continue;
      const history = histories.get(source.invoke.key);
      if (history === undefined) histories.set(source.invoke.key, [operation]);
      else history.push(operation);
    }
    return histories;
  }

  isBrokenSoFar(now: Micros): boolean {
    if (this.#history.isCutShort) return false;
    return [...this.#collect(now)].some(([key, recorded]) => {
      const { history, result } = this.#check(recorded);
      return wrongOf(key, history, result) !== undefined;
    });
  }

  end(endTime: Micros): void {
    if (this.#history.isCutShort) {
      // A kept read may have seen a write that was not kept.
      this.#context.inconclusive(`there were more than ${REGISTER_CALLS_MAX} operations, which are not all kept`);
      return;
    }
    const wrongs: Wrong[] = [];
    let undecided: string | undefined;
    for (const [key, recorded] of this.#collect(endTime)) {
      const { history, result, judged } = this.#check(recorded);
      this.#context.judged(judged);
      if (this.#context.isKept && result.verdict !== "unknown") this.#report(key, history, result);
      if (result.verdict === "unknown") undecided ??= `"${key}" is ${String(result.reason)}`;
      const wrong = wrongOf(key, history, result);
      if (wrong !== undefined) wrongs.push(wrong);
    }
    for (const wrong of wrongs.sort((a, b) => a.record - b.record).slice(0, EXPLAINED_MAX)) this.#violated(wrong);
    if (undecided !== undefined) this.#context.inconclusive(undecided);
  }

  #check(recorded: readonly KeptOperation[]): {
    history: readonly KeptOperation[];
    result: LinearizabilityResult;
    judged: number;
  } {
    const options = { withOrders: this.#context.isKept };
    if (!this.#history.hasInitialValues) {
      const judged = recorded.filter((operation) => operation.return !== undefined).length;
      return { history: recorded, result: checkLinearizable(recorded, register(), options), judged };
    }
    const reads = recorded.flatMap(({ op, call }) => (op.f === "read" ? [{ value: op.value ?? null, call }] : []));
    const seen = new Set(reads.map(({ value }) => value));
    for (const { op } of recorded) if (op.f === "cas") seen.add(op.from);
    // A write that may not have happened, and that no read saw, only widens the search.
    const history = recorded.filter(
      ({ op, return: end }) => end !== undefined || (op.f !== "read" && seen.has(op.f === "cas" ? op.to : op.value)),
    );
    const writtenAt = history.find(({ op, return: end }) => op.f !== "read" && end !== undefined)?.return ?? Infinity;
    const judged = reads.filter(({ call }) => call > writtenAt).length;
    // Only a read that began before the first acknowledgement can have returned the initial value.
    const [first = null, ...others] = new Set(reads.filter(({ call }) => call < writtenAt).map(({ value }) => value));
    let result = checkLinearizable(history, register(first), options);
    for (const initial of others) {
      if (result.verdict === "ok") break;
      const next = checkLinearizable(history, register(initial), options);
      if (rankResult(history, next) > rankResult(history, result)) result = next;
    }
    return { history, result, judged };
  }

  /** Hands over in what order the operations on a key can have taken effect. */
  #report(key: string, history: readonly KeptOperation[], { orders, counterexample }: LinearizabilityResult): void {
    const callOf = (place: number): RecordId => (history[place] as KeptOperation).source.invoke.id;
    const order = counterexample?.order ?? orders?.[0] ?? [];
    const misfit = counterexample === undefined ? -1 : callOf(counterexample.operation);
    this.#context.ordered({ key, calls: order.map(callOf), misfit });
  }

  #explain({ key, operation, shrunk, states }: Wrong): Anomaly {
    // Failed writes are no part of the search, but they explain a read of a value that no other write has.
    const sources = this.#history
      .listRegisterCalls()
      .filter(({ invoke, access, complete }) => invoke.key === key && (access.isWrite || complete?.outcome === "ok"));
    const cited = new Map(sources.map((source) => [source, toOperation(source)]));
    const citedFor = ({ source }: KeptOperation): ClientOperation => cited.get(source) as ClientOperation;
    const misfit = citedFor(operation);
    const operations = inCallOrder([...cited.values()]);
    // If keys may have values from before the run, the first value that no client wrote is taken for that.
    const written = new Set<Datum>(sources.flatMap(({ access }) => (access.isWrite ? [access.value] : [])));
    const firstUnwritten = operations.find(({ f, value }) => f === "read" && !written.has(value));
    const initial = this.#history.hasInitialValues ? (firstUnwritten?.value ?? null) : null;
    const description = register().describeOp(operation.op);
    return explainRegister({ misfit, description, core: shrunk.map(citedFor), states }, { operations, initial });
  }

  #violated(wrong: Wrong): void {
    const { key, operation, record, shrunk, states } = wrong;
    const { client, op, from, until } = operation;
    const shown = shrunk.slice(-SHOWN_MAX);
    const what =
      op.f === "read"
        ? `read ${valueText(op.value)} from`
        : op.f === "write"
          ? `wrote ${valueText(op.value)} to`
          : `replaced ${valueText(op.from)} by ${valueText(op.to)} in`;
    const left = shrunk.length - shown.length;
    this.#context.violated({
      record,
      time: until,
      nodes: [client],
      message: `${client} ${what} "${key}" between ${formatSeconds(from)} and ${formatSeconds(until)}, and no order of all operations on "${key}" up to then explains it: ${shown.map(describe).join("; ")}${left > 0 ? ` (and ${String(left)} before)` : ""}`,
      expected: `an order of the operations on "${key}" in which each takes effect between its call and its answer`,
      observed: `none; before it the value could be ${states.length === 0 ? "none" : states.join(" or ")}`,
      related: shrunk.map((one) => one.return ?? one.call).filter((id) => id !== record),
      facts: { key, operations: shrunk.length },
      anomaly: this.#explain(wrong),
    });
  }
}

function toKept(source: RegisterCall, endTime: Micros): KeptOperation | undefined {
  const { invoke, first, complete, access } = source;
  const client = invoke.node;
  const until = complete?.time ?? endTime;
  if (complete?.outcome === "ok") {
    const op: RegisterOp = access.isWrite ? toChange(access, true) : { f: "read", value: access.value };
    return { client, op, call: first.id, from: first.time, until, return: complete.id, source };
  }
  if (complete?.outcome === "fail" || !access.isWrite) return undefined;
  return { client, op: toChange(access), call: invoke.id, from: invoke.time, until, source };
}

function toChange({ expected, value }: RegisterAccess, isOk = false): RegisterOp {
  return expected === undefined
    ? { f: "write", value }
    : { f: "cas", from: expected, to: value, ...(isOk && { isOk }) };
}

/** Ranks a result by the record up to which it explains the history. An unknown result beats every violation. */
function rankResult(history: readonly KeptOperation[], result: LinearizabilityResult): number {
  return result.verdict === "ok" ? Infinity : (wrongOf("", history, result)?.record ?? Number.MAX_SAFE_INTEGER);
}

interface Wrong {
  readonly key: string;
  readonly operation: KeptOperation;
  readonly record: RecordId;
  readonly shrunk: readonly KeptOperation[];
  readonly states: readonly string[];
}

function wrongOf(key: string, history: readonly KeptOperation[], result: LinearizabilityResult): Wrong | undefined {
  const { counterexample } = result;
  if (counterexample === undefined) return undefined;
  const operation = history[counterexample.operation] as KeptOperation;
  return {
    key,
    operation,
    record: operation.return ?? operation.call,
    shrunk: counterexample.shrunk.map((place) => history[place] as KeptOperation),
    states: counterexample.states,
  };
}

function valueText(value: Value | undefined): string {
  return value === undefined ? "?" : describeValue(value);
}

function describe({ client, op, from, until, return: end }: KeptOperation): string {
  const what =
    op.f === "cas"
      ? `cas of ${valueText(op.from)} to ${valueText(op.to)}`
      : `${op.f === "read" ? "read" : "write of"} ${valueText(op.value)}`;
  return `${what} by ${client}, ${formatSeconds(from)}–${end === undefined ? "unknown" : formatSeconds(until)}`;
}
