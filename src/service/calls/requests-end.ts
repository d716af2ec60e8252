import type { Call, CallPhase } from "../../trace/calls/call.ts";
import { truncate } from "../../trace/decoder.ts";
import type { Micros } from "../../trace/record.ts";
import { formatDuration, formatSeconds } from "../../text/units.ts";
import { defineChecker, type CheckerContext, type CheckerFold } from "../../lab/checkers/checker.ts";
import { generalize } from "../../lab/checkers/sites.ts";
import { callsView, findGroup } from "../../lab/checkers/views/calls-view.ts";
import { faultLog, findCalmEnd, type FaultLog, type StartedFault } from "../../lab/checkers/faults/fault-log.ts";
import { peersView } from "../../lab/checkers/faults/peers.ts";
import { handlersView, PROMPT, type Handled, type Handlers } from "./handlers-view.ts";
import { retransmissionsView } from "../../lab/checkers/faults/retransmissions.ts";

/** Default of `bound`, µs. */
export const BOUND = 30_000_000;

export const requestsEnd = defineChecker("requests-end", {
  title: "Every HTTP request is answered",
  headline: "An HTTP request was not answered in time",
  rule: "After the faults have ended, an HTTP handler answers each of its requests.",
  details: [
    `It must do so within \`bound\`, by default ${formatDuration(BOUND)}.`,
    "A handler whose process dies, or that streams its response, is exempt.",
  ],
  needs: ["point:request.begin"],
  isAboutStoppedWork: true,
  triggers: [],
  unexercised: "no HTTP handler of a Node.js process ended a request",
  takesBound: true,
  create: (context) => new RequestsEnd(context),
});

interface Overdue {
  readonly request: Handled;
  readonly deadline: Micros;
  /** Absent if the handler never ended it. */
  readonly endedAt?: Micros | undefined;
}

/** Decides at the end of the run, when it knows most about each route. */
class RequestsEnd implements CheckerFold {
  readonly #context: CheckerContext;
  readonly #bound: Micros;
  readonly #faults: FaultLog;
  readonly #peers;
  readonly #retransmissions;
  readonly #handlers: Handlers;
  readonly #overdue: Overdue[] = [];
  /** Calls that are open, or were so for long. */
  readonly #longCalls = new Set<Call>();
  /** Callers and kinds of blocking calls that were made outside any request, as a queue's worker does. */
  readonly #background = new Set<string>();
  /** Nodes and times at which they gave up a call of their own. */
  readonly #cancellations = new Set<string>();

  constructor(context: CheckerContext) {
    this.#context = context;
    this.#bound = context.bound(BOUND);
    this.#faults = context.views.of(faultLog);
    this.#peers = context.views.of(peersView);
    this.#retransmissions = context.views.of(retransmissionsView);
    this.#handlers = context.views.of(handlersView);
    this.#handlers.onEnd.push((request, time, hasDied) => {
      const isOverdue = this.#addIfOverdue(request, time, hasDied ? undefined : time);
      if (!isOverdue && !hasDied) context.judged();
    });
    context.views.of(callsView).listen((call, phase) => this.#onCall(call, phase));
  }

  on(): void {
    // The views deliver requests and calls.
  }

  end(endTime: Micros): void {
    const open = this.#handlers.listOpen().filter((request) => !this.#addIfOverdue(request, endTime));
    const overdue = this.#overdue.filter(({ request }) => !this.#wasCancelled(request));
    for (const one of overdue.sort((a, b) => a.deadline - b.deadline)) if (this.#isViolation(one)) this.#report(one);
    const doubt = this.#describeDoubt(overdue);
    if (doubt !== undefined) this.#context.leftOpen(doubt);
    else this.#reportPending(open);
  }

  isWaiting(since: Micros, now: Micros): boolean {
    const open = this.#handlers
      .listOpen()
      .filter((request) => request.begin.time <= since && !this.#isWaiting(request));
    return open.some((request) => now <= this.#findDeadline(request));
  }

  /** Under load, nearly every run ends during some request, so that is no warning. */
  #reportPending(open: readonly Handled[]): void {
    const { isListed } = this.#context;
    const pending = open.find((request) => !this.#wasCancelled(request) && (isListed || !this.#isWaiting(request)));
    if (pending === undefined) return;
    const reason = `${formatRequest(pending)} had no answer when the run ended, before ${formatDuration(this.#bound)} without a fault had passed`;
    if (isListed) this.#context.inconclusive(reason);
    else this.#context.unchecked(`the last requests, because ${reason}`);
  }

  #isWaiting({ node, operation }: Handled): boolean {
    return this.#handlers.isWaiting(node, operation);
  }

  #describeDoubt(overdue: readonly Overdue[]): string | undefined {
    const bound = formatDuration(this.#bound);
    const unsure = overdue.find(({ request }) => !this.#isWaiting(request))?.request;
    if (unsure !== undefined)
      return `${formatRequest(unsure)} had no answer after ${bound}. If it is not a long poll, list requests-end under checks`;
    // Without a second route, a logger's listener cannot be distinguished from that of a long poll.
    const lone = this.#overdue.find(
      ({ request }) =>
        (this.#wasHit(request) || (request.hangUp !== undefined && !this.#gaveUpCall(request))) &&
        this.#handlers.listOtherRoutes(request.node, request.route).length === 0,
    )?.request;
    if (lone !== undefined && !lone.route.wasSlow)
      return `${formatRequest(lone)} had no answer after ${bound}, and may have been cancelled by a listener for its client's hang-up. Send requests to a second route to tell the two apart`;
    return undefined;
  }

  /** True if a fault acted at a time when the route's answers used to come. */
  #wasHit({ route, begin }: Handled): boolean {
    return route.wasPrompt && this.#faults.overlaps(begin.time, begin.time + PROMPT);
  }

  #onCall(call: Call, phase: CallPhase): void {
    const { from, request, sent, returned, lost } = call;
    if (phase === "sent") this.#longCalls.add(call);
    if (phase === "sent" && request.mayWait === true && this.#handlers.listOpen(from).length === 0)
      this.#background.add(`${from} ${request.kind}`);
    if (phase === "lost" && lost?.by === "caller") this.#cancellations.add(`${from} ${lost.time}`);
    if (((returned ?? lost)?.time ?? Infinity) - sent.time < PROMPT) this.#longCalls.delete(call);
  }

  #addIfOverdue(request: Handled, now: Micros, endedAt?: Micros): boolean {
    if (now - request.begin.time <= this.#bound) return false;
    const deadline = this.#findDeadline(request);
    if (deadline < now) this.#overdue.push({ request, deadline, endedAt });
    return deadline < now;
  }

  #findDeadline({ node, begin }: Handled): Micros {
    const faults = this.#faults.effective.filter((fault) => !fault.isMild && this.#mayStall(node, fault));
    return findCalmEnd(this.#retransmissions.listOutages(faults), begin.time, this.#bound);
  }

  /** True if a fault is on a node's way, or keeps a rival from releasing a lock. The lock of a dead rival must expire. */
  #mayStall(node: string, fault: StartedFault): boolean {
    if (this.#peers.isBehind(node, fault)) return true;
    const isDead = fault.harm === "breaks" && fault.to === Infinity;
    return !isDead && this.#peers.listRivals(node).some((rival) => this.#peers.isBehind(rival, fault));
  }

  /** True if the handler saw its client hang up: it listens for that, or it gave up its own call at that moment. */
  #wasCancelled(request: Handled): boolean {
    const { node, operation, hangUp } = request;
    return hangUp !== undefined && (this.#gaveUpCall(request) || this.#handlers.watchesClient(node, operation));
  }

  #gaveUpCall({ node, hangUp }: Handled): boolean {
    return hangUp !== undefined && this.#cancellations.has(`${node} ${hangUp.time}`);
  }

  /** Under `all`, a request that may be a long poll is no violation. */
  #isViolation(overdue: Overdue): boolean {
    const { node, operation, route, hangUp } = overdue.request;
    if (this.#context.isListed) return true;
    if (this.#handlers.isWaiting(node, operation) || this.#waitsForOthers(overdue)) return false;
    if (this.#wasHit(overdue.request)) return true;
    return hangUp !== undefined && (!route.wasAnswered || !route.isRead);
  }

  /** True if the process waited in a blocking call, or for another handler, which is judged itself. */
  #waitsForOthers({ request: { node, begin }, deadline }: Overdue): boolean {
    const elsewhere = [...this.#overdue.map(({ request }) => request), ...this.#handlers.listOpen()].filter(
      (other) => other.node !== node && (other.hangUp?.time ?? Infinity) >= deadline,
    );
    return [...this.#longCalls].some(({ from, request, sent, returned, lost }) => {
      if (from !== node || sent.time < begin.time || ((returned ?? lost)?.time ?? Infinity) < deadline - PROMPT)
        return false;
      if (request.mayWait === true) return !this.#background.has(`${from} ${request.kind}`);
      return elsewhere.some(({ operation }) => request.operation.startsWith(operation));
    });
  }

  /** The first call that the node sent as it began the request, and that was still open at the deadline. */
  #findHungCall({ node, begin }: Handled, deadline: Micros): Call | undefined {
    return [...this.#longCalls].find(({ from, request, sent, returned, closed }) => {
      const isOwn = from === node && sent.time >= begin.time && sent.time < begin.time + PROMPT;
      return isOwn && request.mayWait !== true && ((returned ?? closed)?.time ?? Infinity) >= deadline;
    });
  }

  /** Names the moment from which the bound counted. */
  #nameStart(start: Micros, begunAt: Micros): string {
    if (start <= begunAt) return "it began";
    return this.#faults.effective.some(({ to }) => to === start) ? "the faults ended" : "TCP had tried again";
  }

  #report({ request, deadline, endedAt }: Overdue): void {
    const { node, begin, hangUp } = request;
    const since = this.#nameStart(deadline - this.#bound, begin.time);
    const bound = formatDuration(this.#bound);
    const observed = endedAt === undefined ? "no answer" : `an answer at ${formatSeconds(endedAt)}`;
    const client = hangUp === undefined ? "" : `; its client gave up at ${formatSeconds(hangUp.time)}`;
    const what =
      endedAt === undefined
        ? `still had no answer at ${formatSeconds(deadline)}, ${bound} after ${since}`
        : `was answered late: at ${formatSeconds(endedAt)}, more than ${bound} after ${since}`;
    const { run } = this.#context;
    const hung = this.#findHungCall(request, deadline);
    const waiting = hung === undefined ? "" : `, while ${truncate(hung.request.kind, 60)} to ${hung.to} hung`;
    this.#context.judged();
    this.#context.violated({
      record: begin.record,
      time: deadline,
      nodes: [node],
      site: `${findGroup(run, node)} ${generalize(request.operation.replace(/\?.*/s, ""), run)}`,
      message: `${formatRequest(request)} ${what}${client}`,
      headline: `${truncate(request.operation, 60)} was not answered in time${waiting}`,
      ...(hung && { facts: { server: hung.to } }),
      expected: `an answer within ${bound}`,
      observed,
      related: hangUp === undefined ? [] : [hangUp.record],
    });
  }
}

function formatRequest({ node, operation, begin }: Handled): string {
  return `${truncate(operation, 60)}, which ${node} received at ${formatSeconds(begin.time)},`;
}
