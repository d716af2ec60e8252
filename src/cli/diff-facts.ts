import { canonicalJson } from "../data/plain.ts";
import { ABSENT, type DiffFact } from "../report/diff/diff-model.ts";
import type { Plain } from "../data/plain.ts";
import type { RunResult } from "../results/result.ts";
import { hashWholeScenario } from "../lab/secrets/mask-result.ts";
import { fileKind } from "../lab/scenario/load-kinds.ts";
import { formatMeasurement } from "../results/metrics.ts";

/** Limit on the differences of two scenarios that are listed. */
const PLACES_MAX = 12;

/**
 * Differences between two results, apart from their records; `""` for a missing value. Inputs of the runs come first.
 */
export function diffFacts(a: RunResult, b: RunResult): DiffFact[] {
  return [...givenFacts(a, b).map((fact) => ({ ...fact, isGiven: true })), ...outcomeFacts(a, b)];
}

function givenFacts(a: RunResult, b: RunResult): DiffFact[] {
  const [first = "", second = ""] = [a, b].map((result) => hashWholeScenario(result).slice(0, 12));
  const places =
    a.scenarioName === b.scenarioName && first !== second ? scenarioFacts(a.scenario, b.scenario) : undefined;
  return [
    ...differing("scenario", a.scenarioName, b.scenarioName),
    ...(places?.length === 0 ? differing("hash of the scenario with its secrets", first, second) : (places ?? [])),
    ...differing("seed", a.seed, b.seed),
    ...differing("version", a.tool.version, b.tool.version),
  ];
}

/** The files that both runs have loaded, and whose content differs. */
export function listChangedCode(a: RunResult, b: RunResult): DiffFact[] {
  const listHashes = ({ files, source }: RunResult): Record<string, string> => ({
    ...files,
    ...(source && fileKind(source.path) === "code" && { [source.path]: source.sha256 }),
  });
  const others = listHashes(b);
  const changed = Object.entries(listHashes(a)).flatMap(([path, hash]) =>
    differing(`the hash of ${path}`, hash.slice(0, 12), (others[path] ?? hash).slice(0, 12)),
  );
  return changed.slice(0, PLACES_MAX).map((fact) => ({ ...fact, isGiven: true }));
}

function differing(name: string, first: string, second: string): DiffFact[] {
  return first === second ? [] : [{ name, first, second }];
}

function outcomeFacts(a: RunResult, b: RunResult): DiffFact[] {
  const facts: DiffFact[] = [];
  const compare = (name: string, first: string, second: string): void => {
    facts.push(...differing(name, first, second));
  };
  compare("outcome", a.outcome, b.outcome);
  const verdicts = new Map(b.verdicts.map((verdict) => [verdict.checker, verdict]));
  for (const { checker, verdict } of a.verdicts) compare(checker, verdict, verdicts.get(checker)?.verdict ?? ABSENT);
  for (const { checker, verdict } of b.verdicts)
    if (!a.verdicts.some((one) => one.checker === checker)) compare(checker, ABSENT, verdict);
  for (const [i, { text, held }] of a.expects.entries())
    compare(`expect ${text}`, held ? "passed" : "failed", (b.expects[i]?.held ?? held) ? "passed" : "failed");
  for (const [name, first] of Object.entries(a.metrics ?? {})) {
    const second = b.metrics?.[name];
    if (first !== undefined && second !== undefined) compare(name, formatMeasurement(first), formatMeasurement(second));
  }
  for (const key of ["records", "sent", "dropped", "operations", "ok", "fail", "info"] as const)
    compare(key, String(a.counts[key]), String(b.counts[key]));
  compare("digest", a.digest, b.digest);
  return facts;
}

/** Where two scenarios of one name are not the same, by path: `scenario.faults.0.at`. */
function scenarioFacts(a: Plain, b: Plain): DiffFact[] {
  const facts: DiffFact[] = [];
  const walk = (path: string, first: Plain | undefined, second: Plain | undefined): void => {
    if (canonicalJson(first ?? null) === canonicalJson(second ?? null)) return;
    if (isContainer(first) && isContainer(second)) {
      for (const key of new Set([...Object.keys(first), ...Object.keys(second)]))
        walk(`${path}.${key}`, first[key], second[key]);
    } else facts.push({ name: path, first: textOf(first), second: textOf(second) });
  };
  walk("scenario", a, b);
  if (facts.length <= PLACES_MAX) return facts;
  const left = facts.length - PLACES_MAX;
  return [...facts.slice(0, PLACES_MAX), { name: "scenario", first: "…", second: `${String(left)} more places` }];
}

function isContainer(value: Plain | undefined): value is Record<string, Plain> {
  return typeof value === "object" && value !== null;
}

function textOf(value: Plain | undefined): string {
  if (value === undefined) return ABSENT;
  return typeof value === "string" ? value : canonicalJson(value);
}
