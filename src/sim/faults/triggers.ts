import { createStepMatcher, parseCallPattern, type CallPattern, type NodeNames } from "../../trace/calls/pattern.ts";
import { findStepType, OTHER_STEPS, type Step, type StepType } from "../../trace/calls/step.ts";
import type { Decoder } from "../../trace/decoder.ts";
import type { Micros, StateRecord } from "../../trace/record.ts";
import { parseDuration } from "../../text/units.ts";
import type { SimWorld } from "../world.ts";
import { ConnectionSteps } from "./connection-steps.ts";
import { tapDisks, tapMessages, interrupt, tapFaultPoints, tapOutput, tapStates } from "./process-steps.ts";
import {
  listWantedStates,
  readAtCall,
  type AtCall,
  type CallPlace,
  type DueFault,
  type Trigger,
  type When,
} from "./trigger.ts";

/** Protocols and names by which faults recognise calls. */
export interface CallOptions {
  readonly decoders: readonly Decoder[];
  readonly names: NodeNames;
  /** Called in the event of the step at which a fault is to start. */
  readonly onFaultStep?: ((fault: string, step: Step, place: CallPlace | undefined) => void) | undefined;
}

export type StepObserver = (step: Step, place: CallPlace | undefined) => void;

type Start = (trigger: Trigger) => void;

/**
 * Starts a fault in the event after the first node has entered all states of `when`. `lock` also means each `lock>NAME`.
 *
 * @param options.isAtOnce  Starts it before the next statement instead, if one state that the program publishes itself is enough.
 */
export function awaitState(
  cluster: SimWorld,
  when: When,
  { start, findOrigin, isAtOnce }: { start: Start; findOrigin: () => Micros; isAtOnce: boolean },
): void {
  const wanted = Object.entries(listWantedStates(when));
  const isIn = (node: string, [family, values]: (typeof wanted)[number]): boolean =>
    [...cluster.board.of(node)].some(
      ([key, { value }]) => (key === family || key.startsWith(`${family}>`)) && values.includes(value),
    );
  let hasStarted = false;
  const listener = {
    triggers: wanted.flatMap(([key]) => [`state:${key}`, `state:${key}>*`]),
    isDone: false,
    on: ({ node, key, value, id }: StateRecord): void => {
      if (listener.isDone || cluster.kernel.now < findOrigin() || !wanted.every((state) => isIn(node, state))) return;
      listener.isDone = true;
      cluster.at(cluster.kernel.now, () => {
        if (hasStarted) return;
        hasStarted = true;
        cluster.trace.cause = id;
        start({ node: node, text: `when ${node} has ${key}=${value}` });
      });
    },
  };
  cluster.trace.listen(listener);
  const [[family, values] = ["", []], other] = wanted;
  if (!isAtOnce || other !== undefined) return;
  cluster.assertions.stateWatchers.add((caller, key, value) => {
    const isWanted = (key === family || key.startsWith(`${family}>`)) && values.includes(value);
    if (hasStarted || cluster.kernel.now < findOrigin() || !isWanted) return;
    hasStarted = listener.isDone = true;
    interrupt(cluster, caller, () => start({ node: caller.node, text: `when ${caller.node} has ${key}=${value}` }));
  });
}

interface Awaited extends DueFault {
  readonly fault: string;
  readonly matches: (step: Step) => boolean;
  /** Earlier steps are not counted. */
  readonly since: Micros;
  /** Matching steps until the one that is meant. */
  left: number;
}

const NONE: readonly DueFault[] = [];

/** Starts faults at calls and other steps. It taps only the types of steps that are asked for. */
export class StepTriggers {
  readonly #cluster: SimWorld;
  readonly #options: CallOptions;
  readonly #tapped = new Set<StepType>();
  readonly #awaited = new Set<Awaited>();
  #observer: StepObserver | undefined;

  constructor(cluster: SimWorld, options: CallOptions) {
    this.#cluster = cluster;
    this.#options = options;
  }

  /** Shows every step to an observer, which may add a fault at that very step. Call it before the run starts. */
  observe(observer: StepObserver): void {
    this.#observer = observer;
    // Storms find the fault points by themselves, and those of a component are no work of its program.
    for (const type of OTHER_STEPS) if (type !== "point") this.tap(type);
  }

  /** Follows the steps that {@link await} needs. A connection must be read from its start, also for a fault that waits only later. */
  prepare(at: AtCall): CallPattern {
    const { text } = readAtCall(at);
    const pattern = parseCallPattern(text);
    if (pattern === undefined) throw new RangeError(`Invalid call pattern "${text}".`);
    this.tap(findStepType(pattern.operation));
    // A decoder of the project may have a call of any name.
    this.tap("call");
    return pattern;
  }

  /**
   * @param options.passed  Matching steps that have already happened.
   * @param options.origin  The time from which `since` counts.
   */
  await(fault: string, at: AtCall, { start, passed, origin }: { start: Start; passed: number; origin: Micros }): void {
    const { phase } = readAtCall(at);
    const matches = createStepMatcher(this.prepare(at), this.#options.names);
    const since = origin + (parseDuration(at.since ?? "") ?? 0);
    this.#awaited.add({ fault, matches, phase, start, since, left: (at.nth ?? 1) - passed });
  }

  /** Begins to follow the steps of one type. */
  tap(wanted: StepType): void {
    const type = wanted === "write" ? "call" : wanted;
    // A bare name may also be that of a datagram.
    if (wanted === "call") this.tap("message");
    if (this.#tapped.has(type)) return;
    this.#tapped.add(type);
    if (type === "call") new ConnectionSteps(this.#cluster, this.#options.decoders, this.#match);
    else
      ({ message: tapMessages, disk: tapDisks, state: tapStates, print: tapOutput, point: tapFaultPoints })[type](
        this.#cluster,
        this.#match,
      );
  }

  readonly #match = (step: Step, place?: CallPlace): readonly DueFault[] => {
    this.#observer?.(step, place);
    let due = NONE;
    for (const awaited of this.#awaited) {
      if (this.#cluster.kernel.now < awaited.since || !awaited.matches(step) || --awaited.left !== 0) continue;
      this.#awaited.delete(awaited);
      this.#options.onFaultStep?.(awaited.fault, step, place);
      due = [...due, awaited];
    }
    return due;
  };
}
