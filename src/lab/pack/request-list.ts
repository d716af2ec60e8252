// One round of a workload as a list of requests, which the rules `serializable` and `atomic` send in orders of their own.
import type { NodeEnv } from "../../ports/node.ts";
import type { Plain } from "../../data/plain.ts";

/** A step as a scenario writes it. */
export type ListStep = Readonly<Record<string, Plain>>;
type WorkloadKeys = Readonly<Record<string, unknown>>;

export interface StepFacts {
  /** As it is written: `POST /orders/{order}/pay`. */
  readonly name: string;
  /** The same without ids, equal for all steps that one handler answers. */
  readonly route: string;
  readonly isRead: boolean;
  readonly isDeletion: boolean;
  /** True if it only prepares data, and is no request to the service. */
  readonly isFixture: boolean;
  /** The kept names that it needs. */
  readonly uses: readonly string[];
  /** The names that it keeps, each with its path in the answer. */
  readonly keeps: Readonly<Record<string, string>>;
  /** Empty without one. */
  readonly user: string;
}

export interface ListAnswer {
  /** The request as it was sent, on one line. */
  readonly request: string;
  /** `201`, or `no answer`. */
  readonly status: string;
  /** `refused`: a working service said no. `failed`: an error of the service, or no answer. */
  readonly type: "accepted" | "refused" | "failed";
  readonly body: Plain;
  /** True if the service asks the client to try again later. */
  readonly isTemporary: boolean;
  /** True if it gave the user a session. */
  readonly opensSession: boolean;
  /** The reason why the round would end at this step, if it would. */
  readonly problem: string | undefined;
}

export interface SendOptions<Memory> {
  /** Kept names and sessions. It stays as it is. */
  readonly memory: Memory;
  /** Index of the node of the target's group. */
  readonly replica: number;
  /** True if the step's own expectation counts for the rules of the run. */
  readonly isJudged: boolean;
}

/** Sends steps on the machine of a client, any number at once. */
export interface ListPlayer<Memory = unknown> {
  /** Sends the steps of `setup`. `onEnd` receives `undefined` if one of them failed. */
  prepare(onEnd: (memory: Memory | undefined) => void): void;
  send(step: ListStep, options: SendOptions<Memory>, onEnd: (answer: ListAnswer, memory: Memory) => void): void;
  /** Returns the first memory with the names that the second one has kept. */
  addNames(memory: Memory, from: Memory): Memory;
  /** Returns the kept values as text. */
  describe(memory: Memory): string;
}

/** A round with a fixed value wherever the scenario draws one. */
export interface PinnedRound {
  readonly steps: readonly ListStep[];
  /** Returns a step as a later round or another client sends it, with new unique values. Both numbers count from 0. */
  renew(index: number, round: number, client?: number): ListStep;
}

export interface StepChange {
  /** For each name, another one to use in its place. */
  readonly names?: Readonly<Record<string, string>> | undefined;
  readonly user?: string | undefined;
}

/** The steps are under the key `steps` of the workload's entry. */
export interface RequestList {
  /** Returns the keys of an entry that sends these steps once, after the same `setup`. */
  withSteps(fields: WorkloadKeys, steps: readonly ListStep[]): WorkloadKeys;
  pin(steps: readonly ListStep[]): PinnedRound;
  describe(step: ListStep): StepFacts;
  /** Returns a step that is sent exactly once, without retries or waiting. */
  vary(step: ListStep, change?: StepChange): ListStep;
  /** @param config  The settings of the workload's first client. */
  createPlayer(env: NodeEnv, config: object): ListPlayer;
  /** Returns a program that sends the steps of an entry with an overlap to a real server. */
  writeScript?(entry: {
    readonly fields: WorkloadKeys;
    readonly keys: number;
    /** The entry in which the search found the overlap. */
    readonly searched?: WorkloadKeys | undefined;
  }): string | undefined;
}
