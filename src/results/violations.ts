// Is this the same failure? A violation has one *identity*: its rule and its *site*, such as an assertion, the place of a crash, or a step.
//
//   assertions-hold: no money appears from nowhere
//   no-uncaught-exception: api throws TypeError: cents is not a function at api.mjs:24
//   data-survives-restart: a write is missing in GET /kv/{key}
//
// It has no time, seed, count or replica, so one bug has it in every run. A run keeps one violation of each identity.
import type { RunResult } from "./result.ts";
import type { Verdict, Violation } from "./verdict.ts";

export interface IdentifiedViolation {
  readonly rule: string;
  readonly identity: string;
  readonly violation: Violation;
}

export function identifyViolation(rule: string, violation: Violation): string {
  const site = findSite(violation);
  return site === "" ? rule : `${rule}: ${site}`;
}

/** Every distinct violation of a run. Two runs have the same failure if they share an `identity`. */
export function listViolations({ verdicts }: Pick<RunResult, "verdicts">): IdentifiedViolation[] {
  return verdicts.flatMap((verdict) =>
    listViolationsOf(verdict).map((violation) => ({
      rule: verdict.checker,
      identity: identifyViolation(verdict.checker, violation),
      violation,
    })),
  );
}

/** Makes one violation the main failure of its run, such as the new one beside a known one. */
export function focusViolation(result: RunResult, identity: string): RunResult {
  const sought = listViolations(result).find((own) => own.identity === identity);
  if (sought === undefined || sought.violation.facts?.isOfOtherRun === true) return result;
  const { rule, violation } = sought;
  const focused = { ...violation, facts: { ...violation.facts, isFocus: true } };
  const { account: _, ...rest } = result;
  const verdicts = result.verdicts.map((verdict) =>
    verdict.checker === rule ? withViolations(verdict, [focused, ...listViolationsOf(verdict)]) : verdict,
  );
  return { ...rest, verdicts };
}

/** Empty if the rule does not tell its violations apart. */
export function findSite({ site, facts: { check, calls } = {}, anomaly }: Violation): string {
  if (site !== undefined) return site;
  if (typeof check === "string") return check;
  return typeof calls === "string" ? (calls.split("\n")[0] ?? "") : (anomaly?.kind ?? "");
}

export function listViolationsOf({ violation, further = [] }: Verdict): Violation[] {
  return violation === undefined ? [] : [violation, ...further];
}

/**
 * Replaces the violations of a verdict, and keeps the first of each site.
 *
 * @param otherwise  The verdict if there are none.
 */
export function withViolations(
  verdict: Verdict,
  violations: readonly Violation[],
  otherwise: Pick<Verdict, "verdict" | "reason"> = { verdict: "holds" },
): Verdict {
  const { violation: old, further: _, headline, ...rest } = verdict;
  const [violation, ...further] = [...Map.groupBy(violations, findSite).values()].flatMap(([first]) => first ?? []);
  if (violation === undefined) return old === undefined ? verdict : { ...rest, ...otherwise };
  return { ...rest, ...(headline !== undefined && { headline }), violation, ...(further.length > 0 && { further }) };
}
