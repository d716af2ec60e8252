import type { Call, CallEvent, CallPhase } from "../../../trace/calls/call.ts";
import type { Micros, TraceRecord } from "../../../trace/record.ts";
import { PROBE_NODE, SCRIPT_NODE } from "../../../trace/script-records.ts";
import { formatDuration, formatSeconds } from "../../../trace/units.ts";
import { defineChecker, needsFault, type CheckerContext, type CheckerFold } from "../checker.ts";
import { callsView } from "./calls-view.ts";
import type { OtherRuns } from "../other-runs.ts";
import { createKindNamer, findRefusal, suggestsLostState, USUAL_REFUSALS } from "./refusals.ts";
import { breakerOutagesView } from "../causes/breaker-outages.ts";
import { faultLog, type FaultLog, type StartedFault } from "../causes/fault-log.ts";
import { neighbourhoodsView, type Neighbourhoods } from "../causes/neighbourhoods.ts";
import { handlersView, PROMPT, type Handlers } from "./handlers-view.ts";
import { retransmissionsView } from "../causes/retransmissions.ts";

/** Default of `bound`, µs. */
const BOUND = 30_000_000;

/** Failures in a row that `all` takes as evidence. A correct program may need a failed call to notice a dead connection. */
const FAILURES_MIN = 3;

export const recovers = defineChecker("recovers", {
  title: "Calls succeed again after the faults",
  headline: "Calls kept failing after the faults had ended",
  rule: "After the faults have ended, each kind of call that always succeeded before them succeeds again.",
  details: [
    `It must do so within \`bound\`, by default ${formatDuration(BOUND)}.`,
    "An error answer such as 404 or `NOSCRIPT` is no success, unless the same scenario gets it without faults too.",
    "A kind of call that is not made again is not checked.",
  ],
  needs: ["sent:tcp.data"],
  triggers: ["point:client.expected"],
  unexercised: "no kind of call was made both before the first fault and after the faults",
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
}

/** Refusals that count as failures only if the baseline has none of them. */
interface Suspicion {
  /** As in {@link USUAL_REFUSALS}. */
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
  #usualRefusals: readonly string[] | undefined;

  constructor(context: CheckerContext) {
    this.#context = context;
    this.#bound = context.bound(BOUND);
    const { scripts = [], finals = [] } = context.run.stack ?? {};
    this.#nameKind = createKindNamer(context.run);
    this.#scripts = new Set([...scripts, ...finals, SCRIPT_NODE]);
    this.#faults = context.views.of(faultLog);
    this.#neighbourhoods = context.views.of(neighbourhoodsView);
    this.#retransmissions = context.views.of(retransmissionsView);
    this.#breakers = context.bound(-1) < 0 ? context.views.of(breakerOutagesView) : undefined;
    this.#handlers = context.views.of(handlersView);
    context.views.of(callsView).listen((call, phase) => this.#onCall(call, phase));
  }

  on({ node, time }: TraceRecord): void {
    this.#acceptRefusal(node, time);
  }

  async consult(runs: OtherRuns): Promise<void> {
    const isSuspected = ({ hasRecovered, suspicion }: Kind): boolean => !hasRecovered && suspicion !== undefined;
    if (this.#suspicions.size > 0 || [...this.#kinds.values()].some(isSuspected))
      this.#usualRefusals = (await runs.readBaseline(USUAL_REFUSALS)).value;
  }

  end(): void {
    for (const suspicion of this.#suspicions) if (this.#confirm(suspicion)) suspicion.report?.();
    for (const [name, { healedAt, hasRecovered, failures, last, suspicion, breakerOpenAt = -1 }] of this.#kinds) {
      if (!hasRecovered && breakerOpenAt >= (last?.sent.time ?? healedAt)) {
        const reason = `a circuit breaker that the faults had opened still refused calls at ${formatSeconds(breakerOpenAt)}`;
        if (this.#context.isListed) this.#context.inconclusive(`${name} never succeeded again: ${reason}`);
        else this.#context.unchecked(`${name}, because ${reason}`);
        continue;
      }
      if (hasRecovered || last === undefined || healedAt !== this.#findHealedAt(last)) continue;
      if (suspicion !== undefined && !this.#confirm(suspicion)) continue;
      const reason =
        `${name} failed ${formatTimes(failures)} after the faults, last at ${formatSeconds(last.sent.time)} with ${formatFailure(last)}, and never succeeded again. ` +
        `A verdict needs such calls until ${formatSeconds(this.#findDeadline(last))} and beyond`;
      // One or two failures right after a fault are usual, even if nobody tries again.
      if (failures >= FAILURES_MIN) this.#context.outageAtEnd(reason);
      else if (suspicion === undefined) this.#context.leftOpen(reason);
      else this.#context.unchecked(`its deadline, because ${reason}`);
    }
  }

  /** Compares refusals with the baseline. @returns true if only the faults can explain them. */
  #confirm({ refusals }: Suspicion): boolean {
    const usual = this.#usualRefusals;
    if (usual?.every((refusal) => !refusals.has(refusal)) === true) return true;
    this.#context.judged();
    if (usual === undefined)
      this.#context.unchecked(
        `${[...refusals].join(", ")}, because no run without faults shows if that answer is usual`,
      );
    return false;
  }

  #onCall(call: Call, phase: CallPhase): void {
    const { answered, lost, received, sent } = call;
    const isAbandoned = phase === "lost" && lost?.by === "caller" && received !== undefined && answered === undefined;
    const event = isAbandoned ? lost : phase === "answered" && lost === undefined ? answered : undefined;
    if (event === undefined || call.from === PROBE_NODE) return;
    const healedAt = this.#findHealedAt(call);
    if (healedAt === Infinity) return;
    const name = this.#nameKind(call);
    const isFailure = isAbandoned || answered?.outcome === "failed";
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
      });
    if (kind.hasRecovered) return;
    if (!isFailure && refusal === undefined) return this.#onSuccess(kind, call, event.time);
    if (sent.time < healedAt || (isAbandoned && this.#mayWait(call, kind))) return;
    if (this.#breakers?.hasRefusedBehind(call.to, sent.time) === true) {
      kind.breakerOpenAt = event.time;
      return;
    }
    if (refusal !== undefined) {
      (kind.suspicion ??= { refusals: new Set() }).refusals.add(`${name} ${refusal}`);
      this.#refused.set(call.from, call);
      if (answered?.retryKind !== undefined) this.#refused.set(`${call.from} ${answered.retryKind}`, call);
    }
    this.#onFailure(name, kind, call, event);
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
    const deadline = this.#findDeadline(call);
    const isRepaired = suspicion !== undefined && time - first.sent.time <= PROMPT;
    // Concurrent calls are refused together, before the first of them can try again.
    if (isRepaired) this.#suspicions.delete(suspicion);
    if (failures === 0 || time <= deadline || isRepaired) return this.#context.judged();
    const late = `${this.#nameKind(call)} failed ${formatTimes(failures)} after the faults, and first succeeded at ${formatSeconds(time)}, after its deadline of ${formatSeconds(deadline)}`;
    // A caller that tries seldom may need one failure to notice a dead connection.
    if (failures >= FAILURES_MIN || this.#context.isListed) this.#report(kind, () => this.#context.warn(late));
    else this.#context.unchecked(`its deadline, because ${late}`);
  }

  #onFailure(name: string, kind: Kind, call: Call, { time, record }: CallEvent): void {
    const first = (kind.first ??= call);
    kind.last = call;
    kind.failures++;
    if (call.sent.time < this.#findDeadline(call)) return;
    if (kind.failures < FAILURES_MIN && !this.#context.isListed) return;
    const violation = {
      record,
      time,
      nodes: [call.from, call.to],
      message: `${name} always succeeded before the faults, and never since they ended at ${formatSeconds(kind.healedAt)}: it failed ${formatTimes(kind.failures)}, last at ${formatSeconds(time)} with ${formatFailure(call)}`,
      expected: `a success within ${formatDuration(this.#bound)}`,
      observed: formatFailure(call),
      related: [first.sent.record],
    };
    this.#report(kind, () => {
      this.#context.judged();
      this.#context.violated(violation);
    });
  }
}

function formatFailure({ answered, lost }: Call): string {
  return lost === undefined && answered !== undefined ? answered.text : "no answer in time";
}

function formatTimes(count: number): string {
  return count === 1 ? "once" : `${count} times`;
}
