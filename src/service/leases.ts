// Who held which lease when. The sources of the packs recognise leases, so this fold knows no protocol, and it needs no followed tasks.
//
// `redis/leases` recognises another library's lock by the commands on its key, and `sql/leases` by each server's lock functions. The target
// `holder(KEY)`, the test for damage, the search, regression cases and the explanations all read this fold.
import { maskIds, type Call, type CallEvent } from "../trace/calls/call.ts";
import type { CallTracker } from "../trace/calls/tracker.ts";
import type { TraceListener } from "../trace/listeners.ts";
import type { TraceRecord } from "../trace/record.ts";
import type { HeldLease, LeaseDenial, LeaseEvent, LeaseKind, LeaseSource, LeaseStep } from "../trace/tasks/lease.ts";
import { callsView } from "../lab/checkers/views/calls-view.ts";
import { defineView } from "../lab/checkers/views/views.ts";

type OpenLease = { -readonly [Key in keyof HeldLease]: HeldLease[Key] };

/** @param lease  The lease that the event has just changed; `undefined` for a denial. */
type LeaseListener = (event: LeaseEvent, lease: HeldLease | undefined) => void;

export class Leases implements TraceListener {
  readonly triggers: readonly string[];
  /** In the order of their grants. A rule judges only those that pass {@link isLock}. */
  readonly all: HeldLease[] = [];
  readonly denials: LeaseDenial[] = [];
  readonly #sources: readonly LeaseSource[];
  readonly #byKey = new Map<string, OpenLease[]>();
  /** The latest lease of each owner of a key. */
  readonly #byOwner = new Map<string, OpenLease>();
  readonly #byToken = new Map<string, HeldLease[]>();
  readonly #claimed = new Map<string, Set<OpenLease>>();
  readonly #open = new Set<OpenLease>();
  readonly #announcedKeys = new Set<string>();
  readonly #grants = new WeakMap<Call, HeldLease>();
  readonly #blockers = new WeakMap<Call, HeldLease>();
  readonly #listeners: LeaseListener[] = [];

  /** @param tracker  Must see each record before this fold does. */
  constructor(sources: readonly (() => LeaseSource)[], tracker: Pick<CallTracker, "listen">) {
    this.#sources = sources.map((create) => create());
    this.triggers = [...new Set(["state:process", ...this.#sources.flatMap(({ triggers }) => triggers)])];
    tracker.listen((call, phase) => {
      for (const source of this.#sources) this.#applyAll(source, source.onCall?.(call, phase));
    });
  }

  listen(listener: LeaseListener): void {
    this.#listeners.push(listener);
  }

  /** All grants of a key so far, in order. */
  holdersOf(server: string, key: string, kind: LeaseKind = "lock"): readonly HeldLease[] {
    return this.#byKey.get(`${kind} ${nameKey({ server, key })}`) ?? [];
  }

  /** The leases that a node takes for its own at this moment, including those whose end it has not noticed. A guessed one counts once it is known to be a lock. */
  listClaimed(node: string): readonly HeldLease[] {
    return [...(this.#claimed.get(node) ?? [])];
  }

  /** The leases in which a node had this fencing token or epoch. */
  listWithToken(node: string, token: string): readonly HeldLease[] {
    return this.#byToken.get(`${node} ${token}`) ?? [];
  }

  /** True for a call that a source has recognised as asking for, renewing or releasing a lease. */
  isLeaseCall(call: Call): boolean {
    return this.#sources.some((source) => source.isLeaseCall?.(call) === true);
  }

  /**
   * False for a key that the run so far has used as a cache, an idempotency key or a counter, and for the calls of a lock that an
   * adapter announces. True for every announced lease.
   */
  isLock({ evidence, key }: Pick<HeldLease, "evidence" | "key">): boolean {
    if (evidence === "announced") return true;
    // A library may put a prefix before the key that its adapter names.
    const parts = key.split(":");
    if (parts.some((_, i) => this.#announcedKeys.has(parts.slice(i).join(":")))) return false;
    return this.isUsedAsLock({ evidence, key });
  }

  /** Like {@link isLock}, but also true for the calls of an announced lock. */
  isUsedAsLock({ evidence, key }: Pick<HeldLease, "evidence" | "key">): boolean {
    return evidence !== "guessed" || this.#sources.some((source) => source.isLock?.(key) === true);
  }

  /** For a lease that a call was granted: its holder's announcement of the same grant. It searches all leases. */
  findAnnounced({ node, key, granted }: HeldLease): HeldLease | undefined {
    const isSameLock = (one: HeldLease): boolean => one.kind === "lock" && one.node === node && key.endsWith(one.key);
    return this.all.find(
      (one) => one.evidence === "announced" && one.granted.record > granted.record && isSameLock(one),
    );
  }

  /** The leases of running processes that are not known to have ended, in the order of their grants. */
  listOpen(): readonly HeldLease[] {
    return [...this.#open];
  }

  /** The lease that a call was granted. */
  findGrant(call: Call): HeldLease | undefined {
    return this.#grants.get(call);
  }

  /** For a call that found a lock busy: the last grant of that lock before it. */
  findBlocker(call: Call): HeldLease | undefined {
    return this.#blockers.get(call);
  }

  on(record: TraceRecord): void {
    for (const source of this.#sources) this.#applyAll(source, source.onRecord?.(record));
    if (record.kind === "state" && record.key === "process" && record.value === "down")
      this.#onExit(record.node, { time: record.time, record: record.id });
  }

  #applyAll(source: LeaseSource, events: readonly LeaseEvent[] | undefined): void {
    if (events === undefined || events.length === 0) return;
    for (const event of events) {
      const blocker = event.type === "denied" ? this.holdersOf(event.server, event.key).at(-1) : undefined;
      if (blocker !== undefined && event.call !== undefined) this.#blockers.set(event.call, blocker);
      if (source.isAlsoAnnounced === true) {
        if (event.type === "granted") this.#addHolder(event);
        continue;
      }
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
        if (this.#open.has(lease)) this.#claim(lease);
        break;
      case "misused":
        if (event.call !== undefined) lease.misuse ??= { ...event.at, how: event.how, call: event.call };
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
    if (lease.ended !== undefined) this.#open.delete(lease);
    return lease;
  }

  #addHolder(event: LeaseEvent & { type: "granted" }): OpenLease {
    const { type: _, at, ...terms } = event;
    const lease: OpenLease = { ...terms, family: nameFamily(event), granted: at };
    // An election has the key of its lock.
    const holders = this.#byKey.getOrInsertComputed(`${lease.kind} ${nameKey(event)}`, () => []);
    const previous = holders.at(-1);
    if (previous !== undefined) previous.next = lease;
    if (previous !== undefined && isSilentlyLost(previous)) previous.overtaken = at;
    lease.previous = previous;
    holders.push(lease);
    if (lease.call !== undefined) this.#grants.set(lease.call, lease);
    return lease;
  }

  #claim(lease: OpenLease): void {
    if (this.isLock(lease)) this.#claimed.getOrInsertComputed(lease.node, () => new Set<OpenLease>()).add(lease);
  }

  #grant(event: LeaseEvent & { type: "granted" }): HeldLease {
    const lease = this.#addHolder(event);
    if (lease.evidence === "announced" && lease.kind === "lock") this.#announcedKeys.add(lease.key);
    this.#open.add(lease);
    this.all.push(lease);
    this.#byOwner.set(nameOwner(event), lease);
    this.#claim(lease);
    if (lease.token !== undefined)
      this.#byToken.getOrInsertComputed(`${lease.node} ${lease.token}`, () => []).push(lease);
    return lease;
  }

  #onExit(node: string, at: CallEvent): void {
    const open = [...this.#open].filter((lease) => lease.node === node);
    for (const lease of [...open, ...(this.#claimed.get(node) ?? [])]) {
      this.#open.delete(lease);
      lease.exited = at;
      if (lease.evidence === "announced") lease.ended ??= { ...at, reason: "exited" };
    }
    this.#claimed.delete(node);
  }
}

/**
 * Asked at the next grant. Our locks announce each loss, and they have both a token and a TTL. A holder whose server has lost its
 * lock before the time cannot know until it asks again, and that answer is then in the records.
 */
function isSilentlyLost({ kind, evidence, token, ttl, ended, noticed, released, exited }: HeldLease): boolean {
  if (kind !== "lock" || (noticed ?? released ?? exited) !== undefined) return false;
  if (evidence === "announced") return token === undefined || ttl === undefined;
  return ended?.reason === "expired" || ended?.reason === "disconnected";
}

export const leasesView = defineView((views) => new Leases(views.run.leases ?? [], views.of(callsView)));

/** See {@link HeldLease.family}. */
export function nameFamily({ kind, key }: Pick<HeldLease, "kind" | "key">): string {
  return `${kind} ${maskKey({ kind, key })}`;
}

/** The key without its ids: `order:*`. */
export function maskKey({ kind, key }: Pick<HeldLease, "kind" | "key">): string {
  return kind === "fence" ? key : maskIds(key.replace(/#\d+$/, ""));
}

function nameKey({ server, key }: Pick<LeaseStep, "server" | "key">): string {
  return `${server} ${key}`;
}

function nameOwner(step: LeaseStep): string {
  return `${nameKey(step)}\n${step.owner}`;
}
