import { intOf } from "../../../../lab/checkers/views/fields.ts";
import { reportStep } from "../../../../lab/checkers/wrong-step.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type { Micros, SentRecord, TraceRecord } from "../../../../trace/record.ts";
import { rowReader, type RowHead } from "../../../../trace/rows.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { ClusterContext } from "../../group/rule.ts";
import { sideWithoutQuorum } from "../../group/views/config-view.ts";
import { LEADER_MESSAGE } from "../../group/views/layouts.ts";
import { CLAIMS, CONFIGS, WORLD } from "../../group/views/views.ts";

/** A hold-down lasts for five election timeouts or more, and lapses after four without a leader. */
const HOLD_DOWN_TIMEOUTS = 4;
const SLACK: Micros = 20_000;

interface Candidate {
  coordinator: string;
  reintegratedAt: Micros;
  /** Its last pre-vote, and those who granted it. */
  term: number;
  readonly grantedBy: Set<number>;
}

/** Judges who campaigns, and that an unhealthy leader goes. */
export class Campaigns implements TraceListener {
  readonly triggers = [
    ...LEADER_MESSAGE.triggers,
    "sent:raft.pre-vote",
    "sent:raft.vote",
    "delivered:raft.pre-vote-reply",
    "state:coordinator",
  ];
  readonly rowReaders = [rowReader(LEADER_MESSAGE, (head) => this.#onLeading(head))];
  readonly #context: ClusterContext;
  readonly #claims;
  readonly #configs;
  readonly #world;
  readonly #candidates: readonly Candidate[];

  constructor(context: ClusterContext) {
    this.#context = context;
    this.#claims = context.views.of(CLAIMS);
    this.#configs = context.views.of(CONFIGS);
    this.#world = context.views.of(WORLD);
    this.#candidates = context.cluster.ids.map(() => ({
      coordinator: "",
      reintegratedAt: -Infinity,
      term: -1,
      grantedBy: new Set(),
    }));
  }

  on(record: TraceRecord): void {
    const { cluster } = this.#context;
    const member = cluster.number(record.node);
    const candidate = this.#candidates[member];
    if (candidate === undefined) return;
    if (record.kind === "state") {
      const isBack =
        record.value === "healthy" && candidate.coordinator === "resolved" && record.fields["reason"] !== "start";
      if (isBack) candidate.reintegratedAt = record.time;
      candidate.coordinator = record.value;
    } else if (record.kind === "delivered") {
      const { granted, asked } = record.message;
      if (granted === true && asked === candidate.term) candidate.grantedBy.add(cluster.number(record.from));
    } else if (record.kind === "sent" && record.message.type === "raft.vote") this.#onVote(member, candidate, record);
    else if (record.kind === "sent") this.#onPreVote(member, candidate, record);
  }

  #onPreVote(member: number, candidate: Candidate, record: SentRecord): void {
    const term = intOf(record.message["term"]);
    if (term !== candidate.term) candidate.grantedBy.clear();
    candidate.term = term;
    const although = this.#findObstacle(member, candidate, record.time);
    if (although !== undefined)
      reportStep(this.#context, record, { did: `campaigned for term ${term}`, although, expected: "no campaign" });
  }

  #findObstacle(member: number, { reintegratedAt }: Candidate, time: Micros): string | undefined {
    const { isWitness, electionTimeoutMs } = this.#context.cluster.of(member);
    const { voters, old, index } = this.#configs.of(member);
    if (!voters.members.includes(member) && old?.members.includes(member) !== true) return "it is no voter";
    if (isWitness && index === 0) return "it is a witness";
    const isUnhealthy = this.#claims.value(member, "health") === "unhealthy";
    if (isUnhealthy && !this.#context.cluster.isService) return "it is unhealthy";
    const holdDown = this.#world.shortest(member, HOLD_DOWN_TIMEOUTS * electionTimeoutMs);
    // A program that wires up a coordinator itself need not hold its node down.
    const isHeldDown =
      !this.#context.cluster.isService &&
      reintegratedAt >= this.#world.upSince(member) &&
      time - reintegratedAt < holdDown;
    return isHeldDown ? `it came back from a split brain only at ${formatSeconds(reintegratedAt)}` : undefined;
  }

  #onVote(member: number, candidate: Candidate, record: SentRecord): void {
    const term = intOf(record.message["term"]);
    const has = (voter: number): boolean =>
      voter === member || (candidate.term === term && candidate.grantedBy.has(voter));
    const configs = this.#configs.since(member, this.#world.upSince(member));
    if (configs.some((config) => sideWithoutQuorum(config, has) === undefined)) return;
    reportStep(this.#context, record, {
      did: `raised its term to ${term}`,
      although: "no majority had granted its pre-vote",
      expected: "a majority of pre-votes first",
    });
  }

  /** A transfer under way may have to fail before its own one does, and each begins at a poll. */
  #onLeading(head: RowHead): void {
    const { member, time } = head;
    const claims = this.#claims;
    if (this.#context.cluster.isService) return;
    if (claims.value(member, "health") !== "unhealthy" || claims.value(member, "shutdown") !== "") return;
    const { electionTimeoutMs, pollMs } = this.#context.cluster.of(member);
    const unhealthySince = claims.since(member, "health");
    const since = Math.max(unhealthySince, claims.since(member, "role"), this.#world.runningSince(member));
    if (time - since <= this.#world.longest(member, 2 * (electionTimeoutMs + pollMs)) + SLACK) return;
    reportStep(this.#context, head, {
      did: "still led",
      although: `it has been unhealthy since ${formatSeconds(unhealthySince)}`,
      expected: "a transfer or a step-down within two election timeouts and two polls",
    });
  }
}
