import type { ClientOperation } from "../../../history/client-operation.ts";
import { checkLock } from "../../../history/models/lock.ts";
import type { RecordedOperation } from "../../../lab/checkers/history/recorded-operations.ts";
import type { Random } from "../../../ports/random.ts";
import { durationText, TIMEOUT_MS, toMilliseconds } from "../fields.ts";
import { OK, REFUSED, type Generator, type GeneratorOptions, type Kind, type Request, type Turn } from "../kind.ts";
import { isAbsent, isResponse, refuseResult, toScalar } from "../results.ts";
import { defineHistoryRule } from "../rules/history-rule.ts";

/** Short holds before the first long one, and at least between two. */
const SHORT_HOLDS_MIN = 5;
/** The usual time from one short hold to the next, at the default rate. */
const SHORT_HOLD_MS = 150;
/** Upper limits of a long hold. Without renewals it ends well within its lease. */
const LONG_HOLD_LEASES = { plain: 0.75, renewed: 3 };
const LONG_HOLD_MS = { withoutLease: 3_000, max: 10_000 };
const RENEWALS_PER_LEASE = 3;
/** Sets the pace of renewals if the scenario states no lease. */
const ASSUMED_LEASE_MS = 1_000;
/** A lock without a stated lease must outlast a short hold. */
const LEASE_MICROS_MIN = 400_000;

const lockExcludes = defineHistoryRule("lock-excludes", {
  title: "The lock has one holder",
  headline: "The lock was granted twice",
  rule: "No two clients hold the lock at once.",
  details: ["If it has fencing tokens, each is larger than those granted before."],
  models: ["lock"],
  check({ history, fields: { lease }, context }) {
    // SETNX and GET_LOCK answer 1 for each grant, which is no token.
    const isGrant = ({ f, outcome }: ClientOperation): boolean => f === "acquire" && outcome === "ok";
    const hasTokens = history.some((one) => isGrant(one) && one.value !== 1);
    if (lease === undefined && hasTokens && history.some((one) => isGrant(one) && one.value !== null))
      context.unchecked("overlapping holders, because the lock has fencing tokens and the workload states no lease");
    const grants = hasTokens ? history : history.map((one) => ({ ...one, value: null }));
    if (lease !== undefined) return checkLock(grants, { leaseMicros: toMilliseconds(lease, 0) * 1_000 });
    const result = checkLock(grants, { mayExpireAfterMicros: Math.max(LEASE_MICROS_MIN, findLongestDefence(history)) });
    const [expiry] = result.allowed ?? [];
    if (expiry !== undefined)
      context.warn(
        `${expiry.headline}, which an expiry could explain; state the lease, or lease: 1h for a lock that never expires`,
      );
    return result;
  },
});

/** The greatest age of a grant at which the lock refused another client. A lock that expires lasts at least that long. */
function findLongestDefence(history: readonly RecordedOperation[]): number {
  const acquires = history.filter(({ f }) => f === "acquire").sort((a, b) => a.call - b.call);
  let longest = 0;
  let grant: RecordedOperation | undefined;
  let refusal: RecordedOperation | undefined;
  for (const acquire of acquires) {
    if (acquire.outcome === "fail") {
      // An error, such as a refused connection, says nothing about the lock.
      if (acquire.error === undefined) refusal = acquire;
      continue;
    }
    // A refusal that overlaps this acquire may have defended the new grant.
    if (grant?.end !== undefined && refusal?.start !== undefined && (refusal.return ?? Infinity) < acquire.call)
      longest = Math.max(longest, refusal.start - grant.end);
    grant = acquire.outcome === "ok" ? acquire : undefined;
    refusal = undefined;
  }
  return longest;
}

export const lock: Kind = {
  name: "lock",
  functions: [
    { name: "acquire", parameters: [] },
    { name: "release", parameters: ["grant"] },
    { name: "renew", parameters: ["grant"], isOptional: true },
  ],
  fields: {
    lease: durationText
      .optional()
      .describe("For `lock`: time after which the lock may pass on without a release. By default it never does."),
  },
  rule: lockExcludes,
  holdsGrants: true,
  createGenerator: (options) => new LockGenerator(options),
};

interface Hold {
  /** The result of `acquire`. */
  readonly grant: unknown;
  /** Times of the holder's clock, counted like the lease from the call of `acquire` or `renew`. */
  readonly releaseAtMs: number;
  renewedAtMs: number;
}

/**
 * Most holders release the lock in their next turn. In about half of the time one keeps it for long, so that a failover or an
 * expiry meets a lock that is held.
 *
 * A client releases only a lock that it knows it has: after an unknown outcome, a release could free another's lock.
 */
class LockGenerator implements Generator {
  readonly #holds = new Map<number, Hold>();
  readonly #canRenew: boolean;
  readonly #leaseMs: number | undefined;
  readonly #timeoutMs: number;
  #grantsUntilLongHold = SHORT_HOLDS_MIN;
  /** False as long as `acquire` may be one that waits for the lock. */
  #hasBeenRefused = false;

  constructor({ fields, countParameters }: GeneratorOptions) {
    this.#canRenew = countParameters("renew") !== undefined;
    this.#leaseMs = fields.lease === undefined ? undefined : toMilliseconds(fields.lease, 0);
    this.#timeoutMs = toMilliseconds(fields.timeout, TIMEOUT_MS);
  }

  isIdle(turn: Turn): boolean {
    const hold = this.#holds.get(turn.client);
    return hold !== undefined && this.#keeps(hold, turn) && !this.#needsRenewal(hold, turn);
  }

  next(turn: Turn): Request {
    const { client, last } = turn;
    if (last?.request.call === "release" && last.outcome === "fail") return last.request;
    const hold = this.#holds.get(client);
    if (hold === undefined) return this.#acquire(turn);
    return this.#keeps(hold, turn) && this.#canRenew ? this.#renew(hold, turn) : this.#release(hold, turn);
  }

  /** A grant is judged only once its holder has tried to release it. */
  finish(turn: Turn): Request | undefined {
    const hold = this.#holds.get(turn.client);
    return hold === undefined ? undefined : this.#release(hold, turn);
  }

  /** A holder gives up after a renewal that ended with an error. */
  #keeps({ releaseAtMs }: Hold, { nowMs, last }: Turn): boolean {
    return nowMs < releaseAtMs && last?.error === undefined;
  }

  #needsRenewal({ renewedAtMs }: Hold, { nowMs }: Turn): boolean {
    return this.#canRenew && nowMs - renewedAtMs >= (this.#leaseMs ?? ASSUMED_LEASE_MS) / RENEWALS_PER_LEASE;
  }

  /** @returns 0 for a hold that ends in the client's next turn. */
  #drawHoldMs(random: Random): number {
    if (this.#grantsUntilLongHold-- > 0) return 0;
    const leases = this.#canRenew ? LONG_HOLD_LEASES.renewed : LONG_HOLD_LEASES.plain;
    const wantedMs = this.#leaseMs === undefined ? LONG_HOLD_MS.withoutLease : leases * this.#leaseMs;
    // Clients that wait in `acquire` must not time out, because they could then get a grant that nobody releases.
    const maxMs = Math.ceil(Math.min(wantedMs, this.#hasBeenRefused ? LONG_HOLD_MS.max : this.#timeoutMs / 2));
    const holdMs = random.integer(Math.ceil(maxMs / 2), maxMs);
    this.#grantsUntilLongHold = Math.max(SHORT_HOLDS_MIN, Math.ceil(holdMs / SHORT_HOLD_MS));
    return holdMs;
  }

  #acquire({ client, random, nowMs }: Turn): Request {
    return {
      call: "acquire",
      arguments: [],
      value: null,
      startsHold: true,
      parse: (returned) => {
        if (returned === undefined || isResponse(returned))
          refuseResult("acquire", returned, "true or a fencing token if it has the lock, and false if not");
        if (isAbsent(returned)) {
          this.#hasBeenRefused = true;
          return REFUSED;
        }
        this.#holds.set(client, { grant: returned, releaseAtMs: nowMs + this.#drawHoldMs(random), renewedAtMs: nowMs });
        return { outcome: "ok", value: findToken(returned) };
      },
    };
  }

  #renew(hold: Hold, { client, nowMs }: Turn): Request {
    hold.renewedAtMs = nowMs;
    return {
      call: "renew",
      arguments: [hold.grant],
      value: null,
      parse: (returned) => {
        if (returned === undefined || !isAbsent(returned)) return OK;
        this.#holds.delete(client);
        return REFUSED;
      },
    };
  }

  #release({ grant }: Hold, { client }: Turn): Request {
    this.#holds.delete(client);
    return { call: "release", arguments: [grant], value: null };
  }
}

/** A whole number is a fencing token, also under `token` of an object. Other grants, such as "OK" or a UUID, have none. */
function findToken(grant: unknown): number | string | null {
  const token = toScalar(grant) ?? toScalar((grant as { readonly token?: unknown }).token);
  return token !== undefined && /^\d+$/.test(`${token}`) ? token : null;
}
