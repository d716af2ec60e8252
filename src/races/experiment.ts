// An experiment sends some steps of a list, and then one or two requests in a way of its own. Its observation is what they leave.
import type { Step } from "../trace/calls/step.ts";
import type { Plain } from "../data/plain.ts";
import type { Micros, RecordId } from "../trace/record.ts";
import type { ListAnswer, ListStep } from "../lab/pack/request-list.ts";
import type { Store } from "../lab/pack/store.ts";

/** A call by its pattern, and its number among those that match since the request began. */
export interface Breakpoint {
  readonly call: string;
  readonly nth: number;
}

/** 0 is A, and 1 is B. */
export type Role = 0 | 1;

export type Schedule =
  /** `isHurried`: the second request follows the answer of the first without a rest. */
  | { readonly type: "in-turn"; readonly order: readonly Role[]; readonly isHurried?: boolean }
  /**
   * The request `first` is held at a breakpoint while the other runs, and for `waitMs` more. Without one, both start together.
   * Stored findings call the breakpoint `gate`.
   */
  | {
      readonly type: "overlap";
      readonly first: Role;
      readonly gate?: Breakpoint;
      /** `after` holds the answer of the call in place of the call. */
      readonly phase?: "after";
      readonly patienceMs?: number;
      readonly waitMs?: number;
    }
  | {
      readonly type: "interrupt";
      readonly gate: Breakpoint;
      readonly phase: "before" | "after";
      readonly by: "reset" | "kill";
      readonly isRetried: boolean;
    };

/** The part that an experiment shares with its references. */
export interface TestCase {
  readonly before: readonly ListStep[];
  /** A and B. For an interruption, B is the repetition of A. */
  readonly requests: readonly [ListStep, ListStep];
  /** Reads that are sent afterwards, and whose answers belong to the observation. */
  readonly probes: readonly ListStep[];
  /** Time after an answer in which the service finishes its work. */
  readonly restMs: number;
  readonly isSameNode: boolean;
  /** The locations that are not compared, among which stores find their counters of ids. */
  readonly bookkeeping?: readonly string[] | undefined;
}

export interface Experiment extends TestCase {
  readonly schedule: Schedule;
  /** True if it is made again with other random numbers and at another time, to learn which values are noise. */
  readonly isRepeat?: boolean;
}

/** A call of a node. */
export interface SeenCall {
  readonly step: Step;
  readonly time: Micros;
  /** `api -> db UPDATE …`, with the names of groups. */
  readonly site: string;
  readonly server: string;
  /** Locations with the name of their server, in lower case: `db orders`. A commit has those of its transaction. */
  readonly reads: readonly string[];
  readonly writes: readonly string[];
}

/** One difference between the stores before and after. */
export interface Change {
  /** The group of its store. */
  readonly server: string;
  readonly holds: Store["holds"];
  readonly location: string;
  readonly type: "new" | "set" | "gone";
  readonly key: Plain;
  /** Of `set`, if the value has parts. */
  readonly column?: string;
  readonly value: Plain;
  readonly was?: Plain;
  readonly expires?: boolean | undefined;
}

export interface SentRequest extends ListAnswer {
  /** The node that received it, and the id of the call. */
  readonly node?: string;
  readonly call?: string;
  /** The calls of all nodes from its start until the next request, or until the end of the rest. */
  readonly calls: readonly SeenCall[];
  readonly answeredAt: Micros;
}

/** The facts by which generated values are recognised. */
export interface ValueContext {
  readonly wallMs: number;
  readonly issuedIds: ReadonlySet<string>;
  /** True if the stores, the kept names or the requests had this text before. */
  readonly isKnown: (text: string) => boolean;
}

export interface Observation extends ValueContext {
  /** By role; a request that was not sent has none. */
  readonly answers: readonly (SentRequest | undefined)[];
  readonly probes: readonly ListAnswer[];
  readonly changes: readonly Change[];
  /** Returns the values in a table or under a key afterwards. */
  readonly listStored: (location: string) => readonly Plain[];
  /** The steps of `before` that failed. */
  readonly failedSteps: readonly ListStep[];
  /** `missed`: no such call came. `given-up`: the request failed while its call was held, so the hold acted as a fault. */
  readonly breakpoint?: "hit" | "missed" | "given-up" | undefined;
  readonly hitCall?: string | undefined;
  /** The moment at which both requests had ended. */
  readonly end: { readonly time: Micros; readonly record: RecordId };
}

/** An experiment that has no observation, because its run cannot go on. */
export interface Breakdown {
  /** `crash`: a process ended. `rollback`: the stores could not be brought back. */
  readonly breakdown: "crash" | "rollback" | "other";
  readonly reason: string;
}

/** The end of an {@link Analysis} in runs of its own. */
export type AnalysisEnd<Result> =
  | { readonly type: "finished"; readonly result: Result }
  | { readonly type: "broken"; readonly breakdown: Breakdown };

/** A procedure that asks for experiments, whether they take runs of their own or share one. It ends at the first breakdown. */
export type Analysis<Result> = Generator<Experiment, Result, Observation>;
