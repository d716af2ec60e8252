import type { Micros, PointRecord, RecordId, StateRecord, TraceRecord } from "../../../../trace/record.ts";
import { isClockToken } from "../../../../text/tokens.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { DisturbanceSpan, Violation } from "../../../../results/verdict.ts";
import type { Exposure } from "../../../../lab/checkers/assumption.ts";
import { defineChecker, type CheckerContext, type CheckerFold } from "../../../../lab/checkers/checker.ts";
import { intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import { disturbanceLog } from "../../../../lab/checkers/views/disturbance-log.ts";
import { ACTIVITY, type Activity } from "../../effects/activity.ts";
import { findTokens } from "../../effects/tokens.ts";
import { ONE_PRIMARY } from "../assumptions.ts";
import { LOCK_CLIENTS } from "../lock-clients.ts";
import { LOCK_RECORDS, LOCKS } from "../lock-view.ts";
import { SERVER_LOSSES } from "../server-losses.ts";

interface Last {
  readonly fencing: bigint;
  readonly token: string;
  readonly node: string;
  readonly record: RecordId;
  readonly time: Micros;
}

/** A grant whose token is not above an earlier one. */
interface Regression {
  readonly key: string;
  readonly holder: string;
  readonly grant: Last;
  readonly last: Last;
  readonly exposures: readonly Exposure[];
  /** Empty unless a lock without epochs has met a server that lost its data. */
  readonly advice: string;
}

/**
 * A server that lost its memory is no excuse, because the number must come from its clock, or include an epoch that survives the loss.
 */
export const fencingGrows = defineChecker("fencing-grows", {
  invariant: "I25",
  unexercised: "no lock used",
  title: "Fencing tokens grow",
  headline: "A fencing token did not grow",
  rule: "Every grant of a lock has a larger fencing token than all earlier ones, also after crashes and failovers of its server.",
  details: [
    "A Redis lock without `epochOf` may repeat its tokens after a loss of data with a clock that went back, if the service makes no use of them.",
  ],
  assumptions: [ONE_PRIMARY],
  needs: LOCK_RECORDS,
  live: "safety",
  triggers: ["point:lock.grant", "point:lock.apply", "point:token.*", "state:lock>*"],
  create: (context) => new FencingGrows(context),
});

/** The tokens of a lock with epochs are larger. */
const FIRST_EPOCH = 4_294_967_296n;

/**
 * While two primaries serve, a client that has met only the one of the earlier epoch cannot know of the other. That is usually the old
 * primary, but the current one if the old one has restarted. The epoch keeps its tokens apart from the later ones.
 */
function exposeToSplit(split: DisturbanceSpan | undefined, { grant, last }: { grant: Last; last: Last }): Exposure[] {
  const isEarlierEpoch = grant.fencing / FIRST_EPOCH < last.fencing / FIRST_EPOCH;
  return split !== undefined && isEarlierEpoch ? [{ assumption: ONE_PRIMARY, disturbance: split }] : [];
}

/** False if a holder's calls are known, and neither a fence nor any kind of call takes its tokens from a lock. */
function mayUseTokens(activity: Activity, holder: string): boolean {
  const { leases, steps } = activity;
  if (!steps.watched.has(holder) || leases.all.some(({ kind }) => kind === "fence")) return true;
  const calls = activity.listActions().filter(({ call }) => call !== undefined);
  return [...Map.groupBy(calls, ({ to, kind }) => `${to} ${kind}`).values()].some(
    (own) => findTokens(own, leases).size > 0,
  );
}

class FencingGrows implements CheckerFold {
  readonly #context: CheckerContext;
  readonly #locks;
  readonly #clients;
  readonly #disturbances;
  readonly #losses;
  readonly #highest = new Map<string, Last>();
  /** Last entry of a group's log that some copy applied: each counts once. */
  #applied = 0;
  readonly #activity;
  #hasGuard = false;
  /** The first token that a Redis repeated after a loss of data. That harms only a service which uses its tokens. */
  #repetition: { readonly violation: Violation; readonly holder: string } | undefined;

  constructor(context: CheckerContext) {
    const { views } = context;
    this.#context = context;
    this.#locks = views.of(LOCKS);
    this.#clients = views.of(LOCK_CLIENTS);
    this.#disturbances = views.of(disturbanceLog);
    this.#losses = views.of(SERVER_LOSSES);
    this.#activity = views.of(ACTIVITY);
  }

  on(record: TraceRecord): void {
    if (record.kind === "point" && record.name.startsWith("token.")) this.#hasGuard = true;
    else if (record.kind === "point") this.#onGrant(record);
    else if (record.kind === "state" && record.value === "held") this.#onClaim(record);
  }

  end(): void {
    if (this.#repetition === undefined) return;
    const { violation, holder } = this.#repetition;
    // A program on ports sends messages, in which no token can be seen.
    const isOnPorts = this.#context.run.stack?.ownPrograms?.includes(holder) === true;
    if (this.#hasGuard || isOnPorts || mayUseTokens(this.#activity, holder)) this.#context.violated(violation);
    else
      this.#context.unchecked(
        "the tokens that Redis repeated after it lost its data, because no write was seen to carry one",
      );
  }

  #onGrant(record: PointRecord): void {
    const { fields, node, time } = record;
    if (record.name === "lock.apply") {
      if (intOf(fields["index"]) <= this.#applied) return;
      this.#applied = intOf(fields["index"]);
      if (textOf(fields["what"]) !== "grant") return;
    }
    const key = textOf(fields["key"]);
    const grant = {
      fencing: BigInt(textOf(fields["fencing"])),
      token: textOf(fields["token"]),
      node,
      record: record.id,
      time,
    };
    const last = this.#findHigher(key, grant);
    // One grant of several servers, each of which counts for itself.
    if (last === undefined || (grant.token === last.token && node !== last.node)) return;
    const holder = textOf(fields["by"]) || node;
    const message = `${node} granted the lock "${key}" with fencing token ${grant.fencing} at ${formatSeconds(time)}, but ${last.node} had granted it with ${last.fencing} at ${formatSeconds(last.time)}`;
    const exposures = exposeToSplit(this.#losses.findSplit(key, time), { grant, last });
    const advice = this.#advise(holder, [node], { grant, last });
    this.#report({ key, grant, last, exposures, holder, advice }, [node, holder], message);
  }

  /** Where the server records no grants, as a real Redis or an old primary does not, the holders report their tokens. */
  #onClaim(record: StateRecord): void {
    const claim = this.#locks.claimOf(record);
    if (claim === undefined || claim.since !== record.time) return;
    const { key, token, node, since: time, askedAt } = claim;
    const split = this.#locks.grantsTo(key, token).length === 0 ? this.#losses.findSplit(key, askedAt) : undefined;
    if (split === undefined && this.#locks.grant(key) !== undefined) return;
    if (!/^\d+$/.test(claim.fencing)) {
      this.#context.unchecked(`the lock "${key}", because it has no fencing token`);
      return;
    }
    const grant = { fencing: BigInt(claim.fencing), token, node, record: record.id, time };
    const last = this.#findHigher(key, grant);
    if (last === undefined || (token !== "" && token === last.token)) return;
    // An answer can be overtaken by that of a later grant.
    if (grant.fencing < last.fencing && askedAt <= last.time) return;
    const servers = this.#clients.findPossibleServers(node);
    const message = `${node} got the lock "${key}" with fencing token ${grant.fencing} at ${formatSeconds(time)}, but ${last.node} had got it with ${last.fencing} at ${formatSeconds(last.time)}`;
    const exposures = exposeToSplit(split, { grant, last });
    const advice = this.#advise(node, servers, { grant, last });
    this.#report({ key, grant, last, exposures, holder: node, advice }, [node, last.node], message);
  }

  /** Notes a grant. @returns an earlier one whose token is at least as large. */
  #findHigher(key: string, grant: Last): Last | undefined {
    const last = this.#highest.get(key);
    this.#context.judged();
    if (last !== undefined && grant.fencing <= last.fencing) return last;
    this.#highest.set(key, grant);
    return undefined;
  }

  #advise(holder: string, servers: readonly string[], { grant, last }: { grant: Last; last: Last }): string {
    const hasEpochs = grant.fencing >= FIRST_EPOCH && !isClockToken(grant.fencing);
    if (this.#clients.isDeclared(holder) || !this.#clients.has(holder) || hasEpochs) return "";
    const kinds = ["process-end", "lost-writes", "two-primaries"] as const;
    const between = { nodes: servers, from: last.time, until: grant.time };
    // A flush while nobody holds a lock loses no grant, so it is no `lost-writes`. It still deletes the counter of the tokens.
    const isFlush = ({ fault }: DisturbanceSpan): boolean =>
      this.#context.run.faults.some(({ id, kind }) => id === fault && kind === "redis-flush");
    const loss =
      this.#disturbances.find({ kinds, ...between }) ??
      this.#disturbances.find({ kinds: ["fault"], ...between, canCause: isFlush });
    if (loss === undefined) return "";
    return this.#clients.usesPostgres(holder)
      ? `. ${loss.what}, and a PostgreSQL that loses commits repeats its tokens if its clock goes back: keep fsync on, and fail over only to a synchronous standby`
      : `. ${loss.what}, and a Redis that loses its data repeats its tokens if its clock goes back: give the lock the option epochOf`;
  }

  #report(
    { key, grant, last, exposures, holder, advice }: Regression,
    nodes: readonly string[],
    message: string,
  ): void {
    const violation = {
      record: grant.record,
      time: grant.time,
      since: last.time,
      nodes: [...new Set(nodes)],
      message: message + advice,
      expected: `a number larger than ${last.fencing}`,
      observed: String(grant.fencing),
      related: [last.record],
      facts: { key, fencing: String(grant.fencing) },
    };
    const mayBeUnused = advice !== "" && exposures.length === 0 && !this.#clients.usesPostgres(holder);
    if (mayBeUnused && !this.#hasGuard && !this.#context.isListed) this.#repetition ??= { violation, holder };
    else this.#context.violated(violation, ...exposures);
  }
}
