import { RECORD_KINDS, type RecordKind } from "./record.ts";
import { Route, type TraceTarget } from "./route.ts";
import { RunNames, type Members } from "./rows.ts";
import type { NameId, Trace } from "./trace.ts";

/** Sees chosen records the moment they are written. */
export interface TraceListener extends TraceTarget {
  /** `kind`, `kind:name` or `kind:prefix*`; the name is the message type, state key, point name, operation, outcome, fault or timer. */
  readonly triggers: readonly string[];
  /** Is shown the records in the listener's place, with nothing between. */
  readonly target?: TraceTarget;
  /** True if it needs no more records. The writer checks this only on request, see {@link TraceWriter.reroute}. */
  readonly isDone?: boolean;
  /** Members of the run, for the rows of all listeners. */
  readonly rowMembers?: Members;
}

/** Records that a list of triggers asks for, of one kind. */
interface Wish {
  readonly kind: number;
  readonly names: string[];
  /** `""` begins every name. */
  readonly prefixes: string[];
}

const KINDS = RECORD_KINDS.length;

/** The listeners of a run, by what they asked for. */
export class Listeners {
  readonly #byKind: readonly { readonly listener: TraceListener; readonly wish: Wish }[][] = RECORD_KINDS.map(() => []);
  readonly #names: RunNames;
  /** By name and kind of a record, in one list; `null` without a listener. */
  #routes: (Route | null | undefined)[] = [];

  /** @param texts  The run's texts by their numbers; may grow. */
  constructor(listeners: readonly TraceListener[], texts: readonly string[]) {
    this.#names = new RunNames(texts);
    for (const listener of listeners) this.add(listener);
  }

  add(listener: TraceListener): void {
    this.#names.members ??= listener.rowMembers;
    for (const wish of wishesOf(listener.triggers)) this.#byKind[wish.kind]?.push({ listener, wish });
    this.reroute();
  }

  /** Forgets the routes, so that listeners that are done see no more. */
  reroute(): void {
    this.#routes = [];
  }

  /** Route of the records of this kind and name, both by number; `null` without a listener. */
  routeOf(kind: number, name: NameId): Route | null {
    const route = this.#routes[name * KINDS + kind];
    return route === undefined ? this.#newRoute(kind, name) : route;
  }

  #newRoute(kind: number, nameId: NameId): Route | null {
    const names = this.#names;
    const name = names.texts[nameId] as string;
    const targets: TraceTarget[] = [];
    for (const { listener, wish } of this.#byKind[kind] ?? [])
      if (wants(wish, name) && listener.isDone !== true) targets.push(listener.target ?? listener);
    const route =
      targets.length === 0 ? null : new Route({ kind: RECORD_KINDS[kind] as RecordKind, name, targets, names });
    // A list that is filled at scattered places would become a hash table.
    while (this.#routes.length < (nameId + 1) * KINDS) this.#routes.push(undefined);
    return (this.#routes[nameId * KINDS + kind] = route);
  }
}

function wants({ names, prefixes }: Wish, name: string): boolean {
  if (names.includes(name)) return true;
  for (const prefix of prefixes) if (name.startsWith(prefix)) return true;
  return false;
}

/** Reads triggers: `kind`, `kind:name` or `kind:prefix*`. */
function wishesOf(triggers: readonly string[]): Wish[] {
  const wishes: Wish[] = [];
  for (const trigger of triggers) {
    const colon = trigger.indexOf(":");
    const kind = RECORD_KINDS.indexOf((colon < 0 ? trigger : trigger.slice(0, colon)) as RecordKind);
    const name = colon < 0 ? "*" : trigger.slice(colon + 1);
    let wish = wishes.find((one) => one.kind === kind);
    if (wish === undefined) wishes.push((wish = { kind, names: [], prefixes: [] }));
    if (name.endsWith("*")) wish.prefixes.push(name.slice(0, -1));
    else wish.names.push(name);
  }
  return wishes;
}

/** Replays a kept trace to listeners, as the writer would have. */
export function replayTrace(trace: Trace, listeners: readonly TraceListener[]): void {
  const all = new Listeners(listeners, trace.strings);
  let open = listeners;
  for (let id = 0; id < trace.count; id++) {
    const route = all.routeOf(trace.cell(id, 2) & 255, trace.cell(id, 6));
    if (route === null) continue;
    const at = (column: number): number => trace.cell(id, column);
    route.show(id, trace.time(id), at(2) >> 8, at(3), at(4), at(5), at(7), at(8), at(9), trace.shown(id));
    if (!open.some(({ isDone }) => isDone === true)) continue;
    open = open.filter(({ isDone }) => isDone !== true);
    all.reroute();
  }
}
