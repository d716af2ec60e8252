import { defineChecker, type Checker, type CheckerContext, type CheckerFold } from "../checker.ts";
import { AtMostOne } from "./at-most-one.ts";
import { Condition } from "./condition.ts";
import { Eventually } from "./eventually.ts";
import { sentenceOf, wantedText } from "./rule-text.ts";
import type { StateRule, StateRuleKind } from "./state-rule.ts";
import { Throughout } from "./throughout.ts";

interface Judge {
  new (context: CheckerContext, rule: StateRule): CheckerFold;
  /** Records it wants to see beside the states of its rule. */
  readonly triggers?: readonly string[];
}

const JUDGES: Readonly<Record<StateRuleKind, Judge>> = {
  "at-most-one": AtMostOne,
  always: Throughout,
  eventually: Eventually,
  never: Throughout,
};

/** The checker of a rule that the scenario wrote. It was asked for: having judged nothing is no pass, whatever else `checks` holds. */
export function stateChecker(rule: StateRule): Checker {
  const judge = JUDGES[rule.kind];
  const sentence = sentenceOf(rule);
  const triggers = [
    ...Condition.triggersOf(rule.wanted),
    ...(rule.after !== undefined && "key" in rule.after ? [`state:${rule.after.key}`] : []),
    ...(rule.fresh === undefined ? [] : ["point:stdout", "point:stderr"]),
    ...(judge.triggers ?? []),
  ];
  return defineChecker(rule.name, {
    title: sentence.replace(/\.$/, ""),
    ...(rule.kind === "at-most-one" && { headline: `Two nodes were ${wantedText(rule.wanted)} at once` }),
    rule: sentence,
    triggers: [...new Set(triggers)],
    isAsked: true,
    create: (context) => new judge(context, rule),
  });
}
