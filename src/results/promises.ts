// The promises of a cluster about its data, with their rules and their words.
import type { PromiseName } from "../history/promises/names.ts";

interface PromiseWords {
  readonly rule: string;
  /** A clause. */
  readonly claim: string;
  readonly headline: string;
}

export const PROMISE_WORDS: Readonly<Record<PromiseName, PromiseWords>> = {
  agree: {
    rule: "members-agree",
    claim: "members agree in the end",
    headline: "The members did not agree in the end",
  },
  kept: {
    rule: "writes-stay",
    claim: "acknowledged writes stay",
    headline: "An acknowledged write was lost",
  },
  counted: {
    rule: "additions-count-once",
    claim: "additions count once",
    headline: "An addition was counted more than once",
  },
  durable: {
    rule: "data-survives-restart",
    claim: "data survives a restart",
    headline: "An acknowledged write did not survive a restart",
  },
  fresh: {
    rule: "reads-are-fresh",
    claim: "reads are fresh",
    headline: "A read missed an acknowledged write",
  },
};

export function isPromiseRule(rule: string): boolean {
  return Object.values(PROMISE_WORDS).some((words) => words.rule === rule);
}
