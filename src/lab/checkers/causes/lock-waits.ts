// Which nodes a waiter for a lock depends on.
import type { TraceListener } from "../../../trace/listeners.ts";
import { getOrAdd } from "../../../trace/maps.ts";
import type { Micros } from "../../../trace/record.ts";
import type { HeldLease } from "../../../trace/tasks/lease.ts";
import { leasesView } from "../../service/leases.ts";
import { callsView } from "../calls/calls-view.ts";
import { defineView, type Views } from "../views/views.ts";
import { BACKLOG } from "./delays.ts";

class LockWaits implements TraceListener {
  readonly triggers = [];
  /** By waiter and holder: the last time at which the one found a lock or a row of the other busy. */
  readonly #waits = new Map<string, Map<string, Micros>>();

  constructor(views: Views) {
    const leases = views.of(leasesView);
    views.of(callsView).listen((call, phase) => {
      if (phase !== "answered" && phase !== "waited") return;
      const holder = call.waited?.holder?.from ?? leases.findBlocker(call)?.node;
      if (holder === undefined) return;
      getOrAdd(this.#waits, call.from, () => new Map<string, Micros>()).set(holder, call.answered?.time ?? Infinity);
    });
  }

  on(): void {
    // The tracker delivers the calls.
  }

  /** The holders of a lock during a wait and just before it, and the nodes for which those waited in turn. */
  listAwaited(last: HeldLease, since: Micros): string[] {
    const from = since - BACKLOG;
    const nodes = new Set([last.node]);
    for (let lease = last; lease.previous !== undefined && lease.granted.time > from; lease = lease.previous)
      nodes.add(lease.previous.node);
    for (const node of nodes)
      for (const [holder, time] of this.#waits.get(node) ?? []) if (time > from) nodes.add(holder);
    return [...nodes];
  }
}

export const lockWaitsView = defineView((views) => new LockWaits(views));
