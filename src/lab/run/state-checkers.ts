// Only a scenario with rules about states loads their checkers.
import type { Checker } from "../checkers/checker.ts";
import { stateChecker } from "../checkers/states/state-checker.ts";
import { stateRulesOf } from "../scenario/check-schema.ts";
import type { Scenario } from "../scenario/model.ts";
import { FaultTargets } from "./expect-targets.ts";
import { createStateReader } from "./observed.ts";

/** Checkers of the rules about states that a scenario holds, each under its own name. */
export function stateCheckers(scenario: Scenario): Checker[] {
  const entries = scenario.checks === "all" ? [] : scenario.checks;
  const members = new FaultTargets(scenario.nodeList);
  return entries.flatMap(stateRulesOf).map(({ who, fresh, ...written }) => {
    const rule = fresh === undefined ? written : { ...written, fresh: createStateReader(scenario) };
    if (who === undefined) return stateChecker(rule);
    const nodes = [...new Set(who.targets.flatMap((target) => members.resolve(target)))];
    return stateChecker({ ...rule, who: { how: who.word === "all-of" ? "all" : "some", nodes } });
  });
}
