import { Column, KIND_MASK } from "./column.ts";
import { RECORD_KINDS, type RecordKind } from "./record.ts";
import { Route, type TraceTarget } from "./route.ts";
import { RunNames, type Members } from "./rows.ts";
import type { NameId, Trace } from "./trace.ts";

/** Receives selected records as they are written. */
export interface TraceListener extends TraceTarget {
  /**
   * Filters: `kind`, `kind:name` or `kind:prefix*`. The name is the message type, state key, point name, operation,
   * outcome, fault or timer.
   */
  readonly triggers: readonly string[];
  /** Receives the records directly, instead of the listener. */
  readonly target?: TraceTarget;
  /** True if it needs no more records. The writer checks this only on request, see {@link TraceWriter.reroute}. */
  readonly isDone?: boolean;
  /** Members of the run, for the rows of all listeners. */
  readonly rowMembers?: Members;
  /** Called when it is subscribed, for a listener that changes the subscriptions during the run. */
  attach?(subscriptions: Subscriptions): void;
}

/** The subscriptions of a run. A change takes effect with the next record. */
export interface Subscriptions {
  add(listener: TraceListener): void;
  /** Asks each listener again whether it is done. */
  reroute(): void;
}

/** The filters of one listener for one record kind. */
interface Subscription {
  readonly kind: number;
  readonly names: string[];
  /** The prefix `""` matches every name. */
  readonly prefixes: string[];
}

/** The listeners of one kind and name. It outlasts a change of the subscriptions, which leaves most routes as they are. */
interface Audience {
  /** Number of the kind's subscriptions whose filters have been tried. */
  askedCount: number;
  readonly wanting: TraceListener[];
  /** Those that were not done when the route was made. */
  open: readonly TraceListener[];
  route: Route | null;
}

const KINDS = RECORD_KINDS.length;

/** The listeners of a run, indexed by their subscriptions. */
export class Listeners implements Subscriptions {
  readonly #byKind: readonly { readonly listener: TraceListener; readonly subscription: Subscription }[][] =
    RECORD_KINDS.map(() => []);
  readonly #names: RunNames;
  /** By name and kind of a record, in one list; `null` without a listener. */
  #routes: (Route | null | undefined)[] = [];
  readonly #audiences = new Map<number, Audience>();
  readonly #removed = new Set<TraceListener>();

  /** @param texts  The run's interned strings; may grow. */
  constructor(listeners: readonly TraceListener[], texts: readonly string[]) {
    this.#names = new RunNames(texts);
    for (const listener of listeners) this.add(listener);
  }

  add(listener: TraceListener): void {
    this.#names.members ??= listener.rowMembers;
    for (const subscription of parseFilters(listener.triggers))
      this.#byKind[subscription.kind]?.push({ listener, subscription });
    this.reroute();
    listener.attach?.(this);
  }

  list(): TraceListener[] {
    return [...new Set(this.#byKind.flat().map(({ listener }) => listener))];
  }

  remove(listeners: readonly TraceListener[]): void {
    for (const listener of listeners) this.#removed.add(listener);
    this.reroute();
  }

  /** Clears the cached routes, so that finished listeners receive no more records. */
  reroute(): void {
    this.#routes = [];
  }

  /** Route of the records of this kind and name, both by number; `null` without a listener. */
  findRoute(kind: number, name: NameId): Route | null {
    const route = this.#routes[name * KINDS + kind];
    return route === undefined ? this.#newRoute(kind, name) : route;
  }

  #newRoute(kind: number, nameId: NameId): Route | null {
    const index = nameId * KINDS + kind;
    const names = this.#names;
    const name = names.texts[nameId] as string;
    const all = this.#byKind[kind] ?? [];
    const audience = this.#audiences.getOrInsertComputed(index, (): Audience => ({
      askedCount: 0,
      wanting: [],
      open: [],
      route: null,
    }));
    for (const { listener, subscription } of all.slice(audience.askedCount))
      if (wants(subscription, name)) audience.wanting.push(listener);
    audience.askedCount = all.length;
    const open = audience.wanting.filter((listener) => listener.isDone !== true && !this.#removed.has(listener));
    if (open.length !== audience.open.length || open.some((listener, i) => listener !== audience.open[i])) {
      const targets = open.map((listener) => listener.target ?? listener);
      audience.route =
        open.length === 0 ? null : new Route({ kind: RECORD_KINDS[kind] as RecordKind, name, targets, names });
      audience.open = open;
    }
    // V8 would turn a sparse array into a hash table.
    while (this.#routes.length < (nameId + 1) * KINDS) this.#routes.push(undefined);
    return (this.#routes[index] = audience.route);
  }
}

function wants({ names, prefixes }: Subscription, name: string): boolean {
  if (names.includes(name)) return true;
  for (const prefix of prefixes) if (name.startsWith(prefix)) return true;
  return false;
}

/** Parses filters: `kind`, `kind:name` or `kind:prefix*`. */
function parseFilters(triggers: readonly string[]): Subscription[] {
  const subscriptions: Subscription[] = [];
  for (const trigger of triggers) {
    const colon = trigger.indexOf(":");
    const kind = RECORD_KINDS.indexOf((colon < 0 ? trigger : trigger.slice(0, colon)) as RecordKind);
    const name = colon < 0 ? "*" : trigger.slice(colon + 1);
    let subscription = subscriptions.find((one) => one.kind === kind);
    if (subscription === undefined) subscriptions.push((subscription = { kind, names: [], prefixes: [] }));
    if (name.endsWith("*")) subscription.prefixes.push(name.slice(0, -1));
    else subscription.names.push(name);
  }
  return subscriptions;
}

/** Feeds the stored records of a run to listeners, in the order in which they were written. */
export function replayTrace(trace: Trace, listeners: readonly TraceListener[]): void {
  const all = new Listeners(listeners, trace.strings);
  let open = listeners;
  for (let id = 0; id < trace.count; id++) {
    const route = all.findRoute(trace.cell(id, Column.head) & KIND_MASK, trace.cell(id, Column.name));
    if (route === null) continue;
    const at = (column: number): number => trace.cell(id, column);
    route.dispatch(
      id,
      trace.time(id),
      at(Column.head) >> 8,
      at(Column.node),
      at(Column.cause),
      at(Column.subject),
      at(Column.link),
      at(Column.reason),
      at(Column.fault),
      trace.shown(id),
    );
    if (!open.some(({ isDone }) => isDone === true)) continue;
    open = open.filter(({ isDone }) => isDone !== true);
    all.reroute();
  }
}
