import type { Micros } from "../../../../trace/record.ts";
import { rowReader, type RecordPlace } from "../../../../trace/rows.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { CheckerFold } from "../../../../lab/checkers/checker.ts";
import { livenessPrecondition } from "./leader-exists.ts";
import type { VoterSide } from "../../group/views/config-view.ts";
import { APPEND, COMMIT } from "../../group/views/layouts.ts";
import { COMMITS, CONFIGS, CONTACTS, WORLD, CLUSTER_TICKS } from "../../group/views/views.ts";
import { defineClusterRule, type ClusterContext } from "../../group/rule.ts";

/** Election timeouts in which something must be committed: ten in which a leader may try, and as many as an election may take. */
const TIMEOUTS = 20;

/**
 * Time counts while the leader runs undisturbed and reaches a quorum, itself included, of voters that are undisturbed too, each without
 * a gap: a quorum of the configuration in force at the leader, of both sides while the group changes, and of those that answer from the
 * disk which their votes are on. A new leader inherits what waited, and has two election timeouts of its own.
 */
export const quorumCommits = defineClusterRule("quorum-commits", {
  invariant: "I51",
  unexercised: "nothing was to be committed",
  title: "A connected quorum commits",
  headline: "A connected majority stopped committing writes",
  rule: "While a leader and a quorum are connected and stable, at least one waiting entry is committed within 20 election timeouts.",
  takesBound: true,
  triggers: ["state:role", "point:raft.append", "point:raft.commit", "point:raft.config"],
  premises: livenessPrecondition,
  create: (context) => new QuorumCommits(context),
});

class QuorumCommits implements CheckerFold {
  readonly #context: ClusterContext;
  readonly #world;
  readonly #commits;
  readonly #configs;
  readonly #contacts;
  readonly #limit: Micros;
  readonly #deadline;
  /** Start of the wait that the deadline belongs to. */
  #waitingSince: Micros = Infinity;
  #leader = -1;
  #lastRecord = -1;
  /** Something waits and could not be committed when its time was over: asked again once the world has changed. */
  #isParked = false;
  readonly rowReaders = [rowReader(APPEND, (head) => this.on(head)), rowReader(COMMIT, (head) => this.on(head))];

  constructor(context: ClusterContext) {
    const { views, cluster } = context;
    this.#context = context;
    this.#world = views.of(WORLD);
    this.#commits = views.of(COMMITS);
    this.#configs = views.of(CONFIGS);
    this.#contacts = views.of(CONTACTS);
    this.#limit = context.bound(TIMEOUTS * cluster.electionTimeout);
    this.#deadline = views.timetable(CLUSTER_TICKS).create((due) => this.#onDue(due));
    context.awaits(this.#deadline, "a commit", () => this.#countsFrom() === Infinity);
    this.#world.watch({
      after: (time) => {
        if (this.#isParked) this.#arm(time);
      },
    });
  }

  on(record: RecordPlace): void {
    const { waitingSince, leader } = this.#commits;
    if (waitingSince === this.#waitingSince && leader === this.#leader) return;
    if (waitingSince !== this.#waitingSince && this.#waitingSince !== Infinity) this.#context.judged();
    this.#waitingSince = waitingSince;
    this.#leader = leader;
    this.#lastRecord = record.id;
    this.#arm(waitingSince);
  }

  /** Since when the time really counts is worked out when it is over: hardly ever. */
  #arm(from: Micros): void {
    this.#isParked = false;
    if (from === Infinity) this.#deadline.cancel();
    else this.#deadline.arm(this.#dueAfter(from));
  }

  #dueAfter(from: Micros): Micros {
    return Math.max(from + this.#limit, this.#commits.leaderSince + 2 * this.#context.cluster.electionTimeout);
  }

  /** Since when something has waited and could have been committed; `Infinity` while it could not. */
  #countsFrom(): Micros {
    const { leader, waitingSince } = this.#commits;
    if (leader < 0 || waitingSince === Infinity) return Infinity;
    const { voters, old } = this.#configs.of(leader);
    return Math.max(
      waitingSince,
      this.#calmSince(leader),
      this.#quorumSince(leader, voters),
      old === undefined ? 0 : this.#quorumSince(leader, old),
    );
  }

  /** Since when a quorum of this side, each of it without a gap, could have answered the leader. */
  #quorumSince(leader: number, { members, disks, weights, total }: VoterSide): Micros {
    const since = members.map((voter, i) => {
      if (voter === leader) return 0;
      return this.#contacts.diskOf(leader, voter) === disks[i] ? this.#steadySince(leader, voter) : Infinity;
    });
    const order = members.map((_, i) => i).sort((a, b) => (since[a] as Micros) - (since[b] as Micros) || a - b);
    let weight = 0;
    for (const i of order) {
      weight += weights[i] as number;
      if (weight * 2 > total) return since[i] as Micros;
    }
    return Infinity;
  }

  #steadySince(leader: number, voter: number): Micros {
    return Math.max(this.#world.reachableSince(leader, voter), this.#calmSince(voter));
  }

  #calmSince(member: number): Micros {
    return Math.max(this.#world.runningSince(member), this.#world.calmSince(member));
  }

  #onDue(due: Micros): void {
    const from = this.#countsFrom();
    this.#isParked = from === Infinity;
    if (this.#isParked) return;
    if (this.#dueAfter(from) > due) {
      this.#arm(from);
      return;
    }
    const leader = this.#context.cluster.id(this.#commits.leader);
    this.#context.judged();
    this.#context.violated({
      record: this.#lastRecord,
      time: due,
      nodes: [leader],
      message: `${leader} leads and has been connected with a quorum since ${formatSeconds(from)}, but nothing has been committed since ${formatSeconds(this.#commits.waitingSince)} although it has pending entries`,
      expected: `a commit within ${formatSeconds(this.#limit)}`,
      observed: `none for ${formatSeconds(due - this.#commits.waitingSince)}`,
    });
  }
}
