// A supervised process may give up its start while a fault has its store down, and leave the retry to its supervisor. Whether it then
// exits or throws makes no difference. `no-failed-exit` still finds a crash loop that outlasts the fault.
// A search that starts a process again acts as its supervisor, so the same holds for that start, even without a `restart` policy.
import type { Micros, PointRecord, StateRecord } from "../../trace/record.ts";
import type { Assumption, Exposure } from "../../lab/checkers/assumption.ts";
import { contactsView } from "../outages/contacts.ts";
import { OutageErrors } from "./outage-errors.ts";
import { peersView } from "../../lab/checkers/faults/peers.ts";
import type { RunFacts } from "../../lab/checkers/facts.ts";
import { disturbanceLog } from "../../lab/checkers/views/disturbance-log.ts";
import type { Views } from "../../lab/checkers/views/views.ts";
import { mayHaveFaults } from "../../lab/checkers/stack/views.ts";
import type { StartedFault } from "../../lab/checkers/faults/fault-log.ts";
import { STABLE } from "../../lab/stack/supervisor.ts";

/** A worker that first calls a server later than this after its start does so for its work. */
const FIRST_CALL_MAX: Micros = 500_000;

export const NO_FAULT_AT_START: Assumption = {
  text: "No fault breaks what a process needs in order to start, if it has a `restart` policy or a search has restarted it. It is then started again. This does not apply to a cluster of Node.js files alone with a generated workload.",
  brokenBy: ["fault"],
  isExpected: true,
};

export class FailedStarts {
  readonly #run: RunFacts;
  readonly #errors;
  readonly #contacts;
  readonly #peers;
  readonly #disturbances;

  /** @returns `undefined` for a run that can have none. */
  static create(views: Views): FailedStarts | undefined {
    const { run } = views;
    const { supervised = [], reporting = [], hasGenerator = false } = run.stack ?? {};
    // A cluster under test is the store itself, and must start whatever its peers do.
    const isStore = hasGenerator && run.nodes.every(({ id, role }) => role === "client" || reporting.includes(id));
    return supervised.length + reporting.length > 0 && !isStore && mayHaveFaults(run)
      ? new FailedStarts(views)
      : undefined;
  }

  constructor(views: Views) {
    this.#run = views.run;
    this.#errors = new OutageErrors(views);
    this.#contacts = views.of(contactsView);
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
  suspect(end: StateRecord | PointRecord, start: StateRecord | undefined): (() => Exposure[]) | undefined {
    const { node, time } = end;
    const startedAt = start?.time ?? 0;
    const { stack, listenTimes } = this.#run;
    const hasListened = listenTimes?.get(node)?.some((at) => at >= startedAt && at <= time) === true;
    const isRestarted = stack?.reporting?.includes(node) === true && start?.fields["reason"] === "restart";
    if (hasListened || !(isRestarted || stack?.supervised.includes(node) === true)) return undefined;

    const caller = this.#contacts.of(node);
    const servers = [...caller.servers];
    // A look-up that fails opens no connection, and a write that is held makes no call.
    const isCutOff = (fault: StartedFault): boolean =>
      fault.isOfNetwork && fault.from <= startedAt && fault.to > startedAt;
    const hasBrokenCall = (fault: StartedFault): boolean =>
      (caller.hasTrouble(startedAt) || (fault.isOfNetwork && !fault.isMild && fault.to > time)) &&
      servers.some(([server]) => this.#peers.isOnWay(node, server, fault));
    const fault = this.#errors.listFaultsOfEnd(node, time).find(servers.length === 0 ? isCutOff : hasBrokenCall);
    const disturbance = fault && this.#disturbances.findFault(fault.id);
    if (disturbance === undefined) return undefined;

    const isFirstCall =
      servers.length === 0 ||
      servers.some(([, { isReached, firstAt }]) => !isReached && firstAt - startedAt < FIRST_CALL_MAX);
    const isEarlyExit = end.fields["reason"] === "exit" && time - startedAt < STABLE;
    return () =>
      isFirstCall || isEarlyExit || listenTimes?.has(node) === true
        ? [{ assumption: NO_FAULT_AT_START, disturbance }]
        : [];
  }
}
