// Receives the probes of `step-probes.ts` for one call of a function, and turns them into steps. It runs no code of the program.
import { countEntries, findEntry, findKind, forEachEntry, isObject } from "../../../../data/read-safely.ts";
import { ANY_KEY, type Call, type StepListener, type StepSite, type Write } from "../../api/variable-watcher.ts";

/** What the calls of one process share. */
export interface StepSink {
  readonly listener: StepListener | undefined;
  onWrite(write: Write): void;
  readMember(owner: unknown, key: unknown): { readonly value: unknown } | undefined;
}

/** The parts of a read or a write that are known so far. */
interface Operands {
  readonly object: object;
  readonly isWrite: boolean;
  key: unknown;
  before: { readonly value: unknown } | undefined;
  readonly values: unknown[];
}

const REMOVERS = /^(pop|shift|splice)$/;
const COPY_MAX = 1_000;
/** Objects that were too large to copy. Even counting the fields of one takes long. */
const large = new WeakSet<object>();

export class RunningCall implements Call {
  readonly outer: Call | undefined;
  readonly site: StepSite | undefined;
  readonly #sites: readonly StepSite[];
  readonly #sink: StepSink;
  #operands: Map<number, Operands> | undefined;

  constructor(sites: readonly StepSite[], sink: StepSink, outer?: Call, site?: StepSite) {
    this.#sites = sites;
    this.#sink = sink;
    this.outer = outer;
    this.site = site;
  }

  enter(site: number, values: readonly unknown[]): RunningCall {
    const call = new RunningCall(this.#sites, this.#sink, this, this.#site(site));
    this.#sink.listener?.onValue("enter", this.#site(site), call, values);
    return call;
  }

  begin(): number {
    return this.#sink.listener?.count ?? 0;
  }

  test<Value>(site: number, from: number, value: Value): Value {
    this.#sink.listener?.onTest(this.#site(site), this, from, Boolean(value));
    return value;
  }

  give<Value>(site: number, value: Value): Value {
    this.#sink.listener?.onValue("return", this.#site(site), this, value);
    return value;
  }

  pass<Value>(site: number, value: Value): Value {
    this.#sink.listener?.onValue("pass", this.#site(site), this, value);
    return value;
  }

  peek(read: () => unknown): void {
    try {
      read();
    } catch {
      // The program may never get to a name that does not exist.
    }
  }

  after<Value>(_: unknown, value: Value): Value {
    return value;
  }

  caught(site: number, error: unknown): void {
    this.#sink.listener?.onValue("catch", this.#site(site), this, error);
  }

  get<Value>(index: number, home: Call, value: Value): Value {
    const site = this.#site(index);
    this.#sink.listener?.onRead({ site, call: this, owner: home, key: site.declaration, value });
    return value;
  }

  // oxlint-disable-next-line max-params -- The probe evaluates them in this order.
  set<Value>(index: number, home: Call, before: unknown, result: Value, value: unknown): Value {
    const site = this.#site(index);
    this.#sink.onWrite({ site, call: this, owner: home, key: site.declaration, before, value, growth: 0 });
    return result;
  }

  of<Value>(site: number, object: Value): Value {
    if (this.#sink.listener !== undefined) this.#open(site, object, false);
    return object;
  }

  target<Value>(site: number, object: Value): Value {
    this.#open(site, object, true);
    return object;
  }

  key<Value>(site: number, key: Value): Value {
    const operands = this.#operands?.get(site);
    if (operands !== undefined) this.#complete(site, operands, key);
    return key;
  }

  put<Value>(site: number, value: Value): Value {
    this.#operands?.get(site)?.values.push(value);
    return value;
  }

  /** After an assignment to a field. */
  wrote<Value>(site: number, result: Value): Value {
    const operands = this.#take(site);
    if (operands !== undefined) this.#report(site, operands);
    return result;
  }

  /** After a call such as `push`. */
  changed<Value>(index: number, result: Value): Value {
    const operands = this.#take(index);
    if (operands === undefined) return result;
    const site = this.#site(index);
    const { object, before, values } = operands;
    if (site.hasKey === true) this.#report(index, operands);
    else if (site.method === "assign") {
      const earlier = before?.value as ReadonlyMap<unknown, unknown> | undefined;
      if (earlier !== undefined)
        forEachEntry(object, "instance", (key, value) => {
          if (!Object.is(earlier.get(key), value))
            this.#report(index, {
              ...operands,
              key,
              before: earlier.has(key) ? { value: earlier.get(key) } : undefined,
            });
        });
    } else if (!isIdle(site.method, result, values)) {
      const removed = REMOVERS.test(site.method ?? "") ? result : before?.value;
      this.#sink.onWrite({ site, call: this, owner: object, key: ANY_KEY, before: removed, value: values, growth: 0 });
    }
    return result;
  }

  #open(index: number, object: unknown, isWrite: boolean): void {
    const { field = ANY_KEY, hasKey, method } = this.#site(index);
    this.#operands?.delete(index);
    if (!isObject(object) && typeof object !== "function") return;
    if (method !== undefined && method !== "assign" && !/array|map|set/.test(findKind(object))) return;
    const operands: Operands = { object, isWrite, key: field, before: undefined, values: [] };
    if (isWrite || hasKey === true) (this.#operands ??= new Map()).set(index, operands);
    if (hasKey !== true) this.#complete(index, operands, field);
  }

  #complete(index: number, operands: Operands, key: unknown): void {
    const site = this.#site(index);
    const { object, isWrite } = operands;
    operands.key = key;
    if (!isWrite) {
      const value = key === ANY_KEY ? object : this.#read(site, object, key)?.value;
      return this.#sink.listener?.onRead({ site, call: this, owner: object, key, value });
    }
    // These take away what no result shows.
    if (site.method === "clear" || site.method === "assign" || (key === "length" && Array.isArray(object)))
      operands.before = { value: copyEntries(object) };
    else if (key !== ANY_KEY) operands.before = this.#read(site, object, key);
  }

  #report(index: number, { object, key, before }: Operands): void {
    const site = this.#site(index);
    const isCut = key === "length" && Array.isArray(object);
    const after = isCut ? { value: object } : this.#read(site, object, key);
    this.#sink.onWrite({
      site,
      call: this,
      owner: object,
      key: isCut ? ANY_KEY : key,
      before: before?.value,
      value: after?.value,
      growth: Number(after !== undefined) - Number(before !== undefined),
    });
  }

  #read({ method }: StepSite, object: object, key: unknown): { readonly value: unknown } | undefined {
    return method === undefined || method === "assign"
      ? this.#sink.readMember(object, key)
      : findEntry(object, findKind(object), key);
  }

  #take(site: number): Operands | undefined {
    const operands = this.#operands?.get(site);
    this.#operands?.delete(site);
    return operands;
  }

  #site(index: number): StepSite {
    return this.#sites[index] as StepSite;
  }
}

/** True for a call that has taken nothing out of an array, and put nothing in. */
function isIdle(method: string | undefined, result: unknown, values: readonly unknown[]): boolean {
  if (method === "splice") return values.length <= 2 && (result as readonly unknown[]).length === 0;
  return (method === "pop" || method === "shift") && result === undefined;
}

/** @returns `undefined` for an object that is too large. */
function copyEntries(object: object): Map<unknown, unknown> | undefined {
  const kind = findKind(object);
  if (large.has(object)) return undefined;
  if (countEntries(object, kind) > COPY_MAX) {
    if (kind === "plain") large.add(object);
    return undefined;
  }
  const copy = new Map<unknown, unknown>();
  forEachEntry(object, kind, (key, value) => copy.set(key, value));
  return copy;
}
