import type { StateRecord, TraceRecord, Micros } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import { defineChecker, type CheckerContext, type CheckerFold } from "../../../../lab/checkers/checker.ts";
import { type LockClaim, type LockGrant, type LockView, LOCKS, LOCK_RECORDS, GROUP } from "../lock-view.ts";
import { CLOCKS_AGREE, exposeGrant, exposeToSuspension, ONE_PRIMARY, SERVER_KEEPS_GRANT } from "../assumptions.ts";
import { LOCK_CLIENTS } from "../lock-clients.ts";
import { PausedAdapters } from "../paused-adapters.ts";
import { SERVER_LOSSES } from "../server-losses.ts";
import type { Exposure } from "../../../../lab/checkers/assumption.ts";
import { disturbanceLog, type DisturbanceLog } from "../../../../lab/checkers/views/disturbance-log.ts";

/** Clocks are read in whole milliseconds. */
const ROUNDING: Micros = 2_000;

/**
 * Compares each new claim with the active claims of other nodes and with the server's grant. If a fault ended the earlier grant too
 * soon, only the fencing token protects the resource. A lock on several independent servers must survive that on a minority of them.
 */
export const lockMutex = defineChecker("lock-mutex", {
  invariant: "I23",
  unexercised: "no lock used",
  title: "One holder at a time",
  headline: "A lock had two holders, or one without a grant",
  rule: "At most one node holds a lock at any instant, and only with a grant of its server.",
  assumptions: [SERVER_KEEPS_GRANT, ONE_PRIMARY, CLOCKS_AGREE],
  needs: LOCK_RECORDS,
  live: "timing",
  triggers: ["state:lock>*"],
  create: (context) => new LockMutex(context),
});

class LockMutex implements CheckerFold {
  readonly #context: CheckerContext;
  readonly #locks: LockView;
  readonly #disturbances: DisturbanceLog;
  readonly #clients;
  readonly #losses;
  readonly #paused;
  /** Overlaps after a clock jump whose first holder names no deadline. Their length shows when it lets go. */
  #open: { readonly first: LockClaim; readonly judge: (heldUntil: Micros) => void }[] = [];

  constructor(context: CheckerContext) {
    this.#context = context;
    this.#locks = context.views.of(LOCKS);
    this.#disturbances = context.views.of(disturbanceLog);
    this.#clients = context.views.of(LOCK_CLIENTS);
    this.#losses = context.views.of(SERVER_LOSSES);
    this.#paused = new PausedAdapters(context.views);
  }

  end(endTime: Micros): void {
    // A holder whose process has ended tells nothing about its deadline.
    for (const { first, judge } of this.#open) judge(this.#isHeld(first) ? endTime : 0);
  }

  #isHeld({ key, node, token }: LockClaim): boolean {
    return [...this.#locks.claims(key)].some((claim) => claim.node === node && claim.token === token);
  }

  on(record: TraceRecord): void {
    if (this.#open.length > 0) this.#judgeEnded(record);
    if (record.kind !== "state" || record.value !== "held") return;
    const claim = this.#locks.claimOf(record);
    if (claim === undefined) return;
    this.#context.judged();
    // A real Redis, or the server of another library, records no grants. Its holders are taken at their word.
    const isRecorded =
      this.#clients.isDeclared(claim.node) || (claim.token !== "" && this.#locks.grant(claim.key) !== undefined);
    if (!isRecorded) {
      // PostgresLock has no server that records grants, so its users could do nothing about this note.
      if (!this.#clients.usesPostgres(claim.node))
        this.#context.unchecked("the holders against the grants, because the lock's server records none");
    } else if (!this.#isGranted(claim)) {
      if (this.#losses.findSplit(claim.key, claim.askedAt) === undefined) {
        this.#ungranted(record, claim);
        return;
      }
      this.#context.unchecked("some holders against their grants, because an old primary records none");
    }
    for (const one of this.#locks.claims(claim.key)) {
      // Two jobs of one node exclude each other too.
      const other = one === claim ? claim.beside : one;
      if (other === undefined || record.time >= this.#locks.until(other, record.time)) continue;
      // A pause between a grant and its announcement makes the stale claim the later one.
      if ([other, claim].some((either) => this.#paused.has(either, other.since, record.time)))
        this.#context.unchecked(
          `a paused holder of "${claim.key}", because its adapter cannot tell when the lock expired`,
        );
      else this.#overlap(record, claim, other);
    }
  }

  #isGranted({ key, token, fencing }: LockClaim): boolean {
    return this.#locks.grantsTo(key, token).some((grant) => grant.fencing === fencing);
  }

  #judgeEnded({ node, time }: TraceRecord): void {
    const ended = this.#open.filter(({ first }) => !this.#isHeld(first));
    this.#open = this.#open.filter((overlap) => !ended.includes(overlap));
    for (const { first, judge } of ended) judge(first.node === node ? time : 0);
  }

  /** The claim whose grant had to keep the other out. A late answer can make it the later claim. */
  #grantedFirst(a: LockClaim, b: LockClaim): LockClaim {
    const position = ({ key, token }: LockClaim): number =>
      Math.min(...this.#locks.grantsTo(key, token).map(({ record }) => record));
    return position(a) <= position(b) ? a : b;
  }

  /** The faults that ended the grants of a claim too soon; none if enough servers have kept theirs. */
  #listExposures({ key, token, node, askedAt }: LockClaim, now: Micros, mayJumpExplain: boolean): Exposure[] {
    const grants = this.#locks.grantsTo(key, token);
    if (grants.length === 0)
      return exposeGrant({
        holder: node,
        servers: this.#clients.findPossibleServers(node),
        from: askedAt,
        mayJumpExplain,
        isDurable: this.#clients.hasDurableGrants(node),
      });
    const lost = grants.flatMap(
      (grant) => this.#findLoss(grant, now, mayJumpExplain) ?? this.#findDrift(grant, node, now) ?? [],
    );
    const isMinority = grants.length > 1 && lost.length * 2 < this.#locks.grants(key).length;
    return isMinority ? [] : lost;
  }

  #findLoss({ server, renewedAt, endedAt }: LockGrant, now: Micros, mayJumpExplain: boolean): Exposure | undefined {
    const disturbance = this.#disturbances.find({
      kinds: SERVER_KEEPS_GRANT.brokenBy,
      nodes: [server],
      from: renewedAt,
      until: Math.min(endedAt, now),
      // A clock that is set back or frozen keeps a grant for longer.
      canCause: ({ kind, jumpUs = 0, from }) =>
        from >= renewedAt && (kind !== "clock-step" || (jumpUs > 0 && mayJumpExplain)),
    });
    return disturbance && { assumption: SERVER_KEEPS_GRANT, disturbance };
  }

  /** A drift explains a second holder only after the grant has run out at its server. */
  #findDrift({ server, renewedAt, end }: LockGrant, holder: string, now: Micros): Exposure | undefined {
    const serverRate = 1_000_000 + this.#locks.rates.fastest(server, renewedAt);
    const holderRate = 1_000_000 + this.#locks.rates.slowest(holder, renewedAt);
    if (serverRate * 99 <= holderRate * 100 || (server !== GROUP && now < end - ROUNDING)) return undefined;
    const disturbance = this.#disturbances.find({
      kinds: CLOCKS_AGREE.brokenBy,
      nodes: [server, holder],
      from: renewedAt,
      until: now,
      canCause: ({ nodes, ppm = 0 }) => (nodes.includes(holder) ? ppm < 0 : ppm > 0),
    });
    return disturbance && { assumption: CLOCKS_AGREE, disturbance };
  }

  #ungranted(record: StateRecord, claim: LockClaim): void {
    const { node, key, token, fencing } = claim;
    this.#context.violated({
      record: record.id,
      time: record.time,
      nodes: [node],
      message: `${node} holds the lock "${key}" with fencing token ${fencing} since ${formatSeconds(claim.since)}, but no server granted that`,
      expected: "a grant of this token and number before it is held",
      observed: "no such grant",
      facts: { key, token, fencing },
    });
  }

  #overlap(record: StateRecord, claim: LockClaim, other: LockClaim): void {
    const until = this.#locks.until(other, record.time);
    const overdue = other.end === Infinity ? "" : `, beyond its deadline at ${formatSeconds(other.end)}`;
    const end = until === Infinity ? overdue : ` and until ${formatSeconds(until)}`;
    const withToken = ({ fencing }: LockClaim): string => (fencing === "" ? "" : ` (fencing token ${fencing})`);
    const first = this.#grantedFirst(other, claim);
    const violation = {
      record: record.id,
      time: record.time,
      nodes: [other.node, claim.node],
      message: `${claim.node} holds the lock "${claim.key}"${withToken(claim)} at ${formatSeconds(record.time)}, while ${other.node}${withToken(other)} holds it since ${formatSeconds(other.since)}${end}`,
      expected: `no holder before ${other.node} has let go`,
      observed: `two holders at ${formatSeconds(record.time)}`,
      related: [other.record],
      facts: { key: claim.key, fencing: claim.fencing, otherFencing: other.fencing },
    };
    // A jump of the server's clock ends a grant earlier only by its own length.
    const jumps = this.#disturbances.sumForwardJumps(first.askedAt);
    const [without = [], withJump = []] = [false, true].map((may) => this.#listExposures(first, record.time, may));
    const askedAt = Math.min(claim.askedAt, other.askedAt);
    const split = this.#losses.findSplit(claim.key, askedAt);
    const ofEither = [
      exposeToSuspension([first.node], first.askedAt),
      ...(split === undefined ? [] : [{ assumption: ONE_PRIMARY, disturbance: split }]),
    ];
    const judge = (heldUntil: Micros): void =>
      this.#context.violated(
        violation,
        ...ofEither,
        ...(heldUntil - record.time <= jumps + ROUNDING ? withJump : without),
      );
    if (first.end === Infinity && jumps > 0) this.#open.push({ first, judge });
    else judge(first.end);
  }
}
