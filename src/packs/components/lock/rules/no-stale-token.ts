import { defineChecker, type CheckerContext, type CheckerFold } from "../../../../lab/checkers/checker.ts";
import { mayUseComponent } from "../../../../lab/checkers/facts.ts";
import { textOf } from "../../../../lab/checkers/views/fields.ts";
import type { Micros, PointRecord, RecordId, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../trace/units.ts";
import { LateWriters } from "../steps/late-writers.ts";

/** The highest token that a guard has accepted for one key. */
interface Highest {
  readonly fencing: bigint;
  readonly record: RecordId;
  readonly time: Micros;
}

/** Judges the decisions of each `FencingGuard`, over all lives of its node, and the nodes whose tokens reach it. */
export const noStaleToken = defineChecker("no-stale-token", {
  unexercised: "no FencingGuard checked a token",
  title: "No stale fencing token is used",
  headline: "A stale fencing token was used",
  rule: "A FencingGuard accepts no token below one that it has accepted, also after a restart. A node stops writing with a token once it has lost that lock or has been fenced.",
  needs: ["point:token.*"],
  live: "safety",
  triggers: ["point:token.accept", "point:token.reject", "point:token.config"],
  premises: (run) => (mayUseComponent(run, "fencing-guard") ? undefined : "no FencingGuard checked a token"),
  create: (context) => new NoStaleToken(context),
});

class NoStaleToken implements CheckerFold {
  readonly #context: CheckerContext;
  readonly #writers: LateWriters;
  readonly #highest = new Map<string, Highest>();
  /** When each guard was last created. */
  readonly #createdAt = new Map<string, { readonly record: RecordId; readonly time: Micros }>();

  constructor(context: CheckerContext) {
    this.#context = context;
    this.#writers = new LateWriters(context);
    context.views.addStep(this.#writers);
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
    this.#context.covers(record.node);
    for (const holder of this.#writers.listHolders(text)) this.#context.covers(holder);
    if (record.name === "token.accept") this.#onAccept(record, guard, BigInt(text));
    this.#writers.onCheck(record, guard);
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
