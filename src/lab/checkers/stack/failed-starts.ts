// A supervised process may give up its start while a fault has its store down, and leave the retry to its supervisor. Whether it then
// exits or throws makes no difference. `no-failed-exit` still finds a crash loop that outlasts the fault.
import { isErrorAnswer } from "../../../trace/calls/call.ts";
import type { Micros, StateRecord } from "../../../trace/record.ts";
import type { Assumption, Exposure } from "../assumption.ts";
import { exitsView } from "../causes/exits.ts";
import { peersView } from "../causes/peers.ts";
import { tasksView, type Exchange } from "../causes/tasks.ts";
import type { RunFacts } from "../facts.ts";
import { disturbanceLog } from "../views/disturbance-log.ts";
import type { Views } from "../views/views.ts";

/** A worker that first calls a server later than this after its start does so for its work. */
const FIRST_CALL_MAX: Micros = 500_000;

export const NO_FAULT_AT_START: Assumption = {
  text: "No fault breaks what a process with a `restart` policy needs in order to start. Its supervisor starts it again.",
  brokenBy: ["fault"],
  isExpected: true,
};

export class FailedStarts {
  readonly #run: RunFacts;
  readonly #exits;
  readonly #tasks;
  readonly #peers;
  readonly #disturbances;

  constructor(views: Views) {
    this.#run = views.run;
    this.#exits = views.of(exitsView);
    this.#tasks = views.of(tasksView);
    this.#peers = views.of(peersView);
    this.#disturbances = views.of(disturbanceLog);
  }

  /**
   * A server is starting until it listens, and a worker until its store has first answered.
   *
   * @returns `undefined` if this end is no failed start. Otherwise a function to call as late as possible, because only another
   * process of the node can show that it is a server.
   */
  suspect(end: StateRecord, startedAt: Micros): (() => Exposure[]) | undefined {
    const { node, time } = end;
    const { stack, listenTimes } = this.#run;
    const hasListened = listenTimes?.get(node)?.some((at) => at >= startedAt && at <= time) === true;
    const fault = stack?.supervised.includes(node) === true && !hasListened ? this.#exits.findCause(end) : undefined;
    const disturbance = fault && this.#disturbances.findFault(fault.id);
    if (fault === undefined || disturbance === undefined) return undefined;

    const exchanges = this.#tasks.listRecent(node, startedAt).filter(({ begunAt }) => begunAt >= startedAt);
    const broken = exchanges.filter(
      (exchange) => !isAnswered(exchange) && this.#peers.isOnWay(node, exchange.to, fault),
    );
    // A look-up that fails opens no connection.
    const isCutOff = exchanges.length === 0 && fault.isOfNetwork && fault.from <= startedAt && fault.to > startedAt;
    // A connection that breaks while it is idle fails no call.
    const hasLostServer =
      !fault.isOnNode(node) && exchanges.some(({ cutAt }) => cutAt !== undefined && cutAt >= fault.from);
    if (broken.length === 0 && !isCutOff && !hasLostServer) return undefined;
    const reached = new Set(
      exchanges.filter((one) => isAnswered(one) && one.call?.request.isHandshake !== true).map(({ to }) => to),
    );
    const isFirstCall =
      isCutOff || broken.some(({ to, begunAt }) => !reached.has(to) && begunAt - startedAt < FIRST_CALL_MAX);
    return () =>
      isFirstCall || listenTimes?.has(node) === true ? [{ assumption: NO_FAULT_AT_START, disturbance }] : [];
  }
}

function isAnswered({ call, repliedAt }: Exchange): boolean {
  return repliedAt !== undefined && (call?.answered === undefined || !isErrorAnswer(call.answered));
}
