import { isMoment } from "./clock/step.ts";
import type { Micros } from "../../trace/record.ts";
import type { FaultOutcome } from "../../results/result.ts";
import type { SimWorld } from "../world.ts";
import { ActiveFault, type Schedule } from "./active-fault.ts";
import { countsFromReady, type Contradiction } from "./fault.ts";
import { ENGINE_FAULTS, withFaultIds, type FaultKinds, type FaultSpec } from "./registry.ts";
import { mayBeRole } from "./targets.ts";
import { isAtCall } from "./trigger.ts";
import { StepTriggers, type CallOptions, type StepObserver } from "./triggers.ts";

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
  /** The same for the faults so far, whether or not more are expected. */
  arePlayed(): boolean;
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
  const active: ActiveFault[] = [];
  let triggers: StepTriggers | undefined;
  const calls = (): StepTriggers =>
    (triggers ??= new StepTriggers(cluster, options.calls ?? { decoders: [], names: (id) => [id] }));
  const schedule: Schedule = {
    calls,
    find: (id) => active.find((fault) => fault.id === id),
    onStart: () => triggers?.usual?.stopLearning(),
  };
  for (const spec of withFaultIds(faults)) active.push(new ActiveFault({ cluster, spec, kinds, schedule, hidesEnds }));
  for (const fault of active) fault.schedule();
  let isStopped = false;
  let expecting = 0;
  return {
    observe: (observer) =>
      calls().observe((step, place) => {
        if (!isStopped) observer(step, place);
      }),
    expectCalls: () => calls().tap("call"),
    add: (spec) => {
      const fault = new ActiveFault({ cluster, spec, kinds, schedule, hidesEnds });
      active.push(fault);
      fault.schedule(isAtCall(spec.at) && spec.at.since === undefined);
      return fault.finish;
    },
    outcomes: () => active.map((fault) => fault.outcome()),
    areOver: () => expecting === 0 && active.every((fault) => fault.isOver),
    arePlayed: () => active.every((fault) => fault.isOver),
    setReadyAt: (time) => {
      triggers?.usual?.onReady(time);
      for (const fault of active) if (countsFromReady(fault.spec)) fault.scheduleFrom(time);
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
