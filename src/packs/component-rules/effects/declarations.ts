// The key `protectedCalls` of a scenario.
import type { RunFacts } from "../../../lab/checkers/facts.ts";
import type { SiteCall } from "../../../service/sites.ts";
import type { CallEnds } from "../../../trace/calls/call.ts";
import {
  createCallMatcher,
  parseCallPattern,
  type CallMatcher,
  type CallPattern,
} from "../../../trace/calls/pattern.ts";

type Protector = NonNullable<RunFacts["protectedCalls"]>[number]["by"];

interface Declaration {
  readonly call: string;
  readonly by: Protector;
  readonly matches: CallMatcher;
  isUsed: boolean;
}

export class Declarations {
  readonly #all: readonly Declaration[];

  constructor({ protectedCalls = [], names = (node) => [node] }: RunFacts) {
    this.#all = protectedCalls.map(({ call, by }) => ({
      call,
      by,
      matches: createCallMatcher(parseCallPattern(call) as CallPattern, names),
      isUsed: false,
    }));
  }

  /** What the scenario says about a call. A pattern may describe its text or its kind. */
  find({ node, to, kind, call, unsent }: SiteCall & { readonly unsent?: CallEnds }): Protector[] {
    if (call === undefined && unsent === undefined) return [];
    const text = call?.request.operation ?? kind;
    const fitting = this.#all.filter(({ matches }) => matches(node, to, text) || matches(node, to, kind));
    for (const declaration of fitting) declaration.isUsed = true;
    return fitting.map(({ by }) => by);
  }

  has(...protectors: readonly Protector[]): boolean {
    return this.#all.some(({ by }) => protectors.includes(by));
  }

  /** A clause for each declaration with one of these protectors that no call has matched. */
  describeUnused(...protectors: readonly Protector[]): string[] {
    return this.#all
      .filter(({ by, isUsed }) => protectors.includes(by) && !isUsed)
      .map(({ call }) => `"${call}" in protectedCalls matched no call of a node with a lock, a fence or a breaker`);
  }
}
