// Collects the properties of a run: what its programs have asserted, what their files declare, and its `sometimes`.
import { statSync } from "node:fs";
import { ASSERTIONS_HOLD, sumProperties, type Property, countAsOneRun } from "../../results/properties.ts";
import type { Verdict } from "../../results/verdict.ts";
import type { AssertionSite } from "../../sim/process/assertion-log.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import { isDependencyLine } from "../../trace/origins.ts";
import { stateRulesIn } from "../scenario/check-states.ts";
import type { Scenario } from "../scenario/model.ts";
import { findCallerLine } from "./caller-line.ts";
import { readDeclarations, type Declarations } from "./declared-properties.ts";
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

const CODE_FILE = /\.[cm]?[jt]sx?$/;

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

  review(findings: RunFindings, { cluster, files }: EndedRun): RunFindings {
    const seen = cluster.assertions.sites.map(toProperty);
    const own = seen.filter(({ isForeign }) => !isForeign);
    const declared = listDeclarations(files, own);
    // Calls with one message are one property, which has the line of the first that ran.
    const isCopy = ({ kind, name, place }: Property): boolean =>
      own.some((one) => one.kind === kind && one.place !== place && one.name === name.replace(/\d+/g, "#"));
    const written = declared.flatMap(({ properties }) => properties).filter((property) => !isCopy(property));
    // The text of the source says more than a message whose numbers are masked.
    const unique = countAsOneRun(sumProperties([written, seen]));
    const listed = [...this.#listed].map(([name, has]): Property => {
      return { kind: "sometimes", name, reached: Number(has), broken: 0 };
    });
    const states = declared.flatMap((file) => file.states);
    // The rule has no verdict yet if no assertion broke.
    const hasVerdict = findings.verdicts.some(({ checker }) => checker === ASSERTIONS_HOLD);
    const verdicts = [...findings.verdicts, ...(hasVerdict ? [] : [SILENT_VERDICT])].flatMap((verdict) =>
      verdict.checker === ASSERTIONS_HOLD ? completeVerdict(verdict, seen) : this.#admitSilence(verdict, states),
    );
    // A failed `node:assert` that does not count, such as that of a client, is no property.
    const check = verdicts.find(({ checker }) => checker === ASSERTIONS_HOLD)?.violation?.facts?.["check"];
    const counted = unique.filter(({ kind, name }) => kind !== "assert" || name === check);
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

function toProperty({ kind, name, stack, trueAt, isBroken }: AssertionSite): Property {
  const line = findCallerLine(stack);
  const isReached = trueAt !== undefined || (kind !== "sometimes" && kind !== "rarely");
  const origin =
    line === undefined || isDependencyLine(line)
      ? { isForeign: true as const }
      : { place: `${line.file}:${line.line}` };
  return { kind, name, ...origin, reached: Number(isReached), broken: Number(isBroken) };
}

/** The loader has not seen the files of programs on ports, nor the sources of a bundle. The lines of their assertions lead to them. */
function listDeclarations(loaded: EndedRun["files"], own: readonly Property[]): Declarations[] {
  const versions = new Map(
    Object.entries(loaded).filter(([file]) => CODE_FILE.test(file) && !isDependencyLine({ file, line: 0 })),
  );
  for (const { place = "" } of own)
    versions.getOrInsertComputed(place.replace(/:\d+$/, ""), (file) =>
      String(statSync(file, { throwIfNoEntry: false })?.mtimeMs),
    );
  return [...versions].map(([file, version]) => readDeclarations(file, version));
}

/** Only broken assertions have records. So the rule learns here how many have held, and on which line one broke. */
function completeVerdict(verdict: Verdict, seen: readonly Property[]): Verdict[] {
  const { violation, reason: _, ...rest } = verdict;
  const judged = seen.filter(({ kind, isForeign }) => !isForeign && (kind === "always" || kind === "agree")).length;
  if (violation === undefined) return judged === 0 ? [] : [{ ...rest, verdict: "holds", judged }];
  const { check, assertion } = violation.facts ?? {};
  const { place } = seen.find(({ kind, name }) => kind === assertion && name === check) ?? {};
  if (place === undefined) return [{ ...verdict, judged: Math.max(1, judged) }];
  const steps = violation.steps?.map((step) =>
    step.isBad ? { ...step, text: `${step.text.slice(0, -1)}, at ${place}.` } : step,
  );
  const located = {
    ...violation,
    message: `${violation.message}, at ${place}`,
    facts: { ...violation.facts, place },
    ...(steps && { steps }),
  };
  return [{ ...verdict, judged: Math.max(1, judged), violation: located }];
}
