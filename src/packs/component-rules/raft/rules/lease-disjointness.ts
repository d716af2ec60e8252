import { seesRaftSteps } from "../visible-steps.ts";
import type { StateRecord, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { CheckerFold } from "../../../../lab/checkers/checker.ts";
import { intOf } from "../../../../lab/checkers/views/fields.ts";
import { LEASES } from "../../group/views/views.ts";
import { defineClusterRule, type ClusterContext, RAFT, DATABASE } from "../../group/rule.ts";
import { LeaderLeases } from "../steps/leader-leases.ts";
import { VoterPromises } from "../steps/voter-promises.ts";
import { ON_TIME, LEASE_ASSUMPTIONS } from "../../group/assumptions.ts";
import { SERVER_LOSSES } from "../../lock/server-losses.ts";

/** Why leases promise nothing in this run; `undefined` when they do. */
export function leasePrecondition(_run: unknown, cluster: { readonly usesLeases: boolean }): string | undefined {
  return cluster.usesLeases ? undefined : "leases are off";
}

export const leaseDisjointness = defineClusterRule("lease-disjointness", {
  invariant: "I07",
  unexercised: "no lease was held",
  title: "Leases never overlap",
  headline: "Two nodes held a lease at once",
  rule: "Two nodes never hold a valid lease at the same time.",
  details: [
    "This needs clocks that run at nearly the same rate, by default within 1 %.",
    "A voter supports no rival for one election timeout after a message of its leader, or after a restart.",
    "A leader has no lease while it hands over.",
  ],
  needs: [...RAFT, ...DATABASE],
  assumptions: [...LEASE_ASSUMPTIONS, ON_TIME],
  triggers: ["state:lease"],
  premises: leasePrecondition,
  create: (context) => new LeaseDisjointness(context),
});

class LeaseDisjointness implements CheckerFold {
  readonly #context: ClusterContext;
  readonly #leases;

  constructor(context: ClusterContext) {
    this.#context = context;
    if (seesRaftSteps(context, "the promises of voters")) context.views.addStep(new VoterPromises(context));
    if (context.cluster.has("raft")) context.views.addStep(new LeaderLeases(context));
    this.#leases = context.views.of(LEASES);
    context.views.of(SERVER_LOSSES);
  }

  on(record: TraceRecord): void {
    if (record.kind !== "state") return;
    const member = this.#context.cluster.number(record.node);
    if (member < 0 || record.key !== "lease" || record.value !== "valid") return;
    this.#context.judged();
    for (let other = 0; other < this.#context.cluster.size; other++) {
      if (other !== member && this.#leases.isHeld(other, record.time)) this.#overlap(record, other);
    }
  }

  #overlap(record: StateRecord, other: number): void {
    const id = this.#context.cluster.id(other);
    const until = this.#leases.until(other, record.time);
    const end =
      until === Infinity
        ? `is held on beyond its deadline at ${formatSeconds(this.#leases.deadline(other))}`
        : `lasts until ${formatSeconds(until)}`;
    const term = intOf(record.fields["term"]);
    this.#context.violated(
      {
        record: record.id,
        time: record.time,
        nodes: [id, record.node],
        message: `${record.node} got a lease of term ${term} at ${formatSeconds(record.time)}, but the lease of ${id} of term ${this.#leases.term(other)}, held since ${formatSeconds(this.#leases.since(other))}, ${end}`,
        expected: `no lease before that of ${id} has ended`,
        observed: `two leases at ${formatSeconds(record.time)}`,
        facts: { term, otherTerm: this.#leases.term(other) },
      },
      ...this.#leases.exposeLateHolder(other, record.time),
    );
  }
}
