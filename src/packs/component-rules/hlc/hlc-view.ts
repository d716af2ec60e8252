import type { PointRecord, RecordId, SentRecord, TraceRecord } from "../../../trace/record.ts";
import type { TraceListener } from "../../../trace/listeners.ts";
import { mayUseComponent, type RunFacts } from "../../../lab/checkers/facts.ts";
import { intOf, textOf } from "../../../lab/checkers/views/fields.ts";
import { defineView } from "../../../lab/checkers/views/views.ts";

/** A stamp that was given out, and where. */
export interface GivenStamp {
  readonly ms: number;
  readonly counter: number;
  readonly node: string;
  /** The name of its clock, which ends its text. */
  readonly clock: string;
  readonly record: RecordId;
  readonly time: number;
}

/** Causal past of a moment. */
export interface Past {
  /** The largest stamp. */
  readonly stamp: GivenStamp | undefined;
  /** The largest reading of any wall clock, ms. */
  readonly wallMs: number;
}

/** A message that carried a stamp and whose receipt has not been stamped yet. */
interface Arrival {
  readonly remote: string;
  readonly past: Past;
}

interface Clock {
  past: Past;
  before: Past;
  hasReceived: boolean;
}

interface HlcNode {
  readonly clocks: Map<string, Clock>;
  /** The clock that was used last. */
  current: Clock;
  /** The clocks that this life has opened. Without one it ignores messages, and with several a message may be for any of them. */
  readonly open: Set<string>;
  /** The past of each stamp that was given out while one record was handled: `await` may part a stamp from its sending. */
  readonly handling: { cause: RecordId; readonly given: Map<string, Past> };
  arrived: Arrival[];
  /** Arrivals that wait for the receiver's durable bound. */
  held: Arrival[];
}

const NOTHING: Past = { stamp: undefined, wallMs: -1 };
/** Arrivals kept for a node that stamps nothing. */
const ARRIVALS_MAX = 10_000;
/** The text of a stamp has 16 hex digits and a dash before the name. */
const NAME_START = 17;

/** Premise of rules that follow messages: some node may keep a hybrid clock. Following all messages of other runs would be waste. */
export function needsHlc(run: RunFacts): string | undefined {
  return mayUseComponent(run, "hlc") ? undefined : "no hlc used";
}

/** The name of the clock that a record is about. */
export function clockOf({ node, fields }: PointRecord): string {
  return textOf(fields["name"]) || textOf(fields["stamp"]).slice(NAME_START) || node;
}

/** Tells the clocks of a run apart. */
export function identifyClock(record: PointRecord): string {
  return `${record.node} ${clockOf(record)}`;
}

/** Reads the stamp of an `hlc` point. */
export function givenStamp(record: PointRecord): GivenStamp {
  const { node, id, time, fields } = record;
  return { ms: intOf(fields["ms"]), counter: intOf(fields["counter"]), node, clock: clockOf(record), record: id, time };
}

/** Order of `(ms, counter, clock)`, names by code unit. */
export function compareGiven(a: GivenStamp, b: GivenStamp): number {
  if (a.ms !== b.ms) return a.ms - b.ms;
  if (a.counter !== b.counter) return a.counter - b.counter;
  return a.clock < b.clock ? -1 : a.clock > b.clock ? 1 : 0;
}

export function nameStamp(stamp: { readonly ms: number; readonly counter: number }): string {
  return `(${stamp.ms}, ${stamp.counter})`;
}

/**
 * Happens-before as the network made it: what each node's next stamp must lie above.
 *
 * A vector clock would name every event of the past; for "every earlier stamp is smaller" the largest of them is
 * enough, because stamps are totally ordered. So a past is that stamp, carried along by each message that has a field
 * `hlc`: a message without one does not advance its receiver's clock. The past is what the *sender* had stamped at the
 * sending, whatever the message says. A stamp that came in another way, as over HTTP, counts from its receipt by the clock.
 */
export class HlcView implements TraceListener {
  readonly triggers = ["sent", "delivered", "point:hlc", "point:hlc.*", "state:process"];
  readonly #nodes = new Map<string, HlcNode>();
  readonly #sent = new Map<RecordId, Past>();
  /** Of messages that may be sent again as they were, by sender and stamp. */
  readonly #repeatable = new Map<string, Past>();

  /** Past of the last stamp of `node`, without that stamp but with its wall reading. */
  before(node: string): Past {
    return this.#node(node).current.before;
  }
  /** True if a stamp of another node is in its past. */
  hasReceived(node: string): boolean {
    return this.#node(node).current.hasReceived;
  }

  on(record: TraceRecord): void {
    if (record.kind === "sent") {
      this.#onSent(record);
    } else if (record.kind === "delivered") {
      const past = this.#sent.get(record.sent);
      if (past === undefined) return;
      const { open, arrived } = this.#node(record.node);
      if (open.size === 1 && arrived.length < ARRIVALS_MAX)
        arrived.push({ remote: textOf(record.message["hlc"]), past });
    } else if (record.kind === "point") this.#onPoint(this.#node(record.node), record);
    else if (record.kind === "state" && record.origin === "world" && record.value === "down") this.#forget(record.node);
  }

  /**
   * A message's stamp counts from its sending if both have the same record; otherwise the stamp is older. Declared
   * repetitions have the past of their first sending.
   */
  #onSent(record: SentRecord): void {
    const { hlc, isRepeat } = record.message;
    if (typeof hlc !== "string") return;
    const { handling, clocks, current } = this.#node(record.node);
    const { past } = clocks.get(hlc.slice(NAME_START)) ?? current;
    const name = `${record.node} ${hlc}`;
    const first = isRepeat === true ? this.#repeatable.get(name) : undefined;
    const given = record.cause === handling.cause ? handling.given.get(hlc) : undefined;
    const sent = first ?? given ?? past;
    this.#sent.set(record.id, sent);
    if (isRepeat === false) this.#repeatable.set(name, sent);
  }

  #onPoint(node: HlcNode, record: PointRecord): void {
    const remote = textOf(record.fields["remote"]);
    if (record.name === "hlc.reject") {
      if (take(node.arrived, remote) === undefined) take(node.held, remote);
    } else if (record.name === "hlc.held") {
      const arrival = take(node.arrived, remote);
      if (arrival !== undefined) node.held.push(arrival);
    } else if (record.name === "hlc.open" || record.name === "hlc.bound") this.#onBound(node, record);
    else if (record.name === "hlc") this.#onStamp(node, record, remote);
  }

  #onBound(node: HlcNode, record: PointRecord): void {
    const { fields, name } = record;
    // A durable clock may have another name in each life, and still continues from the bound of the last one.
    const wallMs = Math.max(node.current.past.wallMs, intOf(fields["wallMs"]));
    if (fields["isDurable"] === false) node.clocks.delete(clockOf(record));
    const clock = findClock(node, record);
    clock.past = { ...clock.past, wallMs: Math.max(clock.past.wallMs, wallMs) };
    if (name === "hlc.open") node.open.add(clockOf(record));
  }

  /** A message that arrived is in the past of the next stamp, whether the program received it or forgot to. */
  #onStamp(node: HlcNode, record: PointRecord, remote: string): void {
    const clock = findClock(node, record);
    const held = remote === "" ? undefined : take(node.held, remote);
    if (held !== undefined) node.arrived.push(held);
    if (remote !== "" && !node.arrived.some((arrival) => arrival.remote === remote))
      node.arrived.push({ remote, past: readRemote(record) });
    let past: Past = { ...clock.past, wallMs: Math.max(clock.past.wallMs, intOf(record.fields["wallMs"])) };
    for (const arrival of node.arrived) past = joined(past, arrival.past);
    if (node.arrived.length > 0) clock.hasReceived = true;
    node.arrived.length = 0;
    clock.before = past;
    clock.past = joined(past, { stamp: givenStamp(record), wallMs: -1 });
    const { handling } = node;
    if (handling.cause !== record.cause) handling.given.clear();
    handling.cause = record.cause;
    handling.given.set(textOf(record.fields["stamp"]), clock.past);
  }

  /** Stamps that reached a process but not its clock are lost with it. */
  #forget(id: string): void {
    const node = this.#nodes.get(id);
    if (node === undefined) return;
    node.open.clear();
    node.arrived.length = 0;
    node.held.length = 0;
  }

  #node(id: string): HlcNode {
    const known = this.#nodes.get(id);
    if (known !== undefined) return known;
    const node: HlcNode = {
      clocks: new Map(),
      current: newClock(),
      open: new Set(),
      handling: { cause: -1, given: new Map() },
      arrived: [],
      held: [],
    };
    this.#nodes.set(id, node);
    return node;
  }
}

function newClock(): Clock {
  return { past: NOTHING, before: NOTHING, hasReceived: false };
}

function findClock(node: HlcNode, record: PointRecord): Clock {
  const name = clockOf(record);
  node.current = node.clocks.get(name) ?? newClock();
  node.clocks.set(name, node.current);
  return node.current;
}

/** The past that a received stamp proves by itself. Its sender's own stamps were judged where they were made. */
function readRemote(record: PointRecord): Past {
  const text = textOf(record.fields["remote"]);
  const ms = remoteMs(record);
  const clock = text.slice(NAME_START);
  const counter = Number.parseInt(text.slice(12, 16), 16);
  return { stamp: { ms, counter, node: record.node, clock, record: record.id, time: record.time }, wallMs: ms };
}

function joined(a: Past, b: Past): Past {
  const isLater = a.stamp === undefined || (b.stamp !== undefined && compareGiven(b.stamp, a.stamp) > 0);
  return { stamp: isLater ? b.stamp : a.stamp, wallMs: Math.max(a.wallMs, b.wallMs) };
}

/** Takes the first arrival with this stamp out. */
function take(arrivals: Arrival[], remote: string): Arrival | undefined {
  const at = arrivals.findIndex((arrival) => arrival.remote === remote);
  return at < 0 ? undefined : arrivals.splice(at, 1)[0];
}

export const HLC = defineView(() => new HlcView());

/** Records of a hybrid logical clock. */
export const HLC_RECORDS = ["point:hlc", "point:hlc.*"];

/** The ms of the stamp that was received; −1 for a stamp without one. */
export function remoteMs(record: PointRecord): number {
  const ms = Number.parseInt(textOf(record.fields["remote"]).slice(0, 12), 16);
  return Number.isNaN(ms) ? -1 : ms;
}
