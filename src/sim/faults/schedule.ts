import { isMoment } from "./clock/step.ts";
import type { Plain } from "../../data/plain.ts";
import type { Micros, RecordId } from "../../trace/record.ts";
import type { FaultOutcome } from "../../results/result.ts";
import type { SimWorld } from "../world.ts";
import type { Rng, RngStream } from "../kernel/rng.ts";
import {
  countsFromReady,
  fixedEnd,
  startRange,
  type Contradiction,
  type Ends,
  type FaultContext,
  type FaultKind,
} from "./fault.ts";
import { ENGINE_FAULTS, withFaultIds, type FaultKinds, type FaultSpec } from "./registry.ts";
import { describeUnmatched, resolveTargets, type NodeId, type ResolvedTargets, mayBeRole } from "./targets.ts";
import { isAtCall, isTriggered, type Trigger, type When } from "./trigger.ts";
import { awaitState, StepTriggers, type CallOptions, type StepObserver } from "./triggers.ts";

/** Faults that cannot run on this cluster. The scenario loader finds all of this earlier, with its place in the file. */
export class FaultError extends Error {
  override name = "FaultError";
  readonly code: "FAULT_CONTRADICTION" | "FAULT_UNKNOWN_NODE";
  readonly problems: readonly Contradiction[];
  constructor(code: FaultError["code"], problems: readonly Contradiction[]) {
    super(
      problems
        .map(({ path, message, expected }) => `faults[${path.join(".")}]: ${message} Expected ${expected}.`)
        .join("\n"),
    );
    this.code = code;
    this.problems = problems;
  }
}

export interface FaultRun {
  /** Outcome of each fault so far, in the order of the list. */
  outcomes(): FaultOutcome[];
  /** True if no fault is still due at a time, or on its way to an end of its own. */
  areOver(): boolean;
  /** Schedules the faults with `since: ready`. @param time  Now, or later. */
  setReadyAt(time: Micros): void;
  /** Keeps {@link areOver} false until the returned function is called, for faults that are still to be added. */
  expectMore(): () => void;
  /** True while a fault keeps the node down, such as a power loss. */
  keepsDown(node: string): boolean;
  /** Heals everything at this moment: ends what is active, and nothing starts any more. */
  stopAll(): void;
  /** As {@link stopAll}, but a fault that has had an effect goes on. */
  startNoMore(): void;
  /** True after {@link stopAll} or {@link startNoMore}. */
  areStopped(): boolean;
  /** Shows each step of every process to an observer. Call it before the run starts. */
  observe(observer: StepObserver): void;
  /** Lets {@link add} take a fault at a later call, whose connection must be read from its start. Call it before the run starts. */
  expectCalls(): void;
  /**
   * Adds a fault at the step that the observer is shown, with the number of that step as its `nth`; at a step with a later `since`; or at a later time. At a time
   * for which no other event is scheduled yet, it acts exactly as if the scenario had listed it.
   *
   * @returns its end.
   */
  add(spec: FaultSpec & { readonly id: string }): () => void;
}

/**
 * Schedules faults on a cluster.
 *
 * @throws {FaultError} when they contradict each other or name a node that is not there.
 */
export function scheduleFaults(options: {
  cluster: SimWorld;
  faults: readonly FaultSpec[];
  kinds?: FaultKinds;
  calls?: CallOptions;
  /** {@link ActiveFaultOptions.hidesEnds} */
  hidesEnds?: boolean;
}): FaultRun {
  const { cluster, faults, kinds = ENGINE_FAULTS, hidesEnds = false } = options;
  const contradictions = kinds.findContradictions(faults);
  if (contradictions.length > 0) throw new FaultError("FAULT_CONTRADICTION", contradictions);
  const strangers = findStrangers(cluster, faults, kinds);
  if (strangers.length > 0) throw new FaultError("FAULT_UNKNOWN_NODE", strangers);
  const active = withFaultIds(faults).map((spec) => new ActiveFault({ cluster, spec, kinds, hidesEnds }));
  let triggers: StepTriggers | undefined;
  const calls = (): StepTriggers =>
    (triggers ??= new StepTriggers(cluster, options.calls ?? { decoders: [], names: (id) => [id] }));
  for (const fault of active) fault.schedule(calls);
  let isStopped = false;
  let expecting = 0;
  return {
    observe: (observer) =>
      calls().observe((step, place) => {
        if (!isStopped) observer(step, place);
      }),
    expectCalls: () => calls().tap("call"),
    add: (spec) => {
      const fault = new ActiveFault({ cluster, spec, kinds, hidesEnds });
      active.push(fault);
      fault.schedule(calls, isAtCall(spec.at) && spec.at.since === undefined);
      return fault.finish;
    },
    outcomes: () => active.map((fault) => fault.outcome()),
    areOver: () => expecting === 0 && active.every((fault) => fault.isOver),
    setReadyAt: (time) => {
      for (const fault of active) if (countsFromReady(fault.spec)) fault.scheduleFrom(time, calls);
    },
    expectMore: () => {
      expecting++;
      return () => {
        expecting--;
      };
    },
    keepsDown: (node) =>
      active.some(
        (fault) => fault.outcome().stoppedAt < 0 && fault.nodes.includes(node) && kinds.of(fault.spec).takesDown,
      ),
    areStopped: () => isStopped,
    startNoMore: () => {
      isStopped = true;
      for (const fault of active) if (fault.outcome().touched === 0) fault.stop();
    },
    stopAll: () => {
      isStopped = true;
      for (const fault of active) if (!isMoment(fault.spec) || fault.outcome().touched === 0) fault.stop();
    },
  };
}

function findStrangers(cluster: SimWorld, faults: readonly FaultSpec[], kinds: FaultKinds): Contradiction[] {
  const known = [...cluster.nodes.map((node) => node.id), ...cluster.groups.keys()];
  return faults.flatMap((spec, i) =>
    [...new Set(kinds.of(spec).groups(spec).flat())]
      .filter((target) => !mayBeRole(target) && !known.includes(target))
      .map((target) => ({
        path: [i],
        message: `Unknown node "${target}".`,
        expected: `one of ${known.join(", ")}`,
      })),
  );
}

/** Interval between attempts to resolve the roles of a waiting fault, µs. */
const RETRY: Micros = 10_000;

export interface ActiveFaultOptions {
  readonly cluster: SimWorld;
  readonly spec: FaultSpec & { readonly id: string };
  readonly kinds: FaultKinds;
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

/** One fault of one run, from its timetable to its outcome. Writes its records; everything it does has one of them as its cause. */
export class ActiveFault implements FaultContext<FaultSpec> {
  readonly id: string;
  /** From its start on, with the default targets of its trigger, and with `until` as a time of the run. */
  spec: FaultContext<FaultSpec>["spec"];
  call: Trigger["call"];
  readonly cluster: SimWorld;
  readonly random: RngStream;
  readonly #kind: FaultKind<FaultSpec>;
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

  constructor(options: ActiveFaultOptions) {
    this.id = options.spec.id;
    this.spec = pickLength(options.spec, options.cluster.rng);
    this.cluster = options.cluster;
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

  /** {@link FaultRun.areOver} */
  get isOver(): boolean {
    const { spec } = this;
    if (this.#startedAt < 0) return isTriggered(spec) || this.cluster.kernel.now > this.#origin + startRange(spec)[1];
    return this.#stoppedAt >= 0 || !(this.#kind.endsItself || (spec.for ?? spec.until) !== undefined);
  }

  /** @param isNext  Its call is the next one that matches. */
  schedule(calls: () => StepTriggers, isNext = false): void {
    const { cluster, spec } = this;
    const since = typeof spec.since === "number" ? spec.since : 0;
    if (spec.at === undefined)
      awaitState(cluster, spec.when as When, {
        start: this.#onTrigger,
        findOrigin: () => this.#origin + since,
        isAtOnce: spec.kind === "kill" || spec.kind === "crash",
      });
    if (!countsFromReady(spec)) this.scheduleFrom(0, calls, isNext);
    else if (isAtCall(spec.at)) calls().prepare(spec.at);
  }

  scheduleFrom(origin: Micros, calls: () => StepTriggers, isNext = false): void {
    const { at, until } = this.spec;
    const [earliest, latest] = startRange(this.spec);
    this.#origin = origin;
    if (until !== undefined) this.spec = { ...this.spec, until: origin + until };
    if (isAtCall(at))
      calls().await(this.id, at, { start: this.#onTrigger, passed: isNext ? (at.nth ?? 1) - 1 : 0, origin });
    else if (at !== undefined)
      this.cluster.at(
        origin + (earliest === latest ? earliest : this.random.integer(earliest, latest)),
        this.#tryToStart,
      );
  }

  readonly #onTrigger = (trigger: Trigger): void => {
    const targets = this.#kind.defaultTargets(this.spec, trigger);
    this.#trigger = trigger;
    this.spec = { ...this.spec, ...targets };
    if (targets !== undefined) this.call = trigger.call;
    this.#tryToStart();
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
    if (!wasActive) return;
    this.#under(this.#lingering === 0 ? this.#recordStop() : this.#startRecord, () => {
      for (const end of [this.#ends ?? []].flat()) end();
    });
  }

  #recordStop(): RecordId {
    const { kernel, trace } = this.cluster;
    this.#stoppedAt = kernel.now;
    return this.#under(this.#startRecord, () => trace.fault("stop", this.id, { touched: this.#touched }));
  }

  outcome(): FaultOutcome {
    return {
      id: this.id,
      kind: this.spec.kind,
      spec: this.#written,
      startedAt: this.#startedAt,
      stoppedAt: this.#stoppedAt,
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
    if (this.#phase !== "waiting" || (fixedEnd(spec) ?? Infinity) <= now) return;
    const trigger = this.#trigger;
    const ends = trigger && { caller: trigger.node, callee: trigger.server ?? trigger.node };
    const targets = resolveTargets(this.#kind.groups(spec), cluster, this.random, ends);
    this.#unmatched = targets.groups === undefined ? targets.unmatched : undefined;
    if (targets.groups === undefined) {
      cluster.at(now + RETRY, this.#tryToStart);
      return;
    }
    this.#targets = targets;
    this.#start(now);
  };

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
