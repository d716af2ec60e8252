// A supervised process may give up its start while a fault has its store down, and leave the retry to its supervisor. Whether it then
// exits or throws makes no difference. `no-failed-exit` still finds a crash loop that outlasts the fault.
// A search that starts a process again acts as its supervisor, so the same holds for that start, even without a `restart` policy.
import { isErrorAnswer } from "../../../trace/calls/call.ts";
import type { Micros, StateRecord } from "../../../trace/record.ts";
import type { Assumption, Exposure } from "../assumption.ts";
import { exitsView } from "../causes/exits.ts";
import { peersView } from "../causes/peers.ts";
import { tasksView, type Exchange } from "../causes/tasks.ts";
import type { RunFacts } from "../facts.ts";
import { disturbanceLog } from "../views/disturbance-log.ts";
import type { Views } from "../views/views.ts";
import { mayHaveFaults } from "./views.ts";

/** A process that ran so long has recovered, as for Docker's supervisor. */
export const STABLE: Micros = 10_000_000;
/** A worker that first calls a server later than this after its start does so for its work. */
const FIRST_CALL_MAX: Micros = 500_000;

export const NO_FAULT_AT_START: Assumption = {
  text: "No fault breaks what a process needs in order to start, if it has a `restart` policy or a search has restarted it. It is then started again. This does not apply to a cluster of Node.js files alone with a generated workload.",
  brokenBy: ["fault"],
  isExpected: true,
};

export class FailedStarts {
  readonly #run: RunFacts;
  readonly #exits;
  readonly #tasks;
  readonly #peers;
  readonly #disturbances;

  /** @returns `undefined` for a run that can have none. */
  static create(views: Views): FailedStarts | undefined {
    const { run } = views;
    const { supervised = [], reporting = [], hasGenerator = false } = run.stack ?? {};
    // A cluster under test is the store itself, and tracing the causes of its many calls takes most of a stalled run's time.
    const isStore = hasGenerator && run.nodes.every(({ id, role }) => role === "client" || reporting.includes(id));
    return supervised.length + reporting.length > 0 && !isStore && mayHaveFaults(run)
      ? new FailedStarts(views)
      : undefined;
  }

  constructor(views: Views) {
    this.#run = views.run;
    this.#exits = views.of(exitsView);
    this.#tasks = views.of(tasksView);
    this.#peers = views.of(peersView);
    this.#disturbances = views.of(disturbanceLog);
  }

  /**
   * A server is starting until it listens, and a worker until its store has first answered. An exit is a decision, so it may also
   * follow a later call of the start, such as that of a migration.
   *
   * @returns `undefined` if this end is no failed start. Otherwise a function to call as late as possible, because only another
   * process of the node can show that it is a server.
   */
  suspect(end: StateRecord, start: StateRecord | undefined): (() => Exposure[]) | undefined {
    const { node, time } = end;
    const startedAt = start?.time ?? 0;
    const { stack, listenTimes } = this.#run;
    const hasListened = listenTimes?.get(node)?.some((at) => at >= startedAt && at <= time) === true;
    const isRestarted = stack?.reporting?.includes(node) === true && start?.fields["reason"] === "restart";
    const fault =
      (isRestarted || stack?.supervised.includes(node) === true) && !hasListened
        ? this.#exits.findCause(end)
        : undefined;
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
    const isEarlyExit = end.fields["reason"] === "exit" && time - startedAt < STABLE;
    return () =>
      isFirstCall || isEarlyExit || listenTimes?.has(node) === true
        ? [{ assumption: NO_FAULT_AT_START, disturbance }]
        : [];
  }
}

function isAnswered({ call, repliedAt }: Exchange): boolean {
  return repliedAt !== undefined && (call?.answered === undefined || !isErrorAnswer(call.answered));
}
