// The place of `serializable` and `atomic` in a scenario, and what contradicts them.
import { findClock } from "../../sim/faults/fault.ts";
import { isLateStart } from "../../results/why/world-log.ts";
import { findComparedStep, findStepRule, isListRule, type ListRuleName, type ListRuleOptions } from "./list-rules.ts";
import type { LoadedScenario, Scenario } from "./model.ts";
import type { Path, Problem } from "./problems.ts";

/** The index of the workload whose round is the list; −1 if there is none. */
export function findListWorkload({ workload, catalog }: Scenario): number {
  const hasList = ({ run, kind }: Scenario["workload"][number]): boolean =>
    run === undefined && catalog.names.workloads.get(kind)?.hasList === true;
  const compared = workload.findIndex((spec) => hasList(spec) && findComparedStep(spec.fields) >= 0);
  return compared >= 0 ? compared : workload.findIndex(hasList);
}

/** True if a step of the scenario is an `overlap` or an `interrupt`. */
export function hasComparedStep(scenario: Scenario): boolean {
  return findComparedStep(scenario.workload[findListWorkload(scenario)]?.fields ?? {}) >= 0;
}

/** The two rules, as far as `checks` names them. A project's own rule of such a name hides it. */
export function findListRules({ checks, catalog }: Scenario): Partial<Record<ListRuleName, ListRuleOptions>> {
  const named = [checks]
    .flat()
    .flatMap((entry) => (typeof entry === "string" ? [[entry, {}] as const] : Object.entries(entry)));
  const isOwn = (name: string): boolean =>
    catalog.code.checker.has(name) || catalog.checkers.some((checker) => checker.name === name);
  return Object.fromEntries(named.filter(([name]) => isListRule(name) && !isOwn(name)));
}

export function checkListRules(scenario: Scenario): Problem[] {
  const index = findListWorkload(scenario);
  const spec = scenario.workload[index];
  const contradiction = (path: Path, message: string, expected: string): Problem[] => [
    { code: "SCENARIO_CONTRADICTION", path, message, expected },
  ];
  if (spec === undefined) {
    const expected = "a workload with steps, such as { kind: http, target: http://api:3000, steps: […] }";
    return Object.keys(findListRules(scenario)).flatMap((name) =>
      contradiction(["checks"], `"${name}" needs a list of requests, and no workload has one.`, expected),
    );
  }
  if (!hasComparedStep(scenario)) return [];
  const compared = scenario.workload.flatMap(({ fields: { steps } }, i) =>
    (Array.isArray(steps) ? steps : []).flatMap((step, k) => (findStepRule(step) ? [["workload", i, "steps", k]] : [])),
  );
  const subject = "A scenario with overlap or interrupt is compared with other runs of the same steps";
  const fault = scenario.faults.findIndex(
    ({ kind, at, since }) =>
      findClock({ since }) !== "start" || !isLateStart(kind, typeof at === "number" ? at : undefined),
  );
  const { rounds = 1, collide } = spec.fields;
  if (compared[1] !== undefined) return contradiction(compared[1], `${subject}.`, "only one such step");
  const [, , , position = 0] = compared[0] ?? [];
  const step = (spec.fields["steps"] as readonly object[])[Number(position)] ?? {};
  if ("hold" in step && "after" in step)
    return contradiction(
      compared[0] ?? [],
      "An overlap cannot have both hold and after.",
      "only one of hold and after",
    );
  if (spec.clients > 1) return contradiction(["workload", index, "clients"], `${subject}.`, "one client");
  if (rounds !== 1 || collide !== undefined)
    return contradiction(["workload", index], `${subject}.`, "one round, without collide");
  if (scenario.workload.length > 1) return contradiction(["workload"], `${subject}.`, "no other workload");
  if (fault >= 0) return contradiction(["faults", fault], `${subject}.`, "no faults");
  return scenario.plan === undefined ? [] : contradiction(["plan"], `${subject}.`, "no plan");
}

export function isRecorded({ scenario }: LoadedScenario): boolean {
  return findListRules(scenario).serializable?.recording !== undefined;
}
