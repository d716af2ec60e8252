// The strand of a call is the chain of events that led to it on its own node. A timer leads back to the event that set it, an answer
// to its call, and an incoming request begins a new strand. Strands come from the causes of records, so they can merge where two
// tasks share a connection or a pool.
import type { Call, CallEvent } from "../../../trace/calls/call.ts";
import type { UnsentCall } from "../../../trace/origins.ts";
import type { RecordId, TraceRecord } from "../../../trace/record.ts";
import type { Span } from "./holdings.ts";

/** A call of a node, or a message that a `FencingGuard` has shown to be a write. */
export interface Action {
  readonly node: string;
  readonly to: string;
  /** Equal for all calls from one place in a program: `POST /invoices`. */
  readonly kind: string;
  readonly call?: Call;
  readonly isWrite: boolean;
  readonly sent: CallEvent;
  /** Before `sent` if it first had to open its connection. */
  readonly start: CallEvent;
  /** Only for a call whose connection never opened, and which has no `call`. */
  readonly unsent?: UnsentCall;
  /** What came before it. */
  readonly strand: Strand;
  /** The first write of its transaction, if that is another. A transaction counts as one write. */
  readonly opener?: Action | undefined;
  /** The decision of the `FencingGuard` that it reached. */
  guard?: CallEvent & { readonly name: string; readonly token: string; readonly isAccepted: boolean };
  /** True if a breaker's call ended with its answer. */
  isAwaitedByBreaker?: boolean;
}

/** A message that the node has sent in a strand. A connection is opened before its first call is known. */
export interface Link {
  readonly record: RecordId;
  readonly previous: Link | undefined;
  action?: Action;
}

/** The calls of `fence.pass()` in one event. */
export interface Check extends CallEvent {
  readonly event: RecordId;
  readonly fence: string;
  count: number;
}

/** The latest facts of each sort in a chain of events. It is never changed, so later events can share it. */
export interface Strand {
  readonly node: string;
  readonly last?: Link;
  /** Several if one event brought them all, since causes cannot tell their strands apart. */
  readonly grants?: { readonly event: RecordId; readonly spans: readonly Span[] };
  /** The last `acquire`, if it failed. */
  readonly denial?: (CallEvent & { readonly key: string; readonly isUnavailable: boolean }) | undefined;
  readonly check?: Check;
  /** The breakers that were asked in one event. */
  readonly breakers?: { readonly event: RecordId; readonly names: readonly string[] };
  /** The arrival of the request with which it began. */
  readonly request?: CallEvent;
}

export class Strands {
  /** By the record that began an event: its strand so far. */
  readonly #byEvent = new Map<RecordId, Strand>();

  /** The strand in which a record is written. */
  find({ node, cause }: TraceRecord): Strand {
    const strand = this.#byEvent.get(cause);
    return strand?.node === node ? strand : { node };
  }

  /** Adds a fact to the event of a record. Whatever the event does from now on has it. */
  extend(record: TraceRecord, facts: Partial<Strand>): Strand {
    const strand = { ...this.find(record), ...facts };
    if (record.cause >= 0) this.#byEvent.set(record.cause, strand);
    return strand;
  }

  /** Lets the event that a record begins continue the event that caused it, also on another node, so that a reply finds its way back. */
  inherit({ id, cause }: TraceRecord): void {
    this.begin(id, this.#byEvent.get(cause));
  }

  begin(event: RecordId, strand: Strand | undefined): void {
    if (strand !== undefined) this.#byEvent.set(event, strand);
  }
}

/** One segment may answer the calls of several strands. The result has the grants of all. */
export function mergeStrands([first, ...others]: readonly Strand[]): Strand | undefined {
  if (first === undefined || others.length === 0) return first;
  const spans = [...new Set([first, ...others].flatMap(({ grants }) => grants?.spans ?? []))];
  return { ...first, denial: undefined, ...(spans.length > 0 && { grants: { event: -1, spans } }) };
}

/** The earlier actions of a strand, the latest first, as far back as a record. */
export function* listEarlier({ last }: Strand, since: RecordId): Generator<Action> {
  for (let link = last; link !== undefined && link.record > since; link = link.previous)
    if (link.action !== undefined) yield link.action;
}
