import type { Micros, PointRecord, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import { defineChecker, type CheckerContext, type CheckerFold } from "../../../../lab/checkers/checker.ts";
import type { Deadline } from "../../../../lab/checkers/views/deadlines.ts";
import { textOf } from "../../../../lab/checkers/views/fields.ts";
import { CLOCKS_AGREE, exposeToSuspension } from "../assumptions.ts";
import { LOCK_GRACE, type LockView, LOCKS, LOCK_RECORDS } from "../lock-view.ts";
import { NODES } from "../../../../lab/checkers/views/node-world.ts";
import { mayUseComponent } from "../../../../lab/checkers/facts.ts";
import { leasesView } from "../../../../service/leases.ts";
import type { HeldLease } from "../../../../trace/tasks/lease.ts";
import type { OtherRuns } from "../../../../lab/checkers/other-runs.ts";
import { isDeleted, judgeRecognisedLocks, listRecognisedLocks, SHARED_KEYS } from "../misused-locks.ts";
import { PausedAdapters } from "../paused-adapters.ts";
import { HolderDeadlines } from "../steps/holder-deadlines.ts";
import { GroupGrants } from "../steps/group-grants.ts";

/**
 * Judges the server's handling of a grant by the server's records. A holder must release in time, by its own claim
 * and the rate of its clock.
 */
export const lockOwnership = defineChecker("lock-ownership", {
  invariant: "I24",
  unexercised: "no lock used",
  title: "A node uses only its own lock",
  headline: "A node used a lock that was no longer its own",
  rule: "Only the holder of a lock can extend or release it, and an expired lock is never revived.",
  details: ["No holder continues after its own deadline, which is earlier than the end of its grant."],
  assumptions: [CLOCKS_AGREE],
  needs: LOCK_RECORDS,
  triggers: ["point:lock.extend", "point:lock.release", "state:lock>*", "state:process", "state:clock", "fault"],
  create: (context) => new LockOwnership(context),
});

class LockOwnership implements CheckerFold {
  readonly #context: CheckerContext;
  readonly #locks: LockView;
  readonly #nodes;
  readonly #leases;
  readonly #paused;
  /** Requested at once, so that it receives every record. */
  readonly #clock;
  readonly #deadlines = new Map<string, Deadline>();
  #sharedFamilies: readonly string[] | undefined;

  constructor(context: CheckerContext) {
    this.#context = context;
    context.views.addStep(new HolderDeadlines(context));
    context.views.addStep(new GroupGrants(context));
    this.#locks = context.views.of(LOCKS);
    this.#nodes = context.views.of(NODES);
    this.#clock = context.views.timetable({ triggers: LOCK_RECORDS });
    this.#paused = new PausedAdapters(context.views);
    // The built-in programs use no other library's locks.
    this.#leases = mayUseComponent(context.run, "other-lock") ? context.views.of(leasesView) : undefined;
  }

  applies(): boolean {
    return this.#listRecognised().length > 0;
  }

  async consult(runs: OtherRuns): Promise<void> {
    if (this.#listRecognised().some(isDeleted)) this.#sharedFamilies = (await runs.readBaseline(SHARED_KEYS)).value;
  }

  end(): void {
    judgeRecognisedLocks(this.#context, this.#listRecognised(), this.#sharedFamilies);
  }

  #listRecognised(): HeldLease[] {
    return this.#leases === undefined ? [] : listRecognisedLocks(this.#leases);
  }

  on(record: TraceRecord): void {
    if (record.kind === "point") this.#onPoint(record);
    else if (record.kind === "fault") {
      for (const key of this.#locks.claimed()) for (const { node } of this.#locks.claims(key)) this.#watch(key, node);
    } else if (record.kind === "state" && record.key.startsWith("lock>")) {
      if (record.value === "held" && "leftMs" in record.fields) this.#context.judged();
      this.#watch(record.key.slice("lock>".length), record.node);
    } else if (record.kind === "state" && record.origin === "world")
      for (const key of this.#locks.claimed()) this.#watch(key, record.node);
  }

  #onPoint(record: PointRecord): void {
    const key = textOf(record.fields["key"]);
    const token = textOf(record.fields["token"]);
    const given = textOf(record.fields["given"]);
    const by = textOf(record.fields["by"]);
    const what = record.name === "lock.extend" ? "extended" : "released";
    this.#context.judged();
    const granted = this.#locks.grantBy(record.node, key, token);
    const isLate = what === "extended" && granted?.isStanding !== true;
    if (given === token && !isLate) return;
    const how = given === "" ? "without a token" : given === token ? "after its end" : "with another token";
    this.#context.violated({
      record: record.id,
      time: record.time,
      nodes: [record.node, by],
      message: `${by} ${what} the lock "${key}" on ${record.node} at ${formatSeconds(record.time)} ${how}, although it was granted to token ${token}`,
      expected: `token ${token}`,
      observed: given === "" ? "no token" : `token ${given}`,
      ...(granted === undefined ? {} : { related: [granted.record] }),
      facts: { key, token, given },
    });
  }

  /** Looks again when a running holder must have let go. */
  #watch(key: string, node: string): void {
    const claim = this.#locks.claim(key, node);
    const name = `${node} ${key}`;
    const runningSince = this.#nodes.runningSince(node);
    if (claim === undefined || runningSince === Infinity) {
      this.#deadlines.get(name)?.cancel();
      return;
    }
    let deadline = this.#deadlines.get(name);
    if (deadline === undefined) {
      deadline = this.#clock.create((due) => this.#overdue(key, node, due));
      this.#deadlines.set(name, deadline);
    }
    deadline.arm(Math.max(claim.end, runningSince) + LOCK_GRACE);
  }

  #overdue(key: string, node: string, due: Micros): void {
    const claim = this.#locks.claim(key, node);
    if (claim === undefined || this.#paused.has(claim, claim.since, due)) return;
    const violation = {
      record: claim.record,
      time: due,
      nodes: [node],
      message: `${node} still holds the lock "${key}" (fencing token ${claim.fencing}) at ${formatSeconds(due)}, although its own deadline was at ${formatSeconds(claim.end)}`,
      expected: `let go by ${formatSeconds(claim.end)}`,
      observed: `held at ${formatSeconds(due)}`,
      facts: { key, token: claim.token },
    };
    this.#context.violated(violation, exposeToSuspension([node], claim.askedAt));
  }
}
