import { defineChecker, type Checker, type CheckerContext, type CheckerFold } from "../checker.ts";
import { AtMostOne } from "./at-most-one.ts";
import { Condition } from "./condition.ts";
import { NodesConverge } from "./convergence.ts";
import { Eventually } from "./eventually.ts";
import { OnePerValue } from "./one-per-value.ts";
import { NeverDecreases, NodesAgree } from "./values.ts";
import { sentenceOf, wantedText } from "./rule-text.ts";
import type { StateRule, StateRuleKind } from "./state-rule.ts";
import { SurvivesRestart } from "./survives-restart.ts";
import { Throughout } from "./throughout.ts";
import type { Assumption } from "../assumption.ts";

interface Judge {
  new (context: CheckerContext, rule: StateRule): CheckerFold;
  /** Records it wants to see beside the states of its rule. */
  readonly triggers?: readonly string[];
  readonly assumptions?: readonly Assumption[];
}

const JUDGES: Readonly<Record<StateRuleKind, Judge>> = {
  "at-most-one": AtMostOne,
  always: Throughout,
  eventually: Eventually,
  never: Throughout,
  "never-decreases": NeverDecreases,
  "nodes-agree": NodesAgree,
  "nodes-converge": NodesConverge,
  "survives-restart": SurvivesRestart,
};

/** The checker of a rule that the scenario wrote. It was asked for: having judged nothing is no pass, whatever else `checks` holds. */
export function stateChecker(rule: StateRule): Checker {
  const judge: Judge = rule.per === undefined ? JUDGES[rule.kind] : OnePerValue;
  const headline = findHeadline(rule);
  const sentence = sentenceOf(rule);
  const triggers = [
    ...Condition.triggersOf(rule.wanted),
    ...(rule.after !== undefined && "key" in rule.after ? [`state:${rule.after.key}`] : []),
    ...(rule.per === undefined ? [] : [`state:${rule.per}`, `state:${rule.per}>*`]),
    ...(rule.among === undefined ? [] : [`state:${rule.among.key}`, `state:${rule.among.key}>*`]),
    ...(rule.fresh === undefined ? [] : ["point:stdout", "point:stderr"]),
    ...(judge.triggers ?? []),
  ];
  const hasDeadline = rule.kind === "eventually" || (rule.within ?? rule.lasting) !== undefined;
  return defineChecker(rule.name, {
    title: sentence.replace(/\.$/, ""),
    ...(headline !== undefined && { headline }),
    rule: sentence,
    triggers: [...new Set(triggers)],
    ...(judge.assumptions && { assumptions: judge.assumptions }),
    isAsked: true,
    ...(rule.kind !== "survives-restart" && { live: hasDeadline ? "deadline" : "safety" }),
    create: (context) => new judge(context, rule),
  });
}

function findHeadline({ kind, wanted, per }: StateRule): string | undefined {
  if (kind === "never-decreases") return `The ${Object.keys(wanted).join()} of a node went back`;
  if (kind === "survives-restart") return `A node lost its ${Object.keys(wanted).join()} in a restart`;
  if (kind === "nodes-agree") return `One ${Object.keys(wanted).join()} had two values`;
  if (kind !== "at-most-one") return undefined;
  return `Two nodes were ${wantedText(wanted)} ${per === undefined ? "at once" : `with the same ${per}`}`;
}
