import type { Micros } from "../../../trace/record.ts";

/** Rules about states that any program may record: what they ask for is data of the scenario. */
export type StateRuleKind =
  | "at-most-one"
  | "always"
  | "eventually"
  | "never"
  | "never-decreases"
  | "nodes-agree"
  | "nodes-converge"
  | "survives-restart";

/** Keys of states, each with the values that count. `lock` also means every `lock>NAME`, each for itself. A rule about the
 * values of a state lists none. */
export type Wanted = Readonly<Record<string, readonly string[]>>;

/**
 * Start of the time limit of `eventually`: start or end of a fault, the end of `all` faults, or a node that enters a
 * state.
 */
export type Beginning =
  | { readonly fault: string; readonly phase: "start" | "stop" }
  | { readonly key: string; readonly value: string };

/** Lists the states that a printed line of a node gives. */
export type LineStates = (node: string, text: string) => readonly { readonly key: string; readonly value: string }[];

/** A rule about states as a scenario writes it, with its times in µs. */
export interface StateRule {
  readonly kind: StateRuleKind;
  /** Name of its verdict: `at-most-one lock=held`. */
  readonly name: string;
  readonly wanted: Wanted;
  /**
   * Nodes that the rule means, and if each of them must satisfy it; absent for all nodes that record these states.
   */
  readonly who?: { readonly how: "some" | "all"; readonly nodes: readonly string[] };
  /** Tolerates violations that are shorter than this. */
  readonly lasting?: Micros;
  /** For `at-most-one`: the other state, for each value of which at most one node may be in the wanted ones. */
  readonly per?: string;
  /** For `nodes-converge`: the state in which a node holds a copy. */
  readonly among?: { readonly key: string; readonly values: readonly string[] };
  /** Time limit. */
  readonly within?: Micros;
  readonly after?: Beginning;
  /** Set if the state counts only once it is recorded or printed after the beginning. It reads the printed lines. */
  readonly fresh?: LineStates;
  /**
   * Lifetime of the states beyond the process: `kill` survives its end, `crash` also a power loss. Default: neither.
   */
  readonly survives?: "kill" | "crash";
}
