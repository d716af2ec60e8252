// What each node holds at each moment, as the events of its components say.
import { intOf, textOf } from "../../../lab/checkers/views/fields.ts";
import { maskIds, type CallEvent } from "../../../trace/calls/call.ts";
import { getOrAdd } from "../../../trace/maps.ts";
import type { Micros, PointRecord, RecordId, StateRecord } from "../../../trace/record.ts";

/**
 * `lock`: a grant. `fence`: an open fence. `leader`: the leadership of an election. `open`: an open breaker. `admitted`: a call that a
 * breaker has let through and still waits for.
 */
export type SpanType = "lock" | "fence" | "leader" | "open" | "admitted";

/** A time in which a node holds something. */
export interface Span {
  readonly node: string;
  readonly type: SpanType;
  /** The key of the lock or election, or the name of the fence or breaker. */
  readonly name: string;
  /** The fencing token or epoch, in decimal; `""` for none. */
  readonly token: string;
  readonly begin: CallEvent;
  /** `reason` is that of the component, or {@link PROCESS_ENDED}. */
  end?: CallEvent & { readonly reason: string };
}

export const PROCESS_ENDED = "process ended";

/** The moment at which a call began. Without a record, events of the same time may be before or after it. */
export interface Start {
  readonly time: Micros;
  readonly record?: RecordId;
}

interface Change extends CallEvent {
  readonly spans: readonly Span[];
}

export class Holdings {
  readonly spans: Span[] = [];
  /** By node, and by the state or call that the span stands for. */
  readonly #current = new Map<string, Map<string, Span>>();
  readonly #changes = new Map<string, Change[]>();
  /** By node and token. */
  readonly #byToken = new Map<string, Span[]>();

  /** @returns the span that begins with this record, if any. */
  onState(record: StateRecord): Span | undefined {
    const { node, key, value, fields } = record;
    const [, component = "", name = ""] = /^([^>]*)>?(.*)$/s.exec(key) ?? [];
    const slot = `${key} ${intOf(fields["client"])}`;
    const next = readSpan(component, name, record);
    const old = this.#current.get(node)?.get(slot);
    // A lock is recorded again at each extension.
    if (old !== undefined && old.token === next?.token) return undefined;
    if (old !== undefined) this.#end(slot, record, textOf(fields["reason"]) || value);
    return next && this.#begin(slot, record, next);
  }

  onAdmission(record: PointRecord): Span {
    return this.#begin(nameAdmission(record), record, {
      type: "admitted",
      name: textOf(record.fields["name"]),
      token: "",
    });
  }

  /** @returns the admission that ends with this result. */
  onResult(record: PointRecord): Span | undefined {
    return this.#end(nameAdmission(record), record, textOf(record.fields["result"]));
  }

  onProcessEnd(record: StateRecord): void {
    for (const slot of this.#current.get(record.node)?.keys() ?? []) this.#end(slot, record, PROCESS_ENDED);
  }

  /** The spans of a node at a moment. In doubt, a span counts. */
  listAt(node: string, { time, record }: Start): readonly Span[] {
    const changes = this.#changes.get(node) ?? [];
    if (record !== undefined) return changes[countWhile(changes, (change) => change.record < record) - 1]?.spans ?? [];
    const from = Math.max(0, countWhile(changes, (change) => change.time < time) - 1);
    const around = changes.slice(
      from,
      countWhile(changes, (change) => change.time <= time),
    );
    return [...new Set(around.flatMap(({ spans }) => spans))];
  }

  /** The grants and open fences in which a node had this token. */
  listWithToken(node: string, token: string): readonly Span[] {
    return this.#byToken.get(`${node} ${token}`) ?? [];
  }

  #begin(slot: string, record: StateRecord | PointRecord, held: Pick<Span, "type" | "name" | "token">): Span {
    const { node, time, id } = record;
    const span = { ...held, node, begin: { time, record: id } };
    this.spans.push(span);
    if (isPermit(span) && span.token !== "") getOrAdd(this.#byToken, `${node} ${span.token}`, () => []).push(span);
    getOrAdd(this.#current, node, () => new Map<string, Span>()).set(slot, span);
    this.#noteChange(record);
    return span;
  }

  #end(slot: string, record: StateRecord | PointRecord, reason: string): Span | undefined {
    const current = this.#current.get(record.node);
    const span = current?.get(slot);
    if (span === undefined) return undefined;
    span.end = { time: record.time, record: record.id, reason };
    current?.delete(slot);
    this.#noteChange(record);
    return span;
  }

  #noteChange({ node, time, id }: StateRecord | PointRecord): void {
    const spans = [...(this.#current.get(node)?.values() ?? [])];
    getOrAdd(this.#changes, node, () => []).push({ time, record: id, spans });
  }
}

/** True for a span that permits writes. */
export function isPermit({ type }: Span): boolean {
  return type === "lock" || type === "fence";
}

/** Equal for the spans of one lock, fence or breaker, whatever the ids in its name: `lock order:*`. */
export function nameFamily({ type, name }: Pick<Span, "type" | "name">): string {
  return `${type} ${type === "fence" ? name : maskIds(name.replace(/#\d+$/, ""))}`;
}

export function isBefore(event: CallEvent, { time, record }: Start): boolean {
  return record === undefined ? event.time < time : event.record < record;
}

function readSpan(
  component: string,
  name: string,
  { value, fields }: StateRecord,
): Pick<Span, "type" | "name" | "token"> | undefined {
  if (component === "lock" && value === "held") return { type: "lock", name, token: String(fields["fencing"] ?? "") };
  if (component === "fence" && value === "open" && Number(fields["epoch"]) > 0)
    return { type: "fence", name, token: String(fields["epoch"]) };
  if (component === "role" && value === "leader")
    return { type: "leader", name: textOf(fields["election"]), token: "" };
  return component === "breaker" && value === "open" ? { type: "open", name, token: "" } : undefined;
}

function nameAdmission({ fields }: PointRecord): string {
  return `call ${textOf(fields["name"])} ${String(fields["id"])}`;
}

/** The length of the first part of a list for which a test holds, by binary search. */
function countWhile<Item>(items: readonly Item[], test: (item: Item) => boolean): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (test(items[middle] as Item)) low = middle + 1;
    else high = middle;
  }
  return low;
}
