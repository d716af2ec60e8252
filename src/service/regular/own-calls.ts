// Tells the calls that a client waits for from those that are work of their own, by the async context of a Node.js program.
//
// An example. A server is always answering some request, and also posts its totals every 10 s. That call continues a timer and no
// request, so it is work of its own. So is an audit event that a handler sends, if the client has its answer before the event has.
import type { OtherRuns, Reading } from "../../lab/checkers/other-runs.ts";
import { callsView } from "../../lab/checkers/views/calls-view.ts";
import { defineView, type Views } from "../../lab/checkers/views/views.ts";
import type { Call } from "../../trace/calls/call.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import { foldSteps, type FollowedTasks, type TaskStep } from "../../trace/tasks/steps.ts";
import type { RegularWork } from "./regular-work.ts";
import { successLog, type SuccessLog } from "./success-log.ts";

/** By {@link RegularWork.id}: true if no client has waited for some call of that kind. Kinds that were not followed are absent. */
export type OwnCalls = Readonly<Record<string, boolean>>;

class CallOwners implements TraceListener {
  readonly triggers = [];
  readonly #log: SuccessLog;
  readonly #services: ReadonlySet<string>;
  readonly #sent: Call[] = [];
  /** By service, in the order of their arrivals. */
  readonly #received = new Map<string, Call[]>();

  constructor(views: Views) {
    this.#log = views.of(successLog);
    this.#services = new Set(views.run.stack?.services);
    views.of(callsView).listen((call, phase) => {
      if (phase === "returned" && this.#services.has(call.from)) this.#sent.push(call);
      else if (phase === "received" && this.#services.has(call.to))
        this.#received.getOrInsertComputed(call.to, () => []).push(call);
    });
  }

  on(): void {
    // The view of calls delivers them.
  }

  read({ calls }: FollowedTasks): OwnCalls {
    const findBeginning = foldSteps<TaskStep>((step, previous) => previous ?? step);
    /** @returns `undefined` if the context does not tell. */
    const isAwaited = (call: Call): boolean | undefined => {
      const beginning = findBeginning(calls.get(call.id));
      if (beginning === undefined) return undefined;
      if (beginning.type !== "request") return false;
      const request = this.#findRequest(call.from, beginning);
      if (request === undefined) return undefined;
      if ((request.answered?.record ?? Infinity) < (call.returned?.record ?? -1)) return false;
      return this.#services.has(request.from) ? isAwaited(request) : true;
    };
    const kinds: Record<string, boolean> = {};
    for (const call of this.#sent) {
      const awaited = isAwaited(call);
      const id = this.#log.nameKind(call);
      if (awaited !== undefined) kinds[id] = kinds[id] === true || !awaited;
    }
    return kinds;
  }

  /** The request whose arrival has begun a task. */
  #findRequest(node: string, { record, time }: TaskStep): Call | undefined {
    const received = this.#received.get(node) ?? [];
    let low = 0;
    for (let high = received.length; low < high;) {
      const middle = (low + high) >>> 1;
      if ((received[middle]?.received?.record ?? Infinity) < record) low = middle + 1;
      else high = middle;
    }
    const request = received[low - 1];
    return request?.received?.time === time ? request : undefined;
  }
}

export const OWN_CALLS: Reading<CallOwners, OwnCalls> = {
  view: defineView((views) => new CallOwners(views)),
  sharedAs: "own calls",
  followsTasks: true,
  read: (owners, _endTime, followed) => (followed === undefined ? {} : owners.read(followed)),
};

/** @returns `undefined` if no regular call may be one that a client waits for. */
export async function readOwnCalls(runs: OtherRuns, work: readonly RegularWork[]): Promise<OwnCalls | undefined> {
  const isOpen = work.some(({ type, isOfServer }) => isOfServer && type !== "request" && type !== "message");
  return isOpen && work.some(({ type }) => type === "request") ? (await runs.readBaseline(OWN_CALLS)).value : undefined;
}
