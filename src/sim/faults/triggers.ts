import {
  createNodeMatcher,
  createStepMatcher,
  parseCallPattern,
  type CallPattern,
  type NodeNames,
} from "../../trace/calls/pattern.ts";
import { findStepType, OTHER_STEPS, type Step, type StepType } from "../../trace/calls/step.ts";
import type { Decoder } from "../../trace/decoder.ts";
import type { Micros, StateRecord } from "../../trace/record.ts";
import type { SimWorld } from "../world.ts";
import { ConnectionSteps } from "./connection-steps.ts";
import { tapDisks, tapMessages, interrupt, tapFaultPoints, tapOutput, tapStates } from "./process-steps.ts";
import { UsualSteps, watchTakeovers, type ServedWrite, type WatchWrites } from "./signs.ts";
import {
  listWantedStates,
  parseSign,
  readAtCall,
  readWait,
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
  readonly watchWrites?: WatchWrites;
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
  /** Absent for the end of a fault. */
  readonly fault: string | undefined;
  readonly matches: (step: Step) => boolean;
  /** Earlier steps are not counted. */
  readonly since: Micros;
  /** Matching steps until the one that is meant. */
  left: number;
}

export interface AwaitOptions {
  /** The fault that is to start. */
  readonly fault?: string;
  /** A sign has no trigger if its node is unknown. */
  readonly start: (trigger?: Trigger) => void;
  /** Matching steps that have already happened. */
  readonly passed?: number;
  /** The time from which `since` counts. */
  readonly origin: Micros;
  /** The nodes of a name such as `cut.node`. */
  readonly resolve: (name: string) => readonly string[] | undefined;
}

const NONE: readonly DueFault[] = [];

/** Starts faults at calls, other steps and signs. It taps only the types of steps that are asked for. */
export class StepTriggers {
  readonly #cluster: SimWorld;
  readonly #options: CallOptions;
  readonly #tapped = new Set<StepType>();
  readonly #awaited = new Set<Awaited>();
  #observer: StepObserver | undefined;
  #writeListeners: Set<(write: ServedWrite) => void> | undefined;
  /** Present if a fault waits for `unusual`. */
  usual: UsualSteps | undefined;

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
  prepare(at: AtCall): void {
    const { text } = readAtCall(at);
    const { sign } = parseSign(text) ?? {};
    if (sign === "served") this.#watchWrites();
    else if (sign === "unusual") this.#learnUsualSteps();
    else if (sign === undefined) {
      this.tap(findStepType(readPattern(text).operation));
      // A decoder of the project may have a call of any name.
      this.tap("call");
    }
  }

  /** @returns a function that ends the wait. */
  await(at: AtCall, options: AwaitOptions): () => void {
    const { fault, start, passed = 0, origin, resolve } = options;
    const { phase, text } = readAtCall(at);
    const { sign, node = "*" } = parseSign(text) ?? {};
    const pattern = sign === undefined ? readPattern(text) : undefined;
    const references = [node, pattern?.from ?? "*", pattern?.to ?? "*"].map((name) => [name, resolve(name)] as const);
    const names: NodeNames = (id) => [
      ...this.#options.names(id),
      ...references.flatMap(([name, ids]) => (ids?.includes(id) === true ? name : [])),
    ];
    const since = origin + readWait(at)[0];
    const left = (at.nth ?? 1) - passed;
    const isMeant = createNodeMatcher(node, names);
    this.prepare(at);
    if (sign === "served" || sign === "takeover") return this.#awaitSign(sign, { start, since, left, isMeant });
    const matches = pattern === undefined ? this.#matchUnusual(since, isMeant) : createStepMatcher(pattern, names);
    const awaited = { fault, matches, phase, start, since, left };
    this.#awaited.add(awaited);
    return () => this.#awaited.delete(awaited);
  }

  #matchUnusual(since: Micros, isMeant: (node: string) => boolean): Awaited["matches"] {
    const usual = this.usual as UsualSteps;
    const isUnusual = usual.createMatcher();
    this.#cluster.at(Math.max(since, this.#cluster.kernel.now), () => usual.stopLearning());
    return (step) => isMeant(step.from) && isUnusual(step);
  }

  #awaitSign(
    sign: "served" | "takeover",
    wait: Pick<Awaited, "since" | "left"> &
      Pick<AwaitOptions, "start"> & { readonly isMeant: (node: string) => boolean },
  ): () => void {
    const cluster = this.#cluster;
    const { start, since, isMeant } = wait;
    let { left } = wait;
    const count = (node: string | undefined): void => {
      if (!isMeant(node ?? "") || --left !== 0) return;
      const text = `when ${node ?? ""} has ${sign === "served" ? "acknowledged a write" : "taken over"}`;
      const isMember = cluster.nodes.some(({ id, role }) => id === node && role === "node");
      cluster.at(cluster.kernel.now, () => start(isMember ? { node: node as string, text, isSign: true } : undefined));
    };
    const onWrite = ({ beganAt, node }: ServedWrite): void => {
      if (beganAt >= since) count(node);
    };
    if (sign === "served") this.#watchWrites().add(onWrite);
    else
      watchTakeovers(cluster, (node) => {
        if (node !== undefined && cluster.kernel.now >= since) count(node);
        return left > 0;
      });
    return () => {
      left = 0;
      this.#writeListeners?.delete(onWrite);
    };
  }

  #watchWrites(): Set<(write: ServedWrite) => void> {
    if (this.#writeListeners !== undefined) return this.#writeListeners;
    const listeners = new Set<(write: ServedWrite) => void>();
    this.#options.watchWrites?.((write) => {
      this.usual?.onServed();
      for (const listener of listeners) listener(write);
    });
    return (this.#writeListeners = listeners);
  }

  #learnUsualSteps(): void {
    if (this.usual !== undefined) return;
    const usual = new UsualSteps(this.#cluster, this.#options.names);
    this.usual = usual;
    this.#watchWrites();
    for (const type of ["call", "disk", "state"] as const) this.tap(type);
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
      if (awaited.fault !== undefined) this.#options.onFaultStep?.(awaited.fault, step, place);
      due = [...due, awaited];
    }
    this.usual?.learn(step);
    return due;
  };
}

function readPattern(text: string): CallPattern {
  const pattern = parseCallPattern(text);
  if (pattern === undefined) throw new RangeError(`Invalid call pattern "${text}".`);
  return pattern;
}
