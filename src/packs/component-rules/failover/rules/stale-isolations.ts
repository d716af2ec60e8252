import type { Micros, RecordId, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { CheckerFold } from "../../../../lab/checkers/checker.ts";
import { intOf } from "../../../../lab/checkers/views/fields.ts";
import type { ClusterContext } from "../../group/rule.ts";
import type { Assumption } from "../../../../lab/checkers/assumption.ts";

/** The largest epoch by whose word a device has cut a host off. */
interface Last {
  readonly epoch: number;
  readonly host: string;
  readonly record: RecordId;
  readonly time: Micros;
}

export const DEVICE_KEEPS_RUNNING: Assumption = {
  text: "An isolation device keeps running, because it has the newest epoch only in its memory.",
  brokenBy: ["process-end"],
};

/** Records of isolation devices that the rule `no-stale-epoch` reads. */
export const STALE_ISOLATION_TRIGGERS: readonly string[] = ["state:isolates>*"];

/**
 * Epochs at the isolation devices. After a request of a newer leader, a device must obey no older one, whatever the
 * target. A host that asks to be let back acts only for itself.
 */
export class StaleIsolations implements CheckerFold {
  readonly #context: ClusterContext;
  readonly #last = new Map<string, Last>();
  /** What each device knew before its process ended. */
  readonly #forgotten = new Map<string, Last>();

  constructor(context: ClusterContext) {
    this.#context = context;
  }

  on(record: TraceRecord): void {
    if (record.kind !== "state") return;
    const known = this.#last.get(record.node);
    if (record.origin === "world" && record.value === "down" && known !== undefined) {
      this.#forgotten.set(record.node, known);
      this.#last.delete(record.node);
    }
    if (!record.key.startsWith("isolates>") || record.value !== "yes") return;
    const { node, time, id } = record;
    const epoch = intOf(record.fields["epoch"]);
    const host = record.key.slice("isolates>".length);
    const last = known !== undefined && epoch < known.epoch ? known : this.#forgotten.get(node);
    this.#context.judged();
    this.#context.covers(node);
    if (last !== undefined && epoch < last.epoch)
      this.#context.violated(
        {
          record: id,
          time,
          nodes: [node, host],
          message: `${node} cut ${host} off for a leader of epoch ${epoch} at ${formatSeconds(time)}, but it had cut ${last.host} off for one of epoch ${last.epoch} at ${formatSeconds(last.time)}`,
          expected: `a refusal below epoch ${last.epoch}`,
          observed: `epoch ${epoch}`,
          related: [last.record],
          facts: { epoch, floor: last.epoch },
        },
        { assumption: DEVICE_KEEPS_RUNNING, nodes: [node], from: last.time },
      );
    if (known === undefined || epoch > known.epoch) this.#last.set(node, { epoch, host, record: id, time });
  }
}
