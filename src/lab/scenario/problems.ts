export type Path = readonly (string | number)[];

/** One thing wrong with a scenario, as data; the text is built last. */
export interface Problem {
  /** Stable, `SCENARIO_…`. */
  readonly code: string;
  /** Where in the scenario; `[]` is the whole. */
  readonly path: Path;
  readonly message: string;
  readonly expected?: string | undefined;
  readonly got?: string | undefined;
  readonly nearest?: string | undefined;
  readonly file?: string;
  /** From 1; absent for scenarios written in code. */
  readonly line?: number;
  readonly col?: number;
}

type OneProblem = Omit<Problem, "path"> & Partial<Pick<Problem, "path">>;

/** Thrown for invalid input, before anything runs. It lists every problem, each with its file, its place and what was expected. */
export class ScenarioError extends Error {
  override name = "ScenarioError";
  readonly code: string;
  readonly problems: readonly Problem[];
  /** @param problems  All of them; a single one needs no path if it concerns the whole file or option. */
  constructor(problems: readonly Problem[] | OneProblem, options?: ErrorOptions) {
    const all = "code" in problems ? [{ path: [], ...problems }] : problems;
    super(all.map(formatProblem).join("\n"), options);
    this.code = all[0]?.code ?? "SCENARIO";
    this.problems = all;
  }
}

/** `file:line:col CODE: what is wrong`, and in a second line what was expected, what was got, and the nearest name. */
export function formatProblem(problem: Problem): string {
  const place =
    problem.line === undefined
      ? `${problem.file ?? "scenario"} ${pathText(problem.path)}`.trimEnd()
      : `${problem.file ?? "scenario"}:${String(problem.line)}:${String(problem.col ?? 1)}`;
  const details = [
    problem.expected === undefined ? "" : `Expected ${problem.expected}`,
    problem.got === undefined ? "" : `${problem.expected === undefined ? "Got" : "got"} ${problem.got}`,
  ].filter((part) => part !== "");
  let second = details.length === 0 ? "" : `${details.join("; ")}.`;
  if (problem.nearest !== undefined) second = `${second} Did you mean ${JSON.stringify(problem.nearest)}?`.trimStart();
  return `${place} ${problem.code}: ${problem.message}${second === "" ? "" : `\n  ${second}`}`;
}

/** `faults[0].groups[1]`. */
export function pathText(path: Path): string {
  let text = "";
  for (const part of path) text += typeof part === "number" ? `[${String(part)}]` : text === "" ? part : `.${part}`;
  return text;
}

/** The value at a path of plain data; `undefined` when there is none. */
export function valueAt(root: unknown, path: Path): unknown {
  let value = root;
  for (const part of path) {
    if (typeof value !== "object" || value === null) return undefined;
    value = (value as Readonly<Record<string | number, unknown>>)[part];
  }
  return value;
}

/** The problem of a value that holds itself, as with a YAML alias to what is around it. */
export function findCycle(value: unknown): Problem[] {
  const path = cycleIn(value);
  if (path === undefined) return [];
  const message = `"${pathText(path)}" contains itself.`;
  return [{ code: "SCENARIO_CYCLE", path, message, expected: "plain data without cycles" }];
}

/** Where a value first holds something that it is inside of. */
function cycleIn(value: unknown, path: Path = [], around: readonly unknown[] = []): Path | undefined {
  if (typeof value !== "object" || value === null) return undefined;
  if (around.includes(value)) return path;
  const inside = [...around, value];
  for (const [key, part] of Object.entries(value)) {
    const found = cycleIn(part, [...path, Array.isArray(value) ? Number(key) : key], inside);
    if (found !== undefined) return found;
  }
  return undefined;
}
