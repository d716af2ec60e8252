// One fault of one run: it waits for its origin, then for its time, call or state, and for its roles. Then it acts until its end.
import type { Plain } from "../../data/plain.ts";
import type { FaultOutcome } from "../../results/result.ts";
import type { Micros, RecordId } from "../../trace/record.ts";
import type { Rng, RngStream } from "../kernel/rng.ts";
import type { SimWorld } from "../world.ts";
import { findClock, fixedEnd, startRange, type Ends, type FaultContext, type FaultKind } from "./fault.ts";
import type { FaultKinds, FaultSpec } from "./registry.ts";
import { findFollowed, parseFaultMoment, parseReference, type FaultMoment } from "./relations.ts";
import { ROLE_POLL } from "./signs.ts";
import { CALL_ROLES, describeUnmatched, resolveTargets, type NodeId, type ResolvedTargets } from "./targets.ts";
import { isAtCall, isTriggered, readWait, type Trigger, type When } from "./trigger.ts";
import { awaitState, type StepTriggers } from "./triggers.ts";

/** What a fault needs of the other faults of its run. */
export interface Schedule {
  readonly calls: () => StepTriggers;
  readonly find: (id: string) => ActiveFault | undefined;
  readonly onStart: () => void;
}

export interface ActiveFaultOptions {
  readonly cluster: SimWorld;
  readonly spec: FaultSpec & { readonly id: string };
  readonly kinds: FaultKinds;
  readonly schedule: Schedule;
  /** Leaves `until` out of the start record. A script does not know it yet, and its written scenario must have the same digest. */
  readonly hidesEnds?: boolean;
}

/** Replaces a range in `for` by one duration. It is drawn in whole milliseconds, since stories and titles print it. */
function pickLength(spec: ActiveFaultOptions["spec"], rng: Rng): FaultContext<FaultSpec>["spec"] {
  if (!Array.isArray(spec.for)) return spec as FaultContext<FaultSpec>["spec"];
  const [shortest, longest] = spec.for;
  const extraMs = rng.stream(`faults/${spec.id}/for`).integer(0, Math.floor((longest - shortest) / 1_000));
  return { ...spec, for: shortest + 1_000 * extraMs };
}

/** Writes its records; everything it does has one of them as its cause. */
export class ActiveFault implements FaultContext<FaultSpec> {
  readonly id: string;
  /** From its start on, with the default targets of its trigger, and with `until` as a time of the run. */
  spec: FaultContext<FaultSpec>["spec"];
  call: Trigger["call"];
  readonly cluster: SimWorld;
  readonly random: RngStream;
  readonly #kind: FaultKind<FaultSpec>;
  readonly #schedule: Schedule;
  readonly #written: Plain;
  readonly #recorded: Plain;
  #phase: "waiting" | "active" | "over" = "waiting";
  #targets: ResolvedTargets = { groups: [], roles: {} };
  #startRecord: RecordId = -1;
  #startedAt: Micros = -1;
  #stoppedAt: Micros = -1;
  #touched = 0;
  /** Calls of {@link linger} that have not been released. */
  #lingering = 0;
  /** The moment from which its times count; `Infinity` until that is known. */
  #origin: Micros = Infinity;
  #ends: Ends;
  #trigger: Trigger | undefined;
  /** The role for which it waits. */
  #unmatched: string | undefined;
  /** Ends the wait for the call of its start, or of its end. */
  #stopWaiting: (() => void) | undefined;
  /** Those who wait for each of its moments; absent once that has come. A fault that is left out has both at once. */
  readonly #listeners: Record<FaultMoment["phase"], (() => void)[] | undefined> = { start: [], stop: [] };

  constructor(options: ActiveFaultOptions) {
    this.id = options.spec.id;
    this.spec = pickLength(options.spec, options.cluster.rng);
    this.cluster = options.cluster;
    this.#schedule = options.schedule;
    this.random = options.cluster.rng.stream(`faults/${this.id}`);
    this.#kind = options.kinds.of<FaultSpec>(options.spec);
    this.#written = options.kinds.write(this.spec);
    const { until: _, ...withoutEnd } = this.#written as Readonly<Record<string, Plain>>;
    this.#recorded = options.hidesEnds === true ? withoutEnd : this.#written;
  }

  get groups(): readonly (readonly NodeId[])[] {
    return this.#targets.groups;
  }
  get nodes(): readonly NodeId[] {
    return this.groups[0] ?? [];
  }
  get startRecord(): RecordId {
    return this.#startRecord;
  }

  /** False while it is due at a time, or on its way to an end of its own. The faults on which it depends answer for their part. */
  get isOver(): boolean {
    const { spec } = this;
    if (this.#startedAt >= 0)
      return this.#stoppedAt >= 0 || !(this.#kind.endsItself || (spec.for ?? fixedEnd(spec)) !== undefined);
    if (this.#phase === "over" || (this.#origin === Infinity && findClock(spec) !== "ready")) return true;
    if (isTriggered(spec)) return this.#deadline === Infinity;
    return this.cluster.kernel.now > this.#origin + startRange(spec)[1];
  }

  /** Counted from its origin. */
  get #deadline(): Micros {
    return isAtCall(this.spec.at) ? readWait(this.spec.at)[1] : Infinity;
  }

  /** @param isNext  Its call is the next one that matches. */
  schedule(isNext = false): void {
    const { cluster, spec } = this;
    const since = typeof spec.since === "number" ? spec.since : 0;
    if (spec.at === undefined && isTriggered(spec))
      awaitState(cluster, spec.when as When, {
        start: this.#onTrigger,
        findOrigin: () => this.#origin + since,
        isAtOnce: spec.kind === "kill" || spec.kind === "crash",
      });
    for (const step of [spec.at, spec.until]) if (isAtCall(step)) this.#schedule.calls().prepare(step);
    this.#await(findFollowed(spec), () => this.scheduleFrom(cluster.kernel.now));
    this.#await(parseFaultMoment(spec.until), () => cluster.at(cluster.kernel.now, this.finish));
    if (findClock(spec) === "start") this.scheduleFrom(0, isNext);
    else if (findClock(spec) === "served") {
      const start = (): void => this.scheduleFrom(cluster.kernel.now);
      this.#schedule.calls().await({ after: "served" }, { start, origin: 0, resolve: this.#resolve });
    }
  }

  scheduleFrom(origin: Micros, isNext = false): void {
    const { cluster, spec, id: fault } = this;
    const { at, until } = spec;
    const [earliest, latest] = startRange(spec);
    this.#origin = origin;
    if (this.#phase === "over") return;
    if (typeof until === "number") this.spec = { ...spec, until: origin + until };
    if (isAtCall(at)) {
      const passed = isNext ? (at.nth ?? 1) - 1 : 0;
      const options = { fault, start: this.#onTrigger, passed, origin, resolve: this.#resolve };
      this.#stopWaiting = this.#schedule.calls().await(at, options);
      if (this.#deadline < Infinity) cluster.at(origin + this.#deadline, () => this.#onTrigger());
    } else if (!isTriggered(spec))
      cluster.at(origin + (earliest === latest ? earliest : this.random.integer(earliest, latest)), this.#tryToStart);
  }

  #await(moment: FaultMoment | undefined, listener: () => void): void {
    const other = moment && this.#schedule.find(moment.fault);
    if (moment === undefined || other === undefined) return;
    const listeners = other.#listeners[moment.phase];
    if (listeners === undefined) listener();
    else listeners.push(listener);
  }

  #announce(phase: FaultMoment["phase"]): void {
    const listeners = this.#listeners[phase] ?? [];
    this.#listeners[phase] = undefined;
    for (const listener of listeners) listener();
  }

  /** @param trigger  Absent if the wait is over, and for a sign at an unknown node. */
  readonly #onTrigger = (trigger?: Trigger): void => {
    if (this.#phase !== "waiting") return;
    this.#stopWaiting?.();
    const named = this.#kind.groups(this.spec).flat();
    // A partition names its nodes in fields of its own.
    const hasOwnTargets = trigger === undefined && named.length > 0 && !named.some((one) => CALL_ROLES.includes(one));
    const targets = hasOwnTargets ? undefined : this.#kind.defaultTargets(this.spec, trigger ?? { node: "", text: "" });
    if (trigger === undefined && targets !== undefined) return this.stop();
    const isAimed = targets !== undefined || named.some((one) => CALL_ROLES.includes(one));
    // A sign that only ends a wait says nothing about the fault.
    if (isAimed || trigger?.isSign !== true) this.#trigger = trigger;
    this.spec = { ...this.spec, ...targets };
    if (targets !== undefined) this.call = trigger?.call;
    this.#tryToStart();
  };

  /** The nodes of a target such as `cut.node`; `undefined` for any other target. */
  readonly #resolve = (target: string): readonly NodeId[] | undefined => {
    const { cluster } = this;
    const { fault = "", part } = parseReference(target) ?? {};
    const other = this.#schedule.find(fault);
    if (other === undefined || cluster.groups.has(target) || cluster.nodes.some(({ id }) => id === target))
      return undefined;
    if (part === "node") return other.nodes;
    const peers = cluster.clusters.listPeers(other.nodes).filter((id) => cluster.node(id).standing !== "spare");
    if (part === "peers" || peers.length === 0) return peers;
    // All faults that name this peer mean the same one.
    return peers.slice(cluster.rng.open(`faults/${fault}/peer`).integer(0, peers.length - 1)).slice(0, 1);
  };

  // Kinds hand these on as functions, so they are bound.
  readonly stream = (name: string): RngStream => this.cluster.rng.stream(`faults/${this.id}/${name}`);

  readonly touch = (count = 1): void => {
    const isFirst = this.#touched === 0 && count > 0;
    this.#touched += count;
    if (isFirst) this.#under(this.#startRecord, () => this.cluster.trace.fault("touch", this.id));
  };

  readonly after = (delay: Micros, work: () => void): void =>
    this.cluster.at(this.cluster.kernel.now + delay, () => {
      if (this.#phase === "active") this.#under(this.#startRecord, work);
    });

  readonly finish = (): void => this.stop();

  readonly linger = (): (() => void) => {
    this.#lingering++;
    return () => {
      if (--this.#lingering === 0 && this.#phase === "over") this.#recordStop();
    };
  };

  /** Ends it at this moment, or keeps it from starting. */
  stop(): void {
    const wasActive = this.#phase === "active";
    this.#phase = "over";
    this.#stopWaiting?.();
    if (!wasActive) {
      this.#announce("start");
      if (this.#startedAt < 0) this.#announce("stop");
      return;
    }
    this.#under(this.#lingering === 0 ? this.#recordStop() : this.#startRecord, () => {
      for (const end of [this.#ends ?? []].flat()) end();
    });
  }

  #recordStop(): RecordId {
    const { kernel, trace } = this.cluster;
    this.#stoppedAt = kernel.now;
    const record = this.#under(this.#startRecord, () => trace.fault("stop", this.id, { touched: this.#touched }));
    this.#announce("stop");
    return record;
  }

  outcome(): FaultOutcome {
    return {
      id: this.id,
      kind: this.spec.kind,
      spec: this.#written,
      startedAt: this.#startedAt,
      stoppedAt: this.#stoppedAt,
      ...(this.#origin > 0 && this.#origin < Infinity && { origin: this.#origin }),
      groups: this.#targets.groups,
      roles: this.#targets.roles,
      touched: this.#touched,
      optional: this.spec.optional,
      ...(this.#unmatched !== undefined && { obstacle: describeUnmatched(this.#unmatched) }),
    };
  }

  readonly #tryToStart = (): void => {
    const { cluster, spec } = this;
    const now = cluster.kernel.now;
    if (this.#phase !== "waiting") return;
    if ((fixedEnd(spec) ?? Infinity) <= now) return this.stop();
    const targets = this.#resolveTargets();
    this.#unmatched = targets.groups === undefined ? targets.unmatched : undefined;
    if (targets.groups === undefined) {
      // Its moment is the point of a fault that follows another one, or that limits its wait.
      const mayWait = findFollowed(spec) === undefined && this.#deadline === Infinity;
      return mayWait ? cluster.at(now + ROLE_POLL, this.#tryToStart) : this.stop();
    }
    this.#targets = targets;
    this.#start(now);
  };

  #resolveTargets(): ReturnType<typeof resolveTargets> {
    const written = this.#kind.groups(this.spec);
    const references = new Map<string, readonly NodeId[]>();
    for (const target of written.flat()) {
      const nodes = this.#resolve(target);
      if (nodes?.length === 0) return { unmatched: target };
      if (nodes !== undefined) references.set(target, nodes);
    }
    const groups = written.map((group) => group.flatMap((target) => references.get(target) ?? target));
    const trigger = this.#trigger;
    const ends = trigger && { caller: trigger.node, callee: trigger.server ?? trigger.node };
    const targets = resolveTargets(groups, this.cluster, this.random, ends);
    if (targets.groups === undefined) return targets;
    return { groups: targets.groups, roles: { ...targets.roles, ...Object.fromEntries(references) } };
  }

  #start(now: Micros): void {
    const { cluster, spec, id } = this;
    this.#phase = "active";
    this.#startedAt = now;
    this.#startRecord = cluster.trace.fault("start", id, {
      kind: spec.kind,
      spec: JSON.stringify(this.#kind.toRecord?.(this.#recorded) ?? this.#recorded),
      groups: JSON.stringify(this.#targets.groups),
      roles: JSON.stringify(this.#targets.roles),
      ...(this.#trigger === undefined ? {} : { trigger: this.#trigger.text }),
    });
    // The end is scheduled first, so it precedes work that the fault schedules for the same moment.
    const until = fixedEnd(spec);
    const length = until === undefined ? spec.for : Math.min(spec.for ?? Infinity, until - now);
    if (length !== undefined) this.after(length, this.finish);
    if (isAtCall(spec.until)) {
      const end = (): void => cluster.at(cluster.kernel.now, this.finish);
      this.#stopWaiting = this.#schedule.calls().await(spec.until, { start: end, origin: now, resolve: this.#resolve });
    }
    this.#schedule.onStart();
    this.#announce("start");
    this.#under(this.#startRecord, () => {
      this.#ends = this.#kind.start(this);
    });
  }

  #under<T>(cause: RecordId, code: () => T): T {
    const { trace } = this.cluster;
    const before = trace.cause;
    trace.cause = cause;
    try {
      return code();
    } finally {
      trace.cause = before;
    }
  }
}
