// When each breaker was open, and which calls it admitted.
import { textOf } from "../../../lab/checkers/views/fields.ts";
import { maskIds, type CallEvent } from "../../../trace/calls/call.ts";
import type { PointRecord, RecordId, StateRecord } from "../../../trace/record.ts";

/** A time in which a breaker is open, or waits for a call that it has let through. */
export interface BreakerSpan {
  readonly node: string;
  readonly name: string;
  readonly begin: CallEvent;
  /** `result` is what the breaker counted for an admitted call. */
  end?: CallEvent & { readonly result: string };
}

export class BreakerLog {
  readonly openings: BreakerSpan[] = [];
  readonly admissions: BreakerSpan[] = [];
  /** By the record of an admission or refusal: the breakers that its event had asked until then. */
  readonly asked = new Map<RecordId, readonly string[]>();
  /** By node, and by the state or call that the span stands for. */
  readonly #current = new Map<string, Map<string, BreakerSpan>>();
  #lastAsked: PointRecord | undefined;

  onState(record: StateRecord): void {
    const { node, key, value } = record;
    if (value !== "open") this.#end(key, record);
    else if (this.#current.get(node)?.has(key) !== true)
      this.openings.push(this.#begin(key, record, key.slice("breaker>".length)));
  }

  onPoint(record: PointRecord): void {
    const name = textOf(record.fields["name"]);
    const slot = `call ${name} ${String(record.fields["id"])}`;
    if (record.name === "breaker.result") return this.#end(slot, record);
    if (record.name === "breaker.call") this.admissions.push(this.#begin(slot, record, name));
    const earlier = (this.#lastAsked?.cause === record.cause ? this.asked.get(this.#lastAsked.id) : undefined) ?? [];
    this.asked.set(record.id, earlier.includes(name) ? earlier : [...earlier, name]);
    this.#lastAsked = record;
  }

  onProcessEnd(record: StateRecord): void {
    for (const slot of this.#current.get(record.node)?.keys() ?? []) this.#end(slot, record);
  }

  #begin(slot: string, { node, time, id }: StateRecord | PointRecord, name: string): BreakerSpan {
    const span = { node, name, begin: { time, record: id } };
    this.#current.getOrInsertComputed(node, () => new Map<string, BreakerSpan>()).set(slot, span);
    return span;
  }

  #end(slot: string, { node, time, id, fields }: StateRecord | PointRecord): void {
    const current = this.#current.get(node);
    const span = current?.get(slot);
    if (span !== undefined) span.end = { time, record: id, result: textOf(fields["result"]) };
    current?.delete(slot);
  }
}

/** Equal for the breakers of one dependency, whatever the ids in their names: `tenant:*`. */
export function nameBreakerFamily(name: string): string {
  return maskIds(name.replace(/#\d+$/, ""));
}
