// The promises of a cluster about its data, with their rules and their words.
import type { PromiseName } from "../history/promises/audit.ts";

interface PromiseWords {
  readonly rule: string;
  /** A clause. */
  readonly claim: string;
  readonly headline: string;
  /** Why a control run has not taught it, as a clause. */
  readonly refutation: string;
}

export const PROMISE_WORDS: Readonly<Record<PromiseName, PromiseWords>> = {
  agree: {
    rule: "members-agree",
    claim: "members agree in the end",
    headline: "The members did not agree in the end",
    refutation: "members differ without a fault",
  },
  kept: {
    rule: "writes-stay",
    claim: "acknowledged writes stay",
    headline: "An acknowledged write was lost",
    refutation: "writes are lost without a fault",
  },
  counted: {
    rule: "additions-count-once",
    claim: "additions count once",
    headline: "An addition was counted more than once",
    refutation: "a counter is wrong without a fault",
  },
  durable: {
    rule: "data-survives-restart",
    claim: "data survives a restart",
    headline: "An acknowledged write did not survive a restart",
    refutation: "a clean restart of all members loses data",
  },
  fresh: {
    rule: "reads-are-fresh",
    claim: "reads are fresh",
    headline: "A read missed an acknowledged write",
    refutation: "a member behind a slow link shows old data",
  },
};

export function isPromiseRule(rule: string): boolean {
  return Object.values(PROMISE_WORDS).some((words) => words.rule === rule);
}
