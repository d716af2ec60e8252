import type { DeliveredRecord, Micros, SentRecord, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { CheckerFold } from "../../../../lab/checkers/checker.ts";
import type { Deadline } from "../../../../lab/checkers/views/deadlines.ts";
import { intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import { CLAIMS, WORLD, CLUSTER_TICKS } from "../../group/views/views.ts";
import type { ClusterContext } from "../../group/rule.ts";
import { exposeToDelays } from "../../group/assumptions.ts";
import type { Violation } from "../../../../results/verdict.ts";
import type { RecordPlace } from "../../../../trace/rows.ts";

export const STORE_TRIGGERS = ["sent:redis.request", "delivered:redis.reply"] as const;

/** From the end of a lease to the word that says so. */
const GRACE: Micros = 20_000;

interface Asker {
  /** When each question that has no answer was first sent, by session and number. */
  readonly asked: Map<string, Micros>;
  /** When the youngest question was first sent that the store has answered; −1 for none. */
  answeredAsked: Micros;
  /** The same, at the last judgement. */
  judgedFor: Micros;
  readonly due: Deadline;
}

/**
 * The part of {@link cutOffLeaderStops} about leases of a store. A lease cannot be younger than the last request that
 * the store answered to its holder. The rule reads the messages themselves, so it also detects a link that swallows
 * everything.
 */
export class LeaseHolderStops implements CheckerFold {
  readonly #context: ClusterContext;
  readonly #world;
  readonly #claims;
  readonly #askers: readonly Asker[];

  constructor(context: ClusterContext) {
    const { views, cluster } = context;
    this.#context = context;
    this.#world = views.of(WORLD);
    this.#claims = views.of(CLAIMS);
    this.#askers = cluster.ids.map((_, member) => ({
      asked: new Map<string, Micros>(),
      answeredAsked: -1,
      judgedFor: -1,
      due: views.timetable(CLUSTER_TICKS).create((due) => this.#stillWritable(member, due)),
    }));
    // A pause delays a node's word, not what its gate may do afterwards.
    this.#world.watch({ after: (time) => this.#askers.forEach((asker, member) => this.#arm(member, asker, time)) });
  }

  on(record: TraceRecord): void {
    const member = this.#context.cluster.number(record.node);
    const asker = this.#askers[member];
    if (asker === undefined) return;
    if (record.kind === "sent") this.#onAsked(asker, record);
    else if (record.kind === "delivered") this.#onAnswer(member, asker, record);
    else if (record.kind === "point") this.#onAccept(member, asker, record);
    else if (record.kind === "state") this.#onWritable(member, asker, record.value === "yes", record.time);
  }

  #onAsked({ asked }: Asker, { message, time }: SentRecord): void {
    const name = nameOf(message);
    if (!asked.has(name)) asked.set(name, time);
  }

  #onAnswer(member: number, asker: Asker, { message, time }: DeliveredRecord): void {
    const name = nameOf(message);
    const asked = asker.asked.get(name);
    asker.asked.delete(name);
    if (asked === undefined || asked <= asker.answeredAsked) return;
    asker.answeredAsked = asked;
    this.#arm(member, asker, time);
  }

  #onAccept(member: number, asker: Asker, record: TraceRecord): void {
    const until = this.#until(member, asker);
    if (record.time <= until) return;
    this.#judge(asker);
    this.#context.violated(this.#describe(member, record, "accepted a write"));
  }

  #onWritable(member: number, asker: Asker, isWritable: boolean, time: Micros): void {
    this.#arm(member, asker, time);
    if (isWritable) return;
    // It stopped by itself when it had gone without an answer for most of a lease: that is what is asked of it.
    const silentFor = time - asker.answeredAsked;
    const isLate = 4 * silentFor > 3 * this.#lease(member) && time <= this.#until(member, asker) + GRACE;
    if (asker.answeredAsked >= 0 && isLate && this.#claims.since(member, "writable") === time) this.#judge(asker);
  }

  #arm(member: number, asker: Asker, time: Micros): void {
    if (this.#claims.value(member, "writable") !== "yes" || !this.#world.isRunning(member)) asker.due.cancel();
    else asker.due.arm(Math.max(this.#until(member, asker), this.#world.runningSince(member), time) + GRACE);
  }

  #stillWritable(member: number, due: Micros): void {
    const asker = this.#askers[member] as Asker;
    this.#judge(asker);
    const place = { id: this.#claims.record(member, "writable"), time: due, node: this.#context.cluster.id(member) };
    this.#context.violated(this.#describe(member, place, "still says writable=yes"), exposeToDelays(place.node));
  }

  #judge(asker: Asker): void {
    if (asker.judgedFor === asker.answeredAsked) return;
    asker.judgedFor = asker.answeredAsked;
    this.#context.judged();
  }

  #lease(member: number): Micros {
    return this.#context.bound(this.#world.longest(member, this.#context.cluster.of(member).leaseMs + 1));
  }
  #until(member: number, { answeredAsked }: Asker): Micros {
    return answeredAsked + this.#lease(member);
  }

  #describe(member: number, { id: record, time, node: id }: RecordPlace, what: string): Violation {
    const asker = this.#askers[member] as Asker;
    const until = this.#until(member, asker);
    return {
      record,
      time,
      nodes: [id],
      message: `${id} ${what} at ${formatSeconds(time)}, but the last question that its lease's store has answered is of ${formatSeconds(Math.max(0, asker.answeredAsked))}`,
      expected: `no write after ${formatSeconds(until)}`,
      observed: what,
    };
  }
}

function nameOf(message: SentRecord["message"]): string {
  return `${textOf(message["session"])} ${intOf(message["id"])}`;
}
