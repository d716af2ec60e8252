import type { CheckerFold } from "../../../../lab/checkers/checker.ts";
import { intOf } from "../../../../lab/checkers/views/fields.ts";
import type { Micros, StateRecord, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import { exposeToDelays } from "../../group/assumptions.ts";
import type { ClusterContext } from "../../group/rule.ts";
import { CLAIMS, WORLD } from "../../group/views/views.ts";

const SLACK: Micros = 20_000;

/**
 * The part of `detector-truth` about an election other than Raft. A detector that has found a split must end the leadership: an
 * election whose `demoteFromLeader` does nothing keeps its node fenced, and keeps every other node from taking over.
 */
export class LostLeadership implements CheckerFold {
  readonly #context: ClusterContext;
  readonly #claims;
  readonly #world;
  readonly #deadlines;
  /** The last detection of each member. */
  readonly #detections: (StateRecord | undefined)[] = [];
  readonly #terms: number[] = [];

  constructor(context: ClusterContext) {
    const { views, cluster } = context;
    this.#context = context;
    this.#claims = views.of(CLAIMS);
    this.#world = views.of(WORLD);
    this.#deadlines = cluster.ids.map((_, member) => views.timetable().create((due) => this.#onDue(member, due)));
  }

  on(record: TraceRecord): void {
    const member = this.#context.cluster.number(record.node);
    if (member < 0 || record.kind !== "state") return;
    if (record.key === "role") this.#terms[member] = intOf(record.fields["term"]);
    if (record.key !== "coordinator" || record.value !== "split_brain_detected") return;
    this.#context.judged();
    this.#detections[member] = { ...record, fields: { term: this.#terms[member] ?? -1 } };
    this.#deadlines[member]?.arm(record.time + this.#findLimit(member));
  }

  /** The coordinator's time for a fence, and two polls. */
  #findLimit(member: number): Micros {
    const { electionTimeoutMs, pollMs } = this.#context.cluster.of(member);
    return this.#context.bound(this.#world.longest(member, 2 * electionTimeoutMs + 200 + 2 * pollMs)) + SLACK;
  }

  #onDue(member: number, due: Micros): void {
    const { id, node, time, fields } = this.#detections[member] as StateRecord;
    const stillLeads = this.#claims.isLeader(member) && this.#claims.term[member] === fields["term"];
    if (!stillLeads || this.#world.runningSince(member) > time) return;
    const violation = {
      record: id,
      time: due,
      nodes: [node],
      message: `${node} still leads at ${formatSeconds(due)}, although its detector found a split brain at ${formatSeconds(time)} and asked the election to demote it`,
      expected: "an election whose demoteFromLeader() ends the leadership",
      observed: "role=leader",
    };
    this.#context.violated(violation, exposeToDelays(node, time));
  }
}
