import { intOf } from "../../../../lab/checkers/views/fields.ts";
import { reportStep } from "../../../../lab/checkers/wrong-step.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type { Micros, TraceRecord } from "../../../../trace/record.ts";
import { rowReader } from "../../../../trace/rows.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { ClusterContext } from "../../group/rule.ts";
import { LEADER_HEARD } from "../../group/views/layouts.ts";
import { CLAIMS, LOGS, WORLD } from "../../group/views/views.ts";

/** Judges a coordinator's return to `healthy` by what its own node has reported, whatever the members and their weights are. */
export class Reintegrations implements TraceListener {
  readonly triggers = [...LEADER_HEARD.triggers, "state:coordinator", "point:raft.restore"];
  readonly rowReaders = [
    rowReader(LEADER_HEARD, ({ member }, { term, leaderCommit }) => {
      if (leaderCommit >= 0 && term >= (this.#claims.term[member] as number)) this.#leaderCommit[member] = leaderCommit;
    }),
  ];
  readonly #context: ClusterContext;
  readonly #claims;
  readonly #logs;
  readonly #world;
  /** −1 in any other state. */
  readonly #resolvedAt: Float64Array;
  /** In the last heartbeat that each member received. */
  readonly #leaderCommit: Float64Array;
  /** Index of each member's last snapshot. It is applied at once, while the view of the logs waits until it is durable. */
  readonly #restored: Float64Array;

  constructor(context: ClusterContext) {
    this.#context = context;
    this.#claims = context.views.of(CLAIMS);
    this.#logs = context.views.of(LOGS);
    this.#world = context.views.of(WORLD);
    this.#resolvedAt = new Float64Array(context.cluster.size).fill(-1);
    this.#leaderCommit = new Float64Array(context.cluster.size);
    this.#restored = new Float64Array(context.cluster.size);
  }

  on(record: TraceRecord): void {
    const member = this.#context.cluster.number(record.node);
    if (member < 0) return;
    if (record.kind === "point") this.#restored[member] = intOf(record.fields["index"]);
    if (record.kind !== "state") return;
    const resolvedAt = this.#resolvedAt[member] as Micros;
    this.#resolvedAt[member] = record.value === "resolved" ? record.time : -1;
    if (record.value !== "healthy" || record.fields["reason"] === "start" || resolvedAt < 0) return;
    const although = this.#findHaste(member, resolvedAt, record.time) ?? this.#findLag(member);
    if (although === undefined) return;
    const expected = "two election timeouts with a quorum, and the leader's data";
    reportStep(this.#context, record, { did: "went back to healthy", although, expected });
  }

  #findHaste(member: number, resolvedAt: Micros, time: Micros): string | undefined {
    const { electionTimeoutMs, pollMs } = this.#context.cluster.of(member);
    const needed = this.#world.shortest(member, 2 * electionTimeoutMs);
    if (time - resolvedAt < needed) return `its split brain was resolved only at ${formatSeconds(resolvedAt)}`;
    const quorum = this.#claims.value(member, "quorum");
    const quorumSince = this.#claims.since(member, "quorum");
    // The quorum is reported at polls, so it may have come one poll earlier, or during a pause.
    const poll = this.#world.longest(member, pollMs + 2);
    if (quorum === "" || this.#world.runningSince(member) > time - needed - poll) return undefined;
    if (quorum === "no") return "it reported no quorum";
    return time - quorumSince < needed - poll
      ? `it reported a quorum only from ${formatSeconds(quorumSince)} on`
      : undefined;
  }

  #findLag(member: number): string | undefined {
    if (this.#claims.isLeader(member))
      return this.#claims.value(member, "fence") === "fenced" ? "it leads and is still fenced" : undefined;
    const replica = this.#claims.value(member, "replica");
    if (this.#context.cluster.isAsync)
      return replica === "streaming" ? undefined : `it did not follow the primary (replica=${replica})`;
    const commit = Math.max(this.#logs.commit(member), this.#restored[member] as number);
    const leaderCommit = this.#leaderCommit[member] as number;
    return commit < leaderCommit ? `it had ${commit} of the leader's ${leaderCommit} committed entries` : undefined;
  }
}
