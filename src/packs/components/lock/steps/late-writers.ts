import type { CheckerContext } from "../../../../lab/checkers/checker.ts";
import { intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type {
  DeliveredRecord,
  Micros,
  PointRecord,
  RecordId,
  StateRecord,
  TraceRecord,
} from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../trace/units.ts";
import { QUIET_LINKS } from "../quiet-links.ts";

/** One late write may have been under way, or be a retry. So many, over so long a time, are a node that has not stopped. */
const WRITES_MIN = 3;
const SPAN_MIN: Micros = 1_000_000;
/** A guard's check belongs to a message that arrived at most this long before it. */
const HANDLING: Micros = 20_000;

/** The use of one token by one node. */
interface Tenure {
  readonly node: string;
  /** The states under which it holds the token: of locks, and of fences. */
  readonly sources: Set<string>;
  end?: { readonly record: RecordId; readonly time: Micros; readonly what: string } | undefined;
  passes: number;
  /** By guard: the checks of this token, and the times of those that came late. */
  readonly checks: Map<string, { count: number; readonly late: Micros[] }>;
}

/**
 * Finds a node that goes on writing with a token that it has given up. A write counts as late only if the way from the node to the
 * guard has been free for so long that no earlier write can still arrive.
 */
export class LateWriters implements TraceListener {
  readonly triggers = [
    "state:lock>*",
    "state:fence",
    "state:fence>*",
    "state:process",
    "point:fence.pass",
    "delivered",
  ];
  readonly #context: CheckerContext;
  readonly #links;
  /** By token. Locks of different keys count separately, so a token can have several. */
  readonly #tenures = new Map<string, Tenure[]>();
  /** By node and state. */
  readonly #current = new Map<string, Tenure>();
  /** By receiver and sender: the last message with content that arrived. */
  readonly #arrivals = new Map<string, DeliveredRecord>();

  constructor(context: CheckerContext) {
    this.#context = context;
    this.#links = context.views.of(QUIET_LINKS);
  }

  listHolders(token: string): string[] {
    return (this.#tenures.get(token) ?? []).map(({ node }) => node);
  }

  on(record: TraceRecord): void {
    if (record.kind === "state") this.#onState(record);
    else if (record.kind === "point") this.#findTenure(String(intOf(record.fields["epoch"])), record.node).passes++;
    else if (record.kind === "delivered" && this.#tenures.size > 0 && hasContent(record.type))
      this.#arrivals.set(`${record.node} ${record.from}`, record);
  }

  /** A guard has accepted or refused a token. */
  onCheck(record: PointRecord, guard: string): void {
    const { node, time, fields } = record;
    const token = textOf(fields["fencing"]);
    const tenures = this.#tenures.get(token) ?? [];
    const senders = tenures.filter(
      (tenure) =>
        tenure.node === node || time - (this.#arrivals.get(`${node} ${tenure.node}`)?.time ?? -Infinity) <= HANDLING,
    );
    const [tenure] = senders;
    if (tenure === undefined || senders.length > 1) return;
    const checks = tenure.checks.get(guard) ?? { count: 0, late: [] };
    tenure.checks.set(guard, checks);
    checks.count++;
    if (tenures.some(({ end }) => end === undefined) || tenure.end === undefined) return;
    const from = Math.max(tenure.end.time + HANDLING, this.#links.since(tenure.node, node));
    // Each pass of a fence permits one write, however long that takes.
    if (time < from || checks.count <= tenure.passes) return;
    checks.late.push(time);
    if (checks.late.length < WRITES_MIN || time - (checks.late[0] as Micros) < SPAN_MIN) return;
    const { end } = tenure;
    const write = this.#arrivals.get(`${node} ${tenure.node}`);
    this.#context.violated({
      record: record.id,
      time,
      nodes: [tenure.node, node],
      message: `${tenure.node} still sent a write to ${node} with fencing token ${token} at ${formatSeconds(time)}, although ${end.what} at ${formatSeconds(end.time)}`,
      expected: "a check of the lock or the fence before each write",
      observed: `${checks.late.length} late writes`,
      related: [end.record, ...(write === undefined ? [] : [write.sent])],
    });
  }

  #onState(record: StateRecord): void {
    const { node, key, value, fields } = record;
    if (key === "process") {
      // The next process may finish writes that this one had stored.
      if (value === "down") this.#forget(node);
      return;
    }
    const isLock = key.startsWith("lock>");
    const source = `${node} ${key} ${intOf(fields["client"])}`;
    const epoch = value === "open" && intOf(fields["epoch"]) > 0 ? String(fields["epoch"]) : "";
    const token = isLock ? textOf(fields["fencing"]) : epoch;
    const next = token === "" ? undefined : this.#findTenure(token, node);
    const old = this.#current.get(source);
    if (old === next) return;
    this.#current.delete(source);
    const lost = `it had ${fields["reason"] === "released" ? "released" : "lost"} the lock "${key.slice("lock>".length)}"`;
    if (old?.sources.delete(source) === true && old.sources.size === 0)
      old.end = { record: record.id, time: record.time, what: isLock ? lost : "it had been fenced" };
    if (next === undefined) return;
    next.sources.add(source);
    next.end = undefined;
    this.#current.set(source, next);
  }

  #forget(node: string): void {
    for (const [source, tenure] of this.#current) if (tenure.node === node) this.#current.delete(source);
  }

  #findTenure(token: string, node: string): Tenure {
    const tenures = this.#tenures.get(token) ?? [];
    this.#tenures.set(token, tenures);
    let tenure = tenures.find((known) => known.node === node);
    if (tenure === undefined) tenures.push((tenure = { node, sources: new Set(), passes: 0, checks: new Map() }));
    return tenure;
  }
}

function hasContent(type: string): boolean {
  return type === "tcp.data" || !type.startsWith("tcp.");
}
