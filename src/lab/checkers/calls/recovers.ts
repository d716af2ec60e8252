import type { Call, CallEvent, CallPhase } from "../../../trace/calls/call.ts";
import type { Micros } from "../../../trace/record.ts";
import { formatDuration, formatSeconds } from "../../../trace/units.ts";
import { defineChecker, needsFault, type CheckerContext, type CheckerFold } from "../checker.ts";
import { callsView, findGroup } from "./calls-view.ts";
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
    "A kind of call that is not made again is not checked.",
  ],
  needs: ["sent:tcp.data"],
  triggers: [],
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
}

/** A failure is an error of the server, or a caller that gives up. An answer such as 404 shows a working server. */
class Recovers implements CheckerFold {
  readonly #context: CheckerContext;
  readonly #bound: Micros;
  readonly #faults: FaultLog;
  readonly #neighbourhoods: Neighbourhoods;
  readonly #handlers: Handlers;
  readonly #retransmissions;
  /** Workloads and final checks count as one caller. */
  readonly #clients: ReadonlySet<string>;
  readonly #kinds = new Map<string, Kind>();

  constructor(context: CheckerContext) {
    this.#context = context;
    this.#bound = context.bound(BOUND);
    this.#clients = new Set(context.run.nodes.flatMap(({ id, role }) => (role === "client" ? id : [])));
    this.#faults = context.views.of(faultLog);
    this.#neighbourhoods = context.views.of(neighbourhoodsView);
    this.#retransmissions = context.views.of(retransmissionsView);
    this.#handlers = context.views.of(handlersView);
    context.views.of(callsView).listen((call, phase) => this.#onCall(call, phase));
  }

  on(): void {
    // The view delivers the calls.
  }

  end(): void {
    for (const [name, { healedAt, hasRecovered, failures, last }] of this.#kinds) {
      if (hasRecovered || last === undefined || healedAt !== this.#findHealedAt(last)) continue;
      const reason =
        `${name} failed ${formatTimes(failures)} after the faults, last at ${formatSeconds(last.sent.time)} with ${formatFailure(last)}, and never succeeded again. ` +
        `A verdict needs such calls until ${formatSeconds(this.#findDeadline(last))} and beyond`;
      // One or two failures right after a fault are usual, even if nobody tries again.
      if (failures < FAILURES_MIN) this.#context.leftOpen(reason);
      else this.#context.outageAtEnd(reason);
    }
  }

  #onCall(call: Call, phase: CallPhase): void {
    const { answered, lost, received, sent } = call;
    const isAbandoned = phase === "lost" && lost?.by === "caller" && received !== undefined && answered === undefined;
    const event = isAbandoned ? lost : phase === "answered" && lost === undefined ? answered : undefined;
    if (event === undefined) return;
    const healedAt = this.#findHealedAt(call);
    if (healedAt === Infinity) return;
    const { run } = this.#context;
    const caller = this.#clients.has(call.from) ? "clients" : findGroup(run, call.from);
    const name = `${caller} → ${findGroup(run, call.to)} ${call.request.kind}`;
    const isFailure = isAbandoned || answered?.outcome === "failed";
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
      Object.assign(kind, { healedAt, hasRecovered: false, failures: 0, first: undefined, last: undefined });
    if (kind.hasRecovered) return;
    if (!isFailure) {
      kind.hasRecovered = true;
      this.#onSuccess(name, kind, call, event);
    } else if (sent.time >= healedAt && !(isAbandoned && this.#mayWait(call, kind)))
      this.#onFailure(name, kind, call, event);
  }

  /** The faults that have had an effect, apart from those on nodes that have nothing to do with this call. */
  #listFaults({ from }: Call): StartedFault[] {
    return this.#faults.effective.filter((fault) => this.#neighbourhoods.isNear(from, fault));
  }

  /** The end of the last of those faults: −1 before the first, and `Infinity` while one lasts. */
  #findHealedAt(call: Call): Micros {
    return this.#listFaults(call).reduce((latest, { to }) => Math.max(latest, to), -1);
  }

  /** The bound begins once the faults have ended and TCP has tried again. */
  #findDeadline(call: Call): Micros {
    const recoveries = this.#listFaults(call).map((fault) => this.#retransmissions.findRecovery(fault));
    return recoveries.reduce((a, b) => Math.max(a, b), 0) + this.#bound;
  }

  #mayWait({ request }: Call, { wasSlow }: Kind): boolean {
    if (wasSlow || request.mayWait === true) return true;
    // The server may pass the request on, as a load balancer does.
    return this.#context.run.nodes.some(({ id }) => this.#handlers.isWaiting(id, request.operation));
  }

  /** A success after the deadline does not show that the failures before it had ended in time. */
  #onSuccess(name: string, { failures }: Kind, call: Call, { time }: CallEvent): void {
    const deadline = this.#findDeadline(call);
    if (failures === 0 || time <= deadline) return this.#context.judged();
    const late = `${name} failed ${formatTimes(failures)} after the faults, and first succeeded at ${formatSeconds(time)}, after its deadline of ${formatSeconds(deadline)}`;
    // A caller that tries seldom may need one failure to notice a dead connection.
    if (failures >= FAILURES_MIN || this.#context.isListed) this.#context.warn(late);
    else this.#context.unchecked(`its deadline, because ${late}`);
  }

  #onFailure(name: string, kind: Kind, call: Call, { time, record }: CallEvent): void {
    const first = (kind.first ??= call);
    kind.last = call;
    kind.failures++;
    if (call.sent.time < this.#findDeadline(call)) return;
    if (kind.failures < FAILURES_MIN && !this.#context.isListed) return;
    this.#context.judged();
    this.#context.violated({
      record,
      time,
      nodes: [call.from, call.to],
      message: `${name} always succeeded before the faults, and never since they ended at ${formatSeconds(kind.healedAt)}: it failed ${formatTimes(kind.failures)}, last at ${formatSeconds(time)} with ${formatFailure(call)}`,
      expected: `a success within ${formatDuration(this.#bound)}`,
      observed: formatFailure(call),
      related: [first.sent.record],
    });
  }
}

function formatFailure({ answered, lost }: Call): string {
  return lost === undefined && answered !== undefined ? answered.text : "no answer in time";
}

function formatTimes(count: number): string {
  return count === 1 ? "once" : `${count} times`;
}
