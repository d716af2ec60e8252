import { defineChecker, type CheckerContext, type CheckerFold } from "../../../../lab/checkers/checker.ts";
import { mayUseComponent } from "../../../../lab/checkers/facts.ts";
import type { OtherRuns } from "../../../../lab/checkers/other-runs.ts";
import { textOf } from "../../../../lab/checkers/views/fields.ts";
import { leasesView } from "../../../../service/leases.ts";
import type { Micros, PointRecord, RecordId, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import { ProtectedWrites } from "../../effects/judge-calls.ts";
import { QUIET_LINKS } from "../quiet-links.ts";

/** The highest token that a guard has accepted for one key. */
interface Highest {
  readonly fencing: bigint;
  readonly record: RecordId;
  readonly time: Micros;
}

/** Judges the decisions of each `FencingGuard`, over all lives of its node, and the writes that a lock or a fence protects. */
export const noStaleToken = defineChecker("no-stale-token", {
  isAboutServices: true,
  unexercised: "no FencingGuard checked a token, and no lock or fence protected a write",
  title: "Only the current holder writes",
  headline: "A stale fencing token was used",
  rule: "A node stops the writes that a lock or a fence protects once it has lost that lock or has been fenced.",
  details: ["A resource accepts no token below one that it has accepted, also after a restart."],
  needs: ["point:token.*"],
  isAboutLostLeases: true,
  live: "safety",
  triggers: ["point:token.accept", "point:token.reject", "point:token.config"],
  premises: (run) => (mayUseComponent(run, "fencing-guard") ? undefined : "no FencingGuard checked a token"),
  create: (context) => new NoStaleToken(context),
});

class NoStaleToken implements CheckerFold {
  readonly #context: CheckerContext;
  readonly #writes: ProtectedWrites;
  readonly #leases;
  readonly #highest = new Map<string, Highest>();
  /** When each guard was last created. */
  readonly #createdAt = new Map<string, { readonly record: RecordId; readonly time: Micros }>();

  constructor(context: CheckerContext) {
    this.#context = context;
    const links = context.views.of(QUIET_LINKS);
    this.#writes = new ProtectedWrites(context, (from, to) => links.since(from, to));
    this.#leases = context.views.of(leasesView);
  }

  applies(): boolean {
    return this.#writes.isUsed();
  }

  consult(runs: OtherRuns, endTime: Micros): Promise<void> {
    return this.#writes.consult(runs, endTime);
  }

  end(endTime: Micros): void {
    this.#writes.end(endTime);
  }

  on(record: TraceRecord): void {
    if (record.kind !== "point") return;
    const guard = `${record.node} ${textOf(record.fields["name"])}`;
    if (record.name === "token.config") {
      this.#createdAt.set(guard, { record: record.id, time: record.time });
      return;
    }
    const text = textOf(record.fields["fencing"]);
    if (!/^\d+$/.test(text)) return;
    this.#context.judged();
    const holders = this.#context.run.nodes.filter(({ id }) => this.#leases.listWithToken(id, text).length > 0);
    this.#context.covers(record.node, ...holders.map(({ id }) => id));
    if (record.name === "token.accept") this.#onAccept(record, guard, BigInt(text));
  }

  #onAccept(record: PointRecord, guard: string, fencing: bigint): void {
    const { id, time, node, fields } = record;
    const key = `${guard} ${textOf(fields["key"])}`;
    const highest = this.#highest.get(key);
    if (highest === undefined || fencing > highest.fencing) this.#highest.set(key, { fencing, record: id, time });
    if (highest === undefined || fencing >= highest.fencing) return;
    const created = this.#createdAt.get(guard);
    const cause =
      created !== undefined && created.record > highest.record
        ? `. Its guard was created anew at ${formatSeconds(created.time)}: keep one guard, and give it the stored token as highest`
        : "";
    this.#context.violated({
      record: id,
      time,
      nodes: [node],
      message: `${node} accepted fencing token ${fencing} at ${formatSeconds(time)}, although it had accepted ${highest.fencing} at ${formatSeconds(highest.time)}${cause}`,
      expected: `a refusal of tokens below ${highest.fencing}`,
      observed: `token ${fencing} accepted`,
      related: [highest.record],
    });
  }
}
