// The requests that pile up while a fault stalls a server. Those that come after the fault wait behind them. Only requests that have
// ended count, so a server that hangs has no such excuse.
import type { TraceListener } from "../../../trace/listeners.ts";
import { getOrAdd } from "../../../trace/maps.ts";
import type { Micros } from "../../../trace/record.ts";
import { handlersView, PROMPT, type Handled } from "../calls/handlers-view.ts";
import { defineView, type Views } from "../views/views.ts";
import type { Cause } from "./damage.ts";
import { explainsWait } from "./delays.ts";
import { faultLog, type StartedFault } from "./fault-log.ts";
import type { Task } from "./tasks.ts";

class Backlogs implements TraceListener {
  readonly triggers = [];
  readonly #handlers;
  /** By route and fault: the last end of a request that the fault had held up. */
  readonly #ends = new Map<Handled["route"], Map<StartedFault, Micros>>();

  constructor(views: Views) {
    const { effective } = views.of(faultLog);
    this.#handlers = views.of(handlersView);
    this.#handlers.onEnd.push(({ node, route, begin }, time, hasDied) => {
      for (const fault of hasDied ? [] : effective)
        if (time > fault.to && begin.time <= fault.to + PROMPT && stalls(fault, node))
          getOrAdd(this.#ends, route, () => new Map<StartedFault, Micros>()).set(fault, time);
    });
  }

  on(): void {
    // The view of handlers delivers the requests.
  }

  /** Explains that a server has not answered a request yet. */
  explain({ node, call, begunAt }: Task, now: Micros): Cause[] {
    const request = this.#handlers.listOpen(node).find(({ operation }) => operation === call.request.operation);
    return [...((request && this.#ends.get(request.route)) ?? [])].flatMap(([fault, until]) => {
      const length = Math.min(until - begunAt, fault.to - fault.from);
      return stalls(fault, node) && explainsWait([{ fault, length }], now - begunAt) ? { fault, until } : [];
    });
  }
}

function stalls(fault: StartedFault, node: string): boolean {
  return fault.harm === "delays" && !fault.isMild && (fault.isOnNode(node) || fault.isOnLink(node, node));
}

export const backlogsView = defineView((views) => new Backlogs(views));
