// Who held which lease when. The sources of the packs recognise leases, so this fold knows no protocol, and it needs no followed tasks.
import { maskIds, type Call, type CallEvent } from "../../trace/calls/call.ts";
import type { CallTracker } from "../../trace/calls/tracker.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import { getOrAdd } from "../../trace/maps.ts";
import type { TraceRecord } from "../../trace/record.ts";
import type { HeldLease, LeaseDenial, LeaseEvent, LeaseKind, LeaseSource, LeaseStep } from "../../trace/tasks/lease.ts";
import { callsView } from "../checkers/calls/calls-view.ts";
import { defineView } from "../checkers/views/views.ts";

type OpenLease = { -readonly [Key in keyof HeldLease]: HeldLease[Key] };

/** @param lease  The lease that the event has just changed; `undefined` for a denial. */
type LeaseListener = (event: LeaseEvent, lease: HeldLease | undefined) => void;

export class Leases implements TraceListener {
  readonly triggers: readonly string[];
  /** In the order of their grants. */
  readonly all: HeldLease[] = [];
  readonly denials: LeaseDenial[] = [];
  readonly #sources: readonly LeaseSource[];
  readonly #byKey = new Map<string, OpenLease[]>();
  /** The latest lease of each owner of a key. */
  readonly #byOwner = new Map<string, OpenLease>();
  readonly #byToken = new Map<string, HeldLease[]>();
  readonly #claimed = new Map<string, Set<OpenLease>>();
  readonly #calls = new WeakSet<Call>();
  readonly #listeners: LeaseListener[] = [];

  /** @param tracker  Must see each record before this fold does. */
  constructor(sources: readonly (() => LeaseSource)[], tracker: CallTracker) {
    this.#sources = sources.map((create) => create());
    this.triggers = [...new Set(["state:process", ...this.#sources.flatMap(({ triggers }) => triggers)])];
    tracker.listen((call, phase) => {
      for (const source of this.#sources) this.#applyAll(source.onCall?.(call, phase));
    });
  }

  listen(listener: LeaseListener): void {
    this.#listeners.push(listener);
  }

  /** All grants of a key so far, in order. */
  holdersOf(server: string, key: string, kind: LeaseKind = "lock"): readonly HeldLease[] {
    return this.#byKey.get(`${kind} ${nameKey({ server, key })}`) ?? [];
  }

  /** The leases that a node takes for its own at this moment, including those whose end it has not noticed. */
  listClaimed(node: string): readonly HeldLease[] {
    return [...(this.#claimed.get(node) ?? [])];
  }

  /** The leases in which a node had this fencing token or epoch. */
  listWithToken(node: string, token: string): readonly HeldLease[] {
    return this.#byToken.get(`${node} ${token}`) ?? [];
  }

  /** True for a call that a source has recognised as asking for, renewing or releasing a lease. */
  isLeaseCall(call: Call): boolean {
    return this.#calls.has(call);
  }

  on(record: TraceRecord): void {
    for (const source of this.#sources) this.#applyAll(source.onRecord?.(record));
    if (record.kind === "state" && record.key === "process" && record.value === "down")
      this.#onExit(record.node, { time: record.time, record: record.id });
  }

  #applyAll(events: readonly LeaseEvent[] | undefined): void {
    if (events === undefined) return;
    for (const event of events) {
      if (event.call !== undefined) this.#calls.add(event.call);
      const lease = this.#apply(event);
      if (lease !== undefined || event.type === "denied")
        for (const listener of this.#listeners) listener(event, lease);
    }
  }

  #apply(event: LeaseEvent): HeldLease | undefined {
    if (event.type === "granted") return this.#grant(event);
    if (event.type === "denied") return void this.denials.push(event);
    const lease = this.#byOwner.get(nameOwner(event));
    if (lease === undefined) return undefined;
    switch (event.type) {
      case "renewed":
        lease.renewed = event.at;
        lease.ttl = event.ttl ?? lease.ttl;
        break;
      case "ended":
        lease.ended ??= { ...event.at, reason: event.reason };
        break;
      case "released":
        lease.released ??= event.at;
        lease.ended ??= { ...event.at, reason: "released" };
        this.#claimed.get(lease.node)?.delete(lease);
        break;
      case "noticed":
        lease.noticed ??= { ...event.at, detail: event.detail };
        this.#claimed.get(lease.node)?.delete(lease);
        break;
    }
    return lease;
  }

  #grant(event: LeaseEvent & { type: "granted" }): HeldLease {
    const { type: _, at, ...terms } = event;
    const lease: OpenLease = { ...terms, family: nameFamily(event), granted: at };
    // An election has the key of its lock.
    const holders = getOrAdd(this.#byKey, `${lease.kind} ${nameKey(event)}`, () => []);
    const previous = holders.at(-1);
    if (previous !== undefined) previous.next = lease;
    holders.push(lease);
    this.all.push(lease);
    this.#byOwner.set(nameOwner(event), lease);
    getOrAdd(this.#claimed, lease.node, () => new Set<OpenLease>()).add(lease);
    if (lease.token !== undefined) getOrAdd(this.#byToken, `${lease.node} ${lease.token}`, () => []).push(lease);
    return lease;
  }

  #onExit(node: string, at: CallEvent): void {
    for (const lease of this.#claimed.get(node) ?? []) {
      lease.exited = at;
      if (lease.evidence === "announced") lease.ended ??= { ...at, reason: "exited" };
    }
    this.#claimed.delete(node);
  }
}

export const leasesView = defineView((views) => new Leases(views.run.leases ?? [], views.of(callsView)));

/** See {@link HeldLease.family}. */
export function nameFamily({ kind, key }: Pick<HeldLease, "kind" | "key">): string {
  return `${kind} ${kind === "fence" ? key : maskIds(key.replace(/#\d+$/, ""))}`;
}

function nameKey({ server, key }: Pick<LeaseStep, "server" | "key">): string {
  return `${server} ${key}`;
}

function nameOwner(step: LeaseStep): string {
  return `${nameKey(step)}\n${step.owner}`;
}
