import { Findings, type Citation, type HistoryVerdict } from "../anomaly.ts";
import {
  acknowledgedAt,
  invalidValue,
  precedes,
  requireFunctions,
  splitByKey,
  type ClientHistory,
  type ClientOperation,
  type Datum,
} from "../client-operation.ts";
import { atNode, clientOf } from "../phrases.ts";
import { defineModel } from "./model.ts";
import { withWitnesses } from "../witness.ts";

export const lockModel = defineModel({
  name: "lock",
  promise: "has growing fencing tokens",
  functions: ["acquire", "release", "renew"],
  roles: { acquire: "grant" },
  isShownBy: hasTokens,
  check: (history) => checkLock(history),
});

export interface LockOptions {
  /** Time after the call of `acquire` or `renew` at which a grant may expire. */
  readonly leaseMicros?: number;
  /** Without a lease: the age from which a grant may have expired. A second holder after that is listed as `allowed`. */
  readonly mayExpireAfterMicros?: number;
}

/** A successful `acquire` or `renew`, and the operation with which its client gave the lock up. */
interface Grant {
  readonly acquire: ClientOperation;
  readonly token: bigint | undefined;
  release?: ClientOperation;
}

/**
 * Checks a history of `acquire` and `release` for two holders at once. A client holds the lock from the return of the
 * first to the call of the second.
 *
 * A `renew` that succeeds starts the lease again, and any other ends the hold.
 *
 * Without fencing tokens, no two clients may hold it at once. With tokens, each must be larger than those granted before.
 * They make a second holder harmless (Kleppmann 2016), so one counts only within a lease that the options state.
 */
export function checkLock(history: ClientHistory, options: LockOptions = {}): HistoryVerdict {
  return withWitnesses(history, (part) => judgeLocks(part, options));
}

function judgeLocks(history: ClientHistory, options: LockOptions): HistoryVerdict {
  requireFunctions(history, "lock", ["acquire", "release", "renew"]);
  const findings = new Findings(["two-holders", "token-order"]);
  const expiries = new Findings(["two-holders"]);
  for (const operations of splitByKey(history)) {
    const grants = grantsOf(operations);
    findings.judged += Math.max(0, grants.length - 1);
    judgeHolders(grants, options, { findings, expiries });
    judgeTokens(
      grants.filter(({ acquire }) => acquire.f === "acquire"),
      findings,
    );
  }
  return findings.conclude("the lock was not granted twice", expiries);
}

/** In the order of their acknowledgements. */
function grantsOf(operations: ClientHistory): Grant[] {
  const grants: Grant[] = [];
  /** For each holder, its grant and the renewals of that. */
  const held = new Map<string, Grant[]>();
  for (const operation of operations) {
    const { f, outcome, process } = operation;
    const hold = held.get(process) ?? [];
    if (f === "release" || (f === "renew" && outcome !== "ok")) {
      for (const grant of hold) grant.release = operation;
      held.delete(process);
    } else if (outcome === "ok" && (f === "acquire" || hold.length > 0)) {
      const granted = { acquire: operation, token: f === "acquire" ? tokenOf(operation) : hold[0]?.token };
      held.set(process, f === "acquire" ? [granted] : [...hold, granted]);
      grants.push(granted);
    }
  }
  return grants.sort((a, b) => acknowledgedAt(a.acquire) - acknowledgedAt(b.acquire));
}

function tokenOf(acquire: ClientOperation): bigint | undefined {
  const { value } = acquire;
  if (value === null || value === true) return undefined;
  if (typeof value === "number" && Number.isInteger(value)) return BigInt(value);
  if (typeof value === "string" && /^\d+$/.test(value)) return BigInt(value);
  throw invalidValue(acquire, "an integer as the fencing token, or no value");
}

function judgeHolders(
  grants: readonly Grant[],
  { leaseMicros, mayExpireAfterMicros = Infinity }: LockOptions,
  { findings, expiries }: Record<"findings" | "expiries", Findings>,
): void {
  const isHeldAt = ({ acquire, release, token }: Grant, moment: ClientOperation): boolean => {
    // A client that never tried to release the lock may have died, and its grant with it.
    if (release === undefined || release.call < acknowledgedAt(moment)) return false;
    if (leaseMicros === undefined) return token === undefined;
    return (moment.end ?? Infinity) < (acquire.start ?? -Infinity) + leaseMicros;
  };
  let holders: Grant[] = [];
  for (const grant of grants) {
    const { acquire } = grant;
    holders = holders.filter((holder) => isHeldAt(holder, acquire));
    // The answer to an acquire can arrive after its lease has ended, and then the client holds nothing.
    if (leaseMicros !== undefined && (acquire.end ?? 0) >= (acquire.start ?? 0) + leaseMicros) continue;
    const rivals = holders.filter((other) => other.acquire.process !== acquire.process);
    const mayHaveExpired = (other: Grant): boolean =>
      (acquire.end ?? 0) - (other.acquire.end ?? Infinity) >= mayExpireAfterMicros;
    const holder = rivals.find((other) => !mayHaveExpired(other)) ?? rivals[0];
    holders.push(grant);
    if (holder === undefined) continue;
    const release = holder.release as ClientOperation;
    (mayHaveExpired(holder) ? expiries : findings).add("two-holders", () => ({
      headline: `${clientOf(acquire)} ${acquire.f === "renew" ? "renewed" : "was granted"} the lock${atNode(acquire)} while ${clientOf(holder.acquire)} still held it`,
      expected: "one holder at a time",
      observed: `${clientOf(holder.acquire)} and ${clientOf(acquire)}`,
      culprit: [acquire, acquire.f === "renew" ? "renewed" : "granted too"],
      others: [
        [holder.acquire, holder.acquire.f === "renew" ? "renewed" : "granted"],
        [release, release.f === "renew" ? "held until now" : "released only now"],
      ],
    }));
  }
}

function judgeTokens(grants: readonly Grant[], findings: Findings): void {
  const fenced = grants.filter((grant): grant is Grant & { token: bigint } => grant.token !== undefined);
  const byToken = new Map<bigint, (typeof fenced)[number]>();
  let largest: (typeof fenced)[number] | undefined;
  let acknowledged = 0;
  for (const grant of [...fenced].sort((a, b) => a.acquire.call - b.acquire.call)) {
    const { acquire, token } = grant;
    let earlier = fenced[acknowledged];
    while (earlier !== undefined && precedes(earlier.acquire, acquire)) {
      if (largest === undefined || earlier.token > largest.token) largest = earlier;
      earlier = fenced[++acknowledged];
    }
    const rival = largest !== undefined && largest.token > token ? largest : byToken.get(token);
    byToken.set(token, grant);
    if (rival === undefined || isReentry(rival, grant)) continue;
    const other: Citation = [rival.acquire, `token ${String(rival.token)}`];
    findings.add("token-order", () => ({
      headline: `${clientOf(acquire)} was granted the fencing token ${String(token)}${atNode(acquire)}, although ${clientOf(rival.acquire)} had been granted ${String(rival.token)}`,
      expected: `a token above ${String(rival.token)}`,
      observed: String(token),
      culprit: [acquire, `token ${String(token)}`],
      others: [other],
    }));
  }
}

/** A client that acquires a lock again before it has surely released it may keep its token. */
function isReentry(first: Grant, second: Grant): boolean {
  const wasReleased = first.release !== undefined && precedes(first.release, second.acquire);
  return first.token === second.token && first.acquire.process === second.acquire.process && !wasReleased;
}

/** A lock has fencing tokens if its grants return integers that are not just the numbers of their clients. */
function hasTokens(history: ClientHistory): boolean {
  const grants = history.filter(({ f, outcome }) => f === "acquire" && outcome === "ok");
  const isToken = (value: Datum): boolean => typeof value !== "object" && /^\d+$/.test(String(value));
  const namesClients = grants.every(({ value, process }) => isToken(value) && JSON.stringify(value) === process);
  return grants.every(({ value }) => isToken(value)) && !namesClients;
}
