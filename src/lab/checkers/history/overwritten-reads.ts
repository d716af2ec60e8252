// Finds reads of overwritten values for any service, from the history of its clients alone.
import { describeValue } from "../../../history/linearizability/model.ts";
import type { Value } from "../../../history/linearizability/operation.ts";
import type { CompleteRecord, Micros, RecordId, TraceRecord } from "../../../trace/record.ts";
import { formatSeconds } from "../../../text/units.ts";
import type { CheckerContext, CheckerFold, CheckerOptions } from "../checker.ts";
import { REGISTER_CALL_TRIGGERS, needsKeys, NO_READ_AFTER_WRITE } from "./history-kinds.ts";
import { historyView, type RecordedOperations, type RegisterCall } from "./recorded-operations.ts";

const common = {
  needs: ["invoke:read", "invoke:write"],
  triggers: REGISTER_CALL_TRIGGERS,
  premises: needsKeys,
  unexercised: NO_READ_AFTER_WRITE,
};

/** Options for a rule by which a read must see the acknowledged writes of all clients. */
export const SEES_ALL_WRITES: Partial<CheckerOptions> = {
  ...common,
  rule: "A read never returns a value that an acknowledged write had replaced before the read began.",
  create: (context) => new OverwrittenReads(context, () => ""),
};

/** A read must see the acknowledged writes of its own client. */
export const SEES_OWN_WRITES: Partial<CheckerOptions> = {
  ...common,
  rule: "After an acknowledged write, a client never reads a value that its write had replaced.",
  create: (context) => new OverwrittenReads(context, (client) => client),
};

interface AcknowledgedWrite {
  readonly call: RegisterCall;
  readonly record: RecordId;
  readonly time: Micros;
}

/** All writes of one value to one key. */
interface Source {
  /** Writes that are open, or whose outcome is unknown. They may take effect at any later time. */
  pending: number;
  /** Record of the last acknowledgement; −1 for none. */
  acknowledged: RecordId;
}

interface Key {
  readonly sources: Map<Value, Source>;
  /** The acknowledged write that began last, for each scope. */
  readonly floors: Map<string, AcknowledgedWrite>;
}

/**
 * A read is stale if every write of its value was acknowledged before another write began, and that one was acknowledged before
 * the read began. Writes that overlap may take effect in either order. A value without a write is the key's initial one.
 */
class OverwrittenReads implements CheckerFold {
  readonly #context: CheckerContext;
  readonly #scopeOf: (client: string) => string;
  readonly #history: RecordedOperations;
  /** For each open read, the write that it must see. */
  readonly #floorsOfReads = new Map<RegisterCall, AcknowledgedWrite | undefined>();
  readonly #keys = new Map<string, Key>();

  /** @param scopeOf  A read must see the writes of the clients with its own scope. */
  constructor(context: CheckerContext, scopeOf: (client: string) => string) {
    this.#context = context;
    this.#scopeOf = scopeOf;
    this.#history = context.views.of(historyView);
  }

  on(record: TraceRecord): void {
    const call = this.#history.findRegisterCall(record);
    if (call === undefined) return;
    const { isWrite } = call.access;
    if (record.kind === "invoke") {
      if (isWrite) this.#openSource(call).pending++;
      else this.#floorsOfReads.set(call, this.#keys.get(record.key)?.floors.get(this.#scopeOf(record.node)));
    } else if (record.kind === "complete") {
      const floor = this.#floorsOfReads.get(call);
      this.#floorsOfReads.delete(call);
      if (isWrite) this.#endWrite(call, record);
      else if (floor !== undefined && record.outcome === "ok") this.#judge(call, floor, record);
    }
  }

  #openSource({ invoke: { key: name }, access: { value } }: RegisterCall): Source {
    const key = this.#keys.get(name) ?? { sources: new Map<Value, Source>(), floors: new Map() };
    const source = key.sources.get(value) ?? { pending: 0, acknowledged: -1 };
    this.#keys.set(name, key);
    key.sources.set(value, source);
    return source;
  }

  #endWrite(call: RegisterCall, { outcome, id, time }: CompleteRecord): void {
    const source = this.#openSource(call);
    if (outcome !== "info") source.pending--;
    if (outcome !== "ok") return;
    source.acknowledged = id;
    const floors = this.#keys.get(call.invoke.key)?.floors;
    const scope = this.#scopeOf(call.invoke.node);
    if (call.first.id > (floors?.get(scope)?.call.first.id ?? -1)) floors?.set(scope, { call, record: id, time });
  }

  #judge(call: RegisterCall, floor: AcknowledgedWrite, read: CompleteRecord): void {
    this.#context.judged();
    const value = call.access.value;
    const { pending = 0, acknowledged = -1 } = this.#keys.get(call.invoke.key)?.sources.get(value) ?? {};
    if (pending > 0 || acknowledged > floor.call.first.id) return;
    const got = describeValue(value);
    const wanted = describeValue(floor.call.access.value);
    const age = acknowledged < 0 ? "no successful write has that value" : "that value is older";
    this.#context.violated({
      record: read.id,
      time: read.time,
      nodes: [call.invoke.node],
      message: `${call.invoke.node} read ${got} from "${call.invoke.key}" between ${formatSeconds(call.invoke.time)} and ${formatSeconds(read.time)}. The write of ${wanted} by ${floor.call.invoke.node} was acknowledged at ${formatSeconds(floor.time)}, and ${age}`,
      expected: `${wanted}, or a later value`,
      observed: got,
      related: acknowledged < 0 ? [floor.record] : [acknowledged, floor.record],
      facts: { key: call.invoke.key },
    });
  }
}
