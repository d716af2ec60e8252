import { canonicalJson } from "../../data/plain.ts";
import { ScenarioError, type Problem } from "../../lab/scenario/problems.ts";
import { findGaps, hasOtherCode, RunIndex, selectShard, type RunRange, type SweepPlan } from "./plan.ts";
import { createSweepResult, type SweepResult } from "./result.ts";

/** A part of a sweep and the file it was read from. */
export interface MergePart {
  readonly file: string;
  readonly result: SweepResult;
}

/**
 * Merges shard results, in any order, into the exact bytes of an unsharded sweep.
 *
 * @throws {ScenarioError} naming every reason against it: `MERGE_VERSION`, `MERGE_SCENARIO`, `MERGE_CODE`, `MERGE_SEEDS`,
 * `MERGE_PLANS`, `MERGE_OVERLAP`, `MERGE_MISSING`.
 */
export function mergeSweeps(parts: readonly MergePart[]): SweepResult {
  const [first, ...others] = parts;
  if (first === undefined) throw new ScenarioError([problem("MERGE_MISSING", "merge", "Found no results to merge.")]);
  refuse(others.flatMap((other) => differencesOf(first, other)));
  refuse(
    parts.flatMap((part, i) =>
      parts
        .slice(0, i)
        .flatMap((other) => findOtherCode(other, part))
        .slice(0, 1),
    ),
  );
  refuse(parts.flatMap((part, i) => overlapsOf(part, parts.slice(0, i))));
  const results = parts.map(({ result }) => result);
  const spans = results.flatMap((result) => result.spans);
  const { plan, tool } = first.result;
  refuse(missingFrom(plan, parts, spans));
  return { ...createSweepResult(plan, results, { spans }), tool };
}

function refuse(problems: readonly Problem[]): void {
  if (problems.length > 0) throw new ScenarioError(problems);
}

function differencesOf(a: MergePart, b: MergePart): Problem[] {
  const one = a.result;
  const other = b.result;
  const found: Problem[] = [];
  const compare = (code: string, what: string, x: string, y: string): void => {
    if (x === y) return;
    found.push({ ...problem(code, b.file, `${what} differs from that in ${a.file}.`), expected: x, got: y });
  };
  compare("MERGE_VERSION", "The version of the tool", one.tool.version, other.tool.version);
  compare("MERGE_SEEDS", "The range of seeds", one.plan.seeds, other.plan.seeds);
  compare("MERGE_PLANS", "The value of --plans", one.plan.plans, other.plan.plans);
  const names = ({ plan }: SweepResult): string => plan.scenarios.map(({ name }) => name).join(", ");
  compare("MERGE_SCENARIO", "The list of scenarios", names(one), names(other));
  if (names(one) === names(other))
    one.plan.scenarios.forEach(({ name, hash, survey, software = "none" }, i) => {
      compare("MERGE_SCENARIO", `Scenario "${name}"`, hash, other.plan.scenarios[i]?.hash ?? "");
      compare(
        "MERGE_VERSION",
        `The software that "${name}" ran`,
        software,
        other.plan.scenarios[i]?.software ?? "none",
      );
      if (canonicalJson(survey ?? null) !== canonicalJson(other.plan.scenarios[i]?.survey ?? null))
        found.push(problem("MERGE_SCENARIO", b.file, `The programs of "${name}" make other calls than in ${a.file}.`));
    });
  return found;
}

/** Each part may have loaded other files, so every pair is compared. */
function findOtherCode(a: MergePart, b: MergePart): Problem[] {
  return a.result.plan.scenarios.flatMap((swept, i) => {
    const files = b.result.tallies[i]?.files ?? {};
    const [file] =
      Object.entries(a.result.tallies[i]?.files ?? {}).find(([path, hash]) => (files[path] ?? hash) !== hash) ?? [];
    if (file === undefined && !hasOtherCode(swept, b.result.plan.scenarios[i])) return [];
    const message = `"${swept.name}" ran other code than in ${a.file}: ${file ?? "a module that it imports"} differs.`;
    return { ...problem("MERGE_CODE", b.file, message), expected: "shards that all ran the same commit" };
  });
}

function overlapsOf(part: MergePart, before: readonly MergePart[]): Problem[] {
  return before.flatMap((other) => {
    const overlap = firstOverlap(other.result.spans, part.result.spans);
    if (overlap === undefined) return [];
    const both = `${runsText(part.result.plan, overlap)} are also in ${other.file}.`;
    return [problem("MERGE_OVERLAP", part.file, both)];
  });
}

/** First overlap of two lists of ranges. */
function firstOverlap(a: readonly RunRange[], b: readonly RunRange[]): RunRange | undefined {
  for (const one of a)
    for (const other of b) {
      const from = Math.max(one.from, other.from);
      const to = Math.min(one.to, other.to);
      if (from < to) return { from, to };
    }
  return undefined;
}

function missingFrom(plan: SweepPlan, parts: readonly MergePart[], spans: readonly RunRange[]): Problem[] {
  const { total } = new RunIndex(plan);
  const of = Number(parts.map(({ result }) => result.shard?.split("/")[1]).find((count) => count !== undefined) ?? 0);
  return findGaps({ from: 0, to: total }, spans).map((gap) => {
    // A shard that is missing as a whole has a name; one that was cut short has a file.
    const shards = Array.from({ length: of }, (_, i) => `${i + 1}/${of}`);
    const concerned = shards.filter((shard) => firstOverlap([selectShard(total, shard)], [gap]) !== undefined);
    const absent = concerned.filter((shard) => parts.every(({ result }) => result.shard !== shard));
    const cut = parts.filter(({ result }) => concerned.some((shard) => shard === result.shard));
    const notes = [
      ...(absent.length === 0 ? [] : [`shard ${absent.join(", ")} is missing`]),
      ...cut.map(({ file, result }) => `shard ${String(result.shard)} (${file}) was interrupted`),
    ];
    const why = notes.length === 0 ? "" : `: ${notes.join("; ")}`;
    return problem("MERGE_MISSING", "merge", `${runsText(plan, gap)} are missing${why}.`);
  });
}

/** Seeds of a range, by scenario if there are several. */
export function runsText(plan: SweepPlan, { from, to }: RunRange): string {
  const places = new RunIndex(plan);
  if (plan.plans === "search") return `Seeds ${places.seedOf(from)}..${places.seedOf(to - 1)}`;
  const texts: string[] = [];
  for (let at = from; at < to;) {
    const scenario = places.resolveScenario(at);
    const end = Math.min(to, ((scenario + 1) * places.total) / plan.scenarios.length);
    const a = places.seedOf(at);
    const b = places.seedOf(end - 1);
    const name = plan.scenarios.length === 1 ? "" : ` of ${plan.scenarios[scenario]?.name ?? "?"}`;
    texts.push(`${a === b ? a : `${a}..${b}`}${name}`);
    at = end;
  }
  return `Seeds ${texts.join(", ")}`;
}

function problem(code: string, file: string, message: string): Problem {
  return { code, path: [], file, message };
}
