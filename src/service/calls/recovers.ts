import type { Call, CallPhase } from "../../trace/calls/call.ts";
import type { Micros, TraceRecord } from "../../trace/record.ts";
import { PROBE_NODE, SCRIPT_NODE } from "../../trace/script-records.ts";
import { formatDuration, formatSeconds } from "../../text/units.ts";
import {
  defineChecker,
  isSought,
  needsFault,
  type CheckerContext,
  type CheckerFold,
} from "../../lab/checkers/checker.ts";
import { nameCallSite } from "../../lab/checkers/sites.ts";
import { callsView } from "../../lab/checkers/views/calls-view.ts";
import type { OtherRuns } from "../../lab/checkers/other-runs.ts";
import {
  createKindNamer,
  findRefusal,
  suggestsLostState,
  USUAL_CALLS,
  type UsualCalls,
  isAbandoned,
} from "./refusals.ts";
import type { Violation } from "../../results/verdict.ts";
import { TIMES } from "../times.ts";
import { aftermathView } from "../failures/aftermath.ts";
import { placeAt } from "../recovery/circumstances.ts";
import { callEndsView, watchCalls } from "../recovery/failing-calls.ts";
import { requestInquiryView } from "../recovery/failing-requests.ts";
import { inquiryView } from "../recovery/inquiry.ts";
import { LastingFailures, UNKNOWN, type Course, type Failures } from "../recovery/lasting.ts";
import { faultLog, type FaultLog, type StartedFault } from "../../lab/checkers/faults/fault-log.ts";
import { neighbourhoodsView, type Neighbourhoods } from "../../lab/checkers/faults/neighbourhoods.ts";
import { handlersView, PROMPT, type Handlers } from "./handlers-view.ts";
import { retransmissionsView } from "../../lab/checkers/faults/retransmissions.ts";
import { sentence } from "../../text/words.ts";

/** Failures in a row that `all` takes as evidence. A correct program may need a failed call to notice a dead connection. */
const FAILURES_MIN = 3;

export const recovers = defineChecker("recovers", {
  title: "Calls succeed again after the faults",
  headline: "Calls kept failing after the faults had ended",
  rule: "After the faults have ended, each kind of call that always succeeds without faults succeeds again.",
  details: [
    "No step of a workload keeps getting a 5xx or no answer, even for a part of its requests, unless it does so without faults too.",
    `If the scenario names the rule, or the run cannot be continued, a call must succeed within \`bound\`, by default ${formatDuration(TIMES.patience)}.`,
    "An error answer such as 404 or `NOSCRIPT` is no success, unless the same scenario gets it without faults too.",
    "A kind of call that is not made again is not checked.",
  ],
  needs: ["sent:tcp.data"],
  isAboutStoppedWork: true,
  triggers: ["point:client.expected"],
  unexercised: "no kind of call that had succeeded was made after the faults",
  takesBound: true,
  premises: needsFault,
  create: (context) => new Recovers(context),
});

/** Calls of one kind from one group to another. */
interface Kind {
  /** Before the first fault: a call had its effect, one failed, one was slow. */
  hasSucceeded: boolean;
  hasFailed: boolean;
  wasSlow: boolean;
  /** True if a fault came before its first call, so that only the baseline shows whether it usually succeeds. */
  readonly needsBaseline?: boolean;
  /** End of the faults to which the fields below refer. */
  healedAt: Micros;
  hasRecovered: boolean;
  failures: number;
  first?: Call | undefined;
  last?: Call | undefined;
  /** The last failure behind a breaker that a fault had opened. */
  breakerOpenAt?: Micros;
  /** Set if some of those failures are refusals. */
  suspicion?: Suspicion | undefined;
  /** Under `all`: its first failure after the bound. It counts only if the kind does not recover by itself. */
  overdue?: Violation | undefined;
}

/** Failures that count only if the baseline confirms them: it has none of the refusals, and the kind always succeeds there. */
interface Suspicion {
  /** Set for a kind with {@link Kind.needsBaseline}. */
  kind?: string;
  /** As in {@link USUAL_CALLS}. */
  readonly refusals: Set<string>;
  /** Gives the first finding that rests on them. */
  report?: () => void;
}

/** A failure is an error answer, or a caller that gives up. A conflict shows a working server, and a rival that works. */
class Recovers implements CheckerFold {
  readonly #context: CheckerContext;
  readonly #bound: Micros;
  readonly #faults: FaultLog;
  readonly #neighbourhoods: Neighbourhoods;
  readonly #handlers: Handlers;
  readonly #retransmissions;
  /** Absent if the scenario states a bound, which then holds for breakers too. */
  readonly #breakers;
  readonly #nameKind: (call: Call) => string;
  /** Clients whose own assertions judge a refusal. */
  readonly #scripts: ReadonlySet<string>;
  readonly #kinds = new Map<string, Kind>();
  /** The last refused call of a node, and that of a node and the kind of call with which it is to try again. */
  readonly #refused = new Map<string, Call>();
  /** Those with a finding. */
  readonly #suspicions = new Set<Suspicion>();
  /** Present in a run that may be continued. */
  readonly #inquiry;
  readonly #requests;
  #usual: UsualCalls | undefined;
  #course: Course<Failures> = UNKNOWN;
  #hasOtherFailure = false;
  /** True once a call has failed for good. The failed requests of that outage are then left to `clients-succeed`. */
  #hasStalled = false;

  constructor(context: CheckerContext) {
    this.#context = context;
    this.#bound = context.bound(TIMES.patience);
    const { scripts = [], finals = [] } = context.run.stack ?? {};
    this.#nameKind = createKindNamer(context.run);
    this.#scripts = new Set([...scripts, ...finals, SCRIPT_NODE]);
    this.#faults = context.views.of(faultLog);
    this.#neighbourhoods = context.views.of(neighbourhoodsView);
    this.#retransmissions = context.views.of(retransmissionsView);
    this.#breakers = context.bound(-1) < 0 ? context.views.of(aftermathView) : undefined;
    const { services = [], hasRequests = false, hasGenerator = false } = context.run.stack ?? {};
    const mayContinue = services.length > 0 && !hasGenerator;
    this.#requests = mayContinue && hasRequests ? context.views.of(requestInquiryView) : undefined;
    this.#inquiry = mayContinue && !context.isListed ? context.views.of(inquiryView) : undefined;
    if (this.#inquiry !== undefined) context.views.of(callEndsView);
    this.#handlers = context.views.of(handlersView);
    context.views.of(callsView).listen((call, phase) => this.#onCall(call, phase));
  }

  on({ node, time }: TraceRecord): void {
    this.#acceptRefusal(node, time);
  }

  /** The rule for stopped work explains an outage better, unless the run itself shows calls that fail for long. */
  consults(): "early" | "last" {
    return isSought(this.#context, recovers) || this.#listOpen().some(([, { overdue }]) => overdue) ? "early" : "last";
  }

  async consult(runs: OtherRuns, endTime: Micros, hasFailed: boolean): Promise<void> {
    const isSuspected = ({ hasRecovered, suspicion }: Kind): boolean => !hasRecovered && suspicion !== undefined;
    if (this.#suspicions.size > 0 || [...this.#kinds.values()].some(isSuspected))
      this.#usual = (await runs.readBaseline(USUAL_CALLS)).value;
    this.#hasOtherFailure = hasFailed && this.consults() === "last";
    if (this.#hasOtherFailure) return;
    await this.#followCalls(runs, endTime);
    if (!("failures" in this.#course) && !this.#hasStalled) await this.#requests?.consult(runs, endTime);
  }

  async #followCalls(runs: OtherRuns, endTime: Micros): Promise<void> {
    const inquiry = this.#inquiry;
    const open = this.#listOpen().filter(([, { suspicion }]) => suspicion === undefined || this.#isUnusual(suspicion));
    const call = open[0]?.[1].last;
    // A script does not go on in a long run, and neither do the calls that it causes.
    const isScripted =
      open.some(([, { last }]) => this.#scripts.has(last?.from ?? "")) ||
      this.#context.run.stack?.scripts[0] !== undefined;
    if (inquiry === undefined || call === undefined || isScripted) return;
    const kinds = open.map(([name, { suspicion, failures }]) => ({
      name,
      isPersistent: failures >= FAILURES_MIN,
      refusals: [...(suspicion?.refusals ?? [])],
    }));
    const gap = Math.ceil(
      Math.max(...open.map(([, { last = call, healedAt, failures }]) => (last.sent.time - healedAt) / failures)),
    );
    const watch = watchCalls(kinds, { place: placeAt(call.from, call.to), endTime, gap });
    const lasting = new LastingFailures(watch, { inquiry, runs, endTime });
    this.#course = await lasting.judge({ now: endTime, read: (view) => this.#context.views.of(view) });
  }

  /** The kinds that have only failed since the last fault. */
  #listOpen(): [string, Kind][] {
    return [...this.#kinds].filter(
      ([, { hasRecovered, last, healedAt }]) =>
        !hasRecovered && last !== undefined && healedAt === this.#findHealedAt(last),
    );
  }

  end(endTime: Micros): void {
    for (const suspicion of this.#suspicions) if (this.#confirm(suspicion)) suspicion.report?.();
    const course = this.#course;
    if ("failures" in course) {
      const kind = this.#kinds.get(course.failures.id) as Kind;
      const seen = kind.overdue ?? this.#describe(kind, kind.last as Call);
      const message = `${sentence(seen.message)} That ${course.ending}`;
      const facts = { ...seen.facts, ...course.facts, ...(kind.overdue === undefined && { isCutShort: true }) };
      if (course.type === "failure")
        this.#context.violated({ ...seen, message, facts, expected: "a success, as without faults" });
      else this.#context.warn(message);
    }
    if (!this.#hasStalled) this.#requests?.report(this.#context, endTime);
    if (course.type === "unknown") this.#reportOpen();
    else this.#context.judged();
  }

  /** Judges by the run alone. */
  #reportOpen(): void {
    for (const [
      name,
      { healedAt, hasRecovered, failures, last, suspicion, overdue, breakerOpenAt = -1 },
    ] of this.#kinds) {
      if (!hasRecovered && breakerOpenAt >= (last?.sent.time ?? healedAt)) {
        if (!this.#context.isListed && this.#requests?.course.type === "ended") continue;
        const reason = `a circuit breaker that the faults had opened still refused calls at ${formatSeconds(breakerOpenAt)}`;
        if (this.#context.isListed) this.#context.inconclusive(`${name} never succeeded again: ${reason}`);
        else this.#context.unchecked(`${name}, because ${reason}`);
        continue;
      }
      if (hasRecovered || last === undefined || healedAt !== this.#findHealedAt(last)) continue;
      if (suspicion !== undefined && !this.#confirm(suspicion)) continue;
      if (overdue !== undefined) {
        this.#context.violated(overdue);
        continue;
      }
      const reason =
        `${name} failed ${formatTimes(failures)} after the faults, last at ${formatSeconds(last.sent.time)} with ${formatFailure(last)}, and never succeeded again. ` +
        `A verdict needs such calls until ${formatSeconds(this.#findDeadline(last))} and beyond`;
      // One or two failures right after a fault are usual, even if nobody tries again.
      const isOutage = failures >= FAILURES_MIN;
      // A plan may end a fault just before the load ends. Its faults are optional.
      const isWritten = this.#listFaults(last).some(
        ({ facts }) => (facts?.spec as { readonly optional?: boolean } | undefined)?.optional !== true,
      );
      if (isOutage && (isWritten || this.#hasOtherFailure)) this.#context.outageAtEnd(reason);
      else if (isOutage || suspicion === undefined) this.#context.leftOpen(reason);
      else this.#context.unchecked(`its deadline, because ${reason}`);
    }
  }

  /** Compares refusals with the baseline. @returns true if only the faults can explain them. */
  #confirm(suspicion: Suspicion): boolean {
    const { refusals } = suspicion;
    if (this.#isUnusual(suspicion)) return true;
    this.#context.judged();
    if (this.#usual === undefined && refusals.size > 0)
      this.#context.unchecked(
        `${[...refusals].join(", ")}, because no run without faults shows if that answer is usual`,
      );
    return false;
  }

  #isUnusual({ refusals, kind }: Suspicion): boolean {
    if (this.#usual === undefined || (kind !== undefined && !this.#usual.reliable.includes(kind))) return false;
    return this.#usual.refusals.every((refusal) => !refusals.has(refusal));
  }

  #onCall(call: Call, phase: CallPhase): void {
    const { answered, lost, sent } = call;
    const isGivenUp = isAbandoned(call, phase);
    const event = isGivenUp ? lost : phase === "answered" && lost === undefined ? answered : undefined;
    if (event === undefined || call.from === PROBE_NODE) return;
    const healedAt = this.#findHealedAt(call);
    const name = this.#nameKind(call);
    const isFailure = isGivenUp || answered?.outcome === "failed";
    const isOfFault = healedAt === Infinity ? answered?.outcome === "ok" : healedAt >= 0 && isFailure;
    if (isOfFault) this.#kinds.getOrInsertComputed(name, createUnprovenKind);
    if (healedAt === Infinity) return;
    const isLoggedOut =
      suggestsLostState(answered?.text) && this.#context.run.stack?.resumable?.includes(call.from) === true;
    const refusal = isLoggedOut || this.#scripts.has(call.from) ? undefined : findRefusal(call);
    this.#refused.delete(call.from);
    if (!isFailure && refusal === undefined) this.#acceptRefusal(`${call.from} ${call.request.kind}`, event.time);
    let kind = this.#kinds.get(name);
    // A kind of call that first succeeds between two faults must recover from the second.
    if (healedAt < 0 || (kind === undefined && answered?.outcome === "ok" && !isFailure)) {
      kind ??= { hasSucceeded: false, hasFailed: false, wasSlow: false, healedAt, hasRecovered: true, failures: 0 };
      kind.hasSucceeded ||= answered?.outcome === "ok";
      kind.hasFailed ||= isFailure;
      kind.wasSlow ||= event.time - sent.time > PROMPT;
      this.#kinds.set(name, kind);
      return;
    }
    if (kind?.hasFailed === true && isFailure)
      this.#context.unchecked(`${name}, because it also failed before the faults`);
    if (kind === undefined || !kind.hasSucceeded || kind.hasFailed) return;
    if (kind.healedAt !== healedAt)
      Object.assign(kind, {
        healedAt,
        hasRecovered: false,
        failures: 0,
        first: undefined,
        last: undefined,
        suspicion: undefined,
        overdue: undefined,
      });
    if (kind.hasRecovered) return;
    if (!isFailure && refusal === undefined) return this.#onSuccess(kind, call, event.time);
    if (sent.time < healedAt || (isGivenUp && this.#mayWait(call, kind))) return;
    if (this.#listFaults(call).some((fault) => (this.#breakers?.findLastRefusal(fault) ?? -1) >= sent.time)) {
      kind.breakerOpenAt = event.time;
      return;
    }
    if (kind.needsBaseline === true) (kind.suspicion ??= { refusals: new Set() }).kind = name;
    if (refusal !== undefined) {
      (kind.suspicion ??= { refusals: new Set() }).refusals.add(`${name} ${refusal}`);
      this.#refused.set(call.from, call);
      if (answered?.retryKind !== undefined) this.#refused.set(`${call.from} ${answered.retryKind}`, call);
    }
    this.#onFailure(kind, call);
  }

  /** A refusal was no failure if its client expected it, or has made the call again as it was told. */
  #acceptRefusal(key: string, now: Micros): void {
    const call = this.#refused.get(key);
    if (call === undefined) return;
    this.#refused.delete(key);
    const kind = this.#kinds.get(this.#nameKind(call));
    if (kind?.suspicion === undefined || kind.hasRecovered) return;
    this.#onSuccess(kind, call, now);
  }

  /** Gives a finding at once, unless it rests on refusals. A few of those are no finding: a script must be loaded again, for example. */
  #report({ suspicion, failures }: Kind, report: () => void): void {
    if (suspicion === undefined) return report();
    if (failures < FAILURES_MIN) return;
    suspicion.report ??= report;
    this.#suspicions.add(suspicion);
  }

  /** The faults that have had an effect, apart from those on nodes that have nothing to do with this call. */
  #listFaults({ from }: Call): StartedFault[] {
    return this.#faults.effective.filter((fault) => this.#neighbourhoods.isNear(from, fault));
  }

  /** The end of the last of those faults: −1 before the first, and `Infinity` while one lasts. */
  #findHealedAt(call: Call): Micros {
    return this.#listFaults(call).reduce((latest, { to }) => Math.max(latest, to), -1);
  }

  /** The bound begins once the faults have ended, TCP has tried again, and the breakers that they opened let calls through. */
  #findDeadline(call: Call): Micros {
    const { breakerOpenAt = 0 } = this.#kinds.get(this.#nameKind(call)) ?? {};
    const recoveries = this.#listFaults(call).map((fault) => this.#retransmissions.findRecovery(fault));
    return recoveries.reduce((a, b) => Math.max(a, b), breakerOpenAt) + this.#bound;
  }

  #mayWait({ request }: Call, { wasSlow }: Kind): boolean {
    if (wasSlow || request.mayWait === true) return true;
    // The server may pass the request on, as a load balancer does.
    return this.#context.run.nodes.some(({ id }) => this.#handlers.isWaiting(id, request.operation));
  }

  /** A success after the deadline does not show that the failures before it had ended in time. */
  #onSuccess(kind: Kind, call: Call, time: Micros): void {
    kind.hasRecovered = true;
    const { failures, suspicion, first = call } = kind;
    const deadline = this.#findDeadline(call) + (this.#inquiry === undefined ? 0 : TIMES.outage - this.#bound);
    const isRepaired = suspicion !== undefined && time - first.sent.time <= PROMPT;
    // Concurrent calls are refused together, before the first of them can try again.
    if (isRepaired) this.#suspicions.delete(suspicion);
    if (failures === 0 || time <= deadline || isRepaired) return this.#context.judged();
    const late = `${this.#nameKind(call)} failed ${formatTimes(failures)} after the faults, and first succeeded at ${formatSeconds(time)}, after its deadline of ${formatSeconds(deadline)}`;
    // A caller that tries seldom may need one failure to notice a dead connection.
    if (failures >= FAILURES_MIN || this.#context.isListed) this.#report(kind, () => this.#context.warn(late));
    else this.#context.unchecked(`its deadline, because ${late}`);
  }

  #onFailure(kind: Kind, call: Call): void {
    kind.first ??= call;
    kind.last = call;
    kind.failures++;
    if (kind.overdue !== undefined || call.sent.time < this.#findDeadline(call)) return;
    if (kind.failures < FAILURES_MIN && !this.#context.isListed) return;
    const violation = this.#describe(kind, call);
    if (this.#inquiry !== undefined) kind.overdue = violation;
    else
      this.#report(kind, () => {
        this.#hasStalled = true;
        this.#context.judged();
        this.#context.violated(violation);
      });
  }

  #describe({ healedAt, failures, first, needsBaseline = false }: Kind, call: Call): Violation {
    const { time, record } = call.lost ?? call.answered ?? call.sent;
    return {
      record,
      time,
      nodes: [call.from, call.to],
      site: nameCallSite(this.#context.run, call, call.request.kind),
      message: `${this.#nameKind(call)} ${needsBaseline ? "always succeeds without faults" : "always succeeded before the faults"}, and never since they ended at ${formatSeconds(healedAt)}: it failed ${formatTimes(failures)}, last at ${formatSeconds(time)} with ${formatFailure(call)}`,
      expected: `a success within ${formatDuration(this.#bound)}`,
      observed: formatFailure(call),
      related: [(first ?? call).sent.record],
      facts: { isStall: true, operation: call.request.kind },
    };
  }
}

function createUnprovenKind(): Kind {
  const usual = { hasSucceeded: true, hasFailed: false, wasSlow: false, needsBaseline: true };
  return { ...usual, healedAt: -1, hasRecovered: true, failures: 0 };
}

function formatFailure({ answered, lost }: Call): string {
  return lost === undefined && answered !== undefined ? answered.text : "no answer in time";
}

function formatTimes(count: number): string {
  return count === 1 ? "once" : `${count} times`;
}
