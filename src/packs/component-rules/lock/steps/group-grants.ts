import type { CheckerContext } from "../../../../lab/checkers/checker.ts";
import { intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import { reportStep } from "../../../../lab/checkers/wrong-step.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type { Micros, PointRecord, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import { LOCKS } from "../lock-view.ts";

interface Grant {
  readonly token: string;
  /** Its last grant or extension, by the first member that applied it. */
  readonly time: Micros;
  readonly ttlMs: number;
}

/** A Raft group lets only the holder extend or release a lock. It replaces a grant only after its TTL, or when the holder has offered it. */
export class GroupGrants implements TraceListener {
  readonly triggers = ["point:lock.apply", "state:lock>*"];
  readonly #context: CheckerContext;
  readonly #rates;
  readonly #grants = new Map<string, Grant>();
  /** Keys whose holder has passed them on. */
  readonly #offered = new Set<string>();
  #applied = 0;

  constructor(context: CheckerContext) {
    this.#context = context;
    this.#rates = context.views.of(LOCKS).rates;
  }

  on(record: TraceRecord): void {
    if (record.kind === "point" && intOf(record.fields["index"]) > this.#applied) this.#onEntry(record);
    else if (record.kind === "state" && record.fields["reason"] === "offered")
      this.#offered.add(record.key.slice("lock>".length));
  }

  #onEntry(record: PointRecord): void {
    const { fields, time } = record;
    const key = textOf(fields["key"]);
    const token = textOf(fields["token"]);
    const what = textOf(fields["what"]);
    const standing = this.#grants.get(key);
    this.#applied = intOf(fields["index"]);
    if (what === "release") this.#grants.delete(key);
    else this.#grants.set(key, { token, time, ttlMs: intOf(fields["ttlMs"]) });
    const wasOffered = what === "grant" && this.#offered.delete(key);
    if (standing === undefined || standing.token === token || wasOffered) return;
    if (what === "grant") this.#requireEnd(standing, record);
    else
      reportStep(this.#context, record, {
        did: `let token ${token} ${what} the lock "${key}"`,
        although: `it was granted to token ${standing.token}`,
        expected: "a refusal",
      });
  }

  /** Any member may have measured the end, so the fastest clock counts. */
  #requireEnd({ time, ttlMs }: Grant, record: PointRecord): void {
    const ppm = Math.max(...this.#context.run.nodes.map(({ id }) => this.#rates.fastest(id, time)));
    if (((record.time - time) * (1_000_000 + ppm)) / 1_000_000 >= ttlMs * 1_000) return;
    reportStep(this.#context, record, {
      did: `granted the lock "${textOf(record.fields["key"])}" anew`,
      although: `its holder was given ${ttlMs} ms at ${formatSeconds(time)}`,
      expected: "no other grant within the TTL",
    });
  }
}
