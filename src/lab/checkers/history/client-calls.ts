import type { CompleteRecord, InvokeRecord, Micros, RecordId } from "../../../trace/record.ts";
import { OpenCalls } from "../../../trace/open-calls.ts";
import type { Plain } from "../../../trace/plain.ts";
import type { Value } from "../../../history/operation.ts";
import type { NodeFacts, RunFacts } from "../facts.ts";
import { configEntry } from "../views/fields.ts";

/** Records of operations of the key-value store's clients. */
export const CLIENT_CALL_TRIGGERS = ["invoke:read", "invoke:write", "complete"] as const;

/** A client's operation that has begun. */
export interface ClientCall<Note> {
  readonly client: string;
  readonly isWrite: boolean;
  readonly key: string;
  /** Value to write; `null` for a read. */
  readonly value: Value;
  readonly record: RecordId;
  readonly time: Micros;
  /** Data of the checker about this call. */
  readonly note: Note;
}

/** Pairs the records of the clients of a key-value store to operations. */
export class ClientCalls<Note> {
  readonly #clients: ReadonlySet<string>;
  readonly #pending = new OpenCalls<ClientCall<Note>>();

  constructor(run: RunFacts) {
    this.#clients = new Set(run.nodes.filter((node) => recordsAs(node, "kv")).map(({ id }) => id));
  }

  /** An operation begins, if it is one of these. */
  begin(record: InvokeRecord, note: (key: string) => Note): void {
    const { node: client, key, id, time } = record;
    if (!this.#clients.has(client) || (record.name !== "read" && record.name !== "write")) return;
    const isWrite = record.name === "write";
    const value = isWrite ? valueOf((record.value as { readonly value?: Plain } | null)?.value ?? null) : null;
    this.#pending.add(id, { client, isWrite, key, value, record: id, time, note: note(key) });
  }

  /** The operation that ends; `undefined` when it is none of these. */
  end(record: CompleteRecord): ClientCall<Note> | undefined {
    return this.#pending.take(record.invoke);
  }

  /** Operations that have not ended. */
  open(): Iterable<ClientCall<Note>> {
    return this.#pending.all();
  }
}

/** A value as it is compared: structures by their text. */
export function valueOf(value: Plain): Value {
  return typeof value === "object" && value !== null ? JSON.stringify(value) : value;
}

/** True if a node is a client that records this kind of history. */
export function recordsAs({ role, program, config }: NodeFacts, history: "kv" | "sessions"): boolean {
  return role === "client" && (program === `${history}-client` || configEntry(config, "history") === history);
}

/** Premise of rules about reads and writes of a key-value store. */
export function needsKeys({ nodes }: RunFacts): string | undefined {
  return nodes.some((node) => recordsAs(node, "kv")) ? undefined : "no client reads and writes keys";
}
