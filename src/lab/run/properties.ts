// Collects the properties of a run: what its programs have asserted, what their files declare, and its `sometimes`.
import { ASSERTIONS_HOLD, INVARIANT_KINDS, type Property } from "../../results/properties.ts";
import type { Verdict, Violation } from "../../results/verdict.ts";
import { listViolationsOf, withViolations } from "../../results/violations.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import { stateRulesIn } from "../scenario/check-states.ts";
import type { Scenario } from "../scenario/model.ts";
import { nameAssertions, type NamedAssertions } from "./assertion-names.ts";
import type { EndedRun, RunFindings, RunHooks } from "./extension.ts";
import { ownProbes } from "./own-probes.ts";
import { assertionsHold } from "../checkers/assertions-hold.ts";

const SILENT_VERDICT: Verdict = {
  checker: ASSERTIONS_HOLD,
  invariant: assertionsHold.invariant,
  rule: assertionsHold.rule,
  title: assertionsHold.title,
  judged: 0,
  verdict: "not-exercised",
};

export class PropertyWatch implements RunHooks {
  readonly listeners: readonly TraceListener[];
  readonly #scenario: Scenario;
  /** The entries of `sometimes`, and whether each has happened. */
  readonly #listed = new Map<string, boolean>();

  constructor(scenario: Scenario) {
    this.#scenario = scenario;
    this.listeners = ownProbes(scenario).map((probe) => {
      const { name, triggers } = probe;
      const happens = probe.watch();
      this.#listed.set(name, false);
      return {
        triggers,
        on: (record) => {
          if (!this.#listed.get(name)) this.#listed.set(name, happens(record) === true);
        },
      };
    });
  }

  review(findings: RunFindings, run: EndedRun): RunFindings {
    const named = nameAssertions(run);
    const listed = [...this.#listed].map(([name, has]): Property => {
      return { kind: "sometimes", name, reached: Number(has), broken: 0 };
    });
    const isSkipped = this.#scenario.skipChecks?.includes(ASSERTIONS_HOLD) === true;
    // The rule has no verdict yet if no assertion broke.
    const hasVerdict = isSkipped || findings.verdicts.some(({ checker }) => checker === ASSERTIONS_HOLD);
    const verdicts = [...findings.verdicts, ...(hasVerdict ? [] : [SILENT_VERDICT])].flatMap((verdict) =>
      verdict.checker === ASSERTIONS_HOLD ? completeVerdict(verdict, named) : this.#admitSilence(verdict, named.states),
    );
    // A failed `node:assert` that does not count, such as that of a client, is no property.
    const broken = verdicts
      .flatMap(listViolationsOf)
      .map(({ facts }) => `${facts?.["check"] as string} ${facts?.["place"] as string}`);
    const counted = named.properties.filter(
      ({ kind, name, place }) => kind !== "assert" || broken.includes(`${name} ${place}`),
    );
    return { ...findings, verdicts, properties: [...listed, ...counted] };
  }

  /** A state that no node has recorded may be a typo, unless the source has its channel. `never` then holds. */
  #admitSilence(verdict: Verdict, states: readonly string[]): Verdict {
    if (verdict.verdict !== "inconclusive" || verdict.judged > 0 || states.length === 0) return verdict;
    const { rule } = stateRulesIn(this.#scenario).find((entry) => entry.rule.name === verdict.checker) ?? {};
    if (rule?.kind !== "never" || !Object.keys(rule.wanted).every((key) => states.includes(key))) return verdict;
    const { reason: _, ...rest } = verdict;
    return { ...rest, verdict: "holds", judged: 1 };
  }
}

/** Only broken assertions have records. So the rule learns here how many have held, and which ones broke. */
function completeVerdict(verdict: Verdict, { properties, broken }: NamedAssertions): Verdict[] {
  const { violation, reason: _, ...rest } = verdict;
  const { length: judged } = properties.filter(
    ({ kind, isForeign, reached }) => !isForeign && reached > 0 && INVARIANT_KINDS.includes(kind),
  );
  if (verdict.verdict === "inconclusive") return [verdict];
  if (violation === undefined) return judged === 0 ? [] : [{ ...rest, verdict: "holds", judged }];
  const located = listViolationsOf(verdict).map((own): Violation => {
    const { site, property } = broken.get(own.site ?? "") ?? {};
    if (site === undefined || property === undefined) return own;
    const { name: check, place, isForeign } = property;
    const named = { ...own, site, facts: { ...own.facts, check, ...(isForeign && { isForeign }) } };
    if (place === undefined) return named;
    const steps = own.steps?.map((step) =>
      step.isBad ? { ...step, text: `${step.text.slice(0, -1)}, at ${place}.` } : step,
    );
    return {
      ...named,
      message: `${own.message}, at ${place}`,
      facts: { ...named.facts, place },
      ...(steps && { steps }),
    };
  });
  return [{ ...withViolations(verdict, located), judged: Math.max(1, judged) }];
}
