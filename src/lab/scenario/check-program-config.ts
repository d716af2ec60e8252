import type { z } from "zod";
import { DURATION_TEXT, nearestDuration } from "../../sim/faults/units.ts";
import { explainIssues, oneOf, show } from "./explain.ts";
import type { PlainConfig } from "./model.ts";
import { nearest } from "../../text/nearest.ts";
import { pathText, valueAt, type Path, type Problem } from "./problems.ts";
import { inMilliseconds, programConfig, writtenPath } from "./program-config.ts";
import { fieldsAt, strangersOf, visit } from "./schema-walk.ts";
import { unknownName } from "./unknown-name.ts";

/** Settings of a program or of a workload, as a scenario has them. */
export interface WrittenConfig {
  readonly config: Readonly<Record<string, PlainConfig>>;
  readonly schema: z.ZodType;
  /** True if they reach the program as written. */
  readonly isRaw?: boolean;
  /** Where they stand in the scenario. */
  readonly base: Path;
  /** The nodes that a text may name: `peer` for those of the same cluster, `other` for the rest, `node` for any, `host` also for groups. */
  readonly names: Readonly<Record<NameKind, readonly string[]>>;
}

export type NameKind = "node" | "peer" | "other" | "host";

/** Checks settings as the program will get them, and says what is wrong with them as they are written. */
export function checkProgramConfig({ config, schema, isRaw, base, names }: WrittenConfig): Problem[] {
  const input = isRaw === true ? config : programConfig(config);
  const placeOf = (path: Path): Path => [...base, ...writtenPath(config, path)];
  const nameOf = (path: Path): string => `"${pathText(placeOf(path))}"`;
  const problems: Problem[] = [];
  const add = (path: Path, problem: Omit<Problem, "path">): void => {
    const place = placeOf(path);
    const isKnown = problems.some((one) => one.code === problem.code && pathText(one.path) === pathText(place));
    if (!isKnown) problems.push({ ...problem, path: place });
  };
  // Keys whose complaint is made, or needs none.
  const told = new Set<string>();
  visit(schema, input, (visited) => {
    const { path, value: text, isKey } = visited;
    const fields = (): string[] => fieldsAt(schema, path, input);
    for (const key of strangersOf(visited)) {
      const written = String(placeOf([...path, key]).at(-1));
      const given = valueAt(config, writtenPath(config, [...path, key]));
      for (const one of [key, written, `${written}Ms`]) told.add(pathText([...path, one]));
      // An empty list of moments has no unit that could be seen.
      if (Array.isArray(given) && given.length === 0 && fields().includes(`${key}Ms`)) continue;
      add([...path, key], strangerProblem({ written, given, owner: nameOf(path), fields: fields() }));
    }
    const kind = namesOf(visited.schema);
    // A host may have a scheme and a port.
    const value = kind === "host" && typeof text === "string" ? text.replace(/^\w+:\/\/|(:\d+)?\/?$/g, "") : text;
    if (kind === undefined || typeof value !== "string" || names[kind].includes(value)) return;
    const whose =
      kind === "peer" ? "is not a peer: it runs another program, or in another cluster" : "runs the same program";
    const what = names.node.includes(value) ? whose : "is not in the cluster";
    const about = isKey ? nameOf(path.slice(0, -1)) : nameOf(path);
    const message = `${about} refers to node "${value}", which ${what}.`;
    add(path, unknownName("SCENARIO_UNKNOWN_NODE", path, message, value, names[kind], []));
  });
  const parsed = schema.safeParse(input, { jitless: true });
  if (parsed.success) return problems;
  // Schemas of other libraries may have no issues to speak of.
  const issues = (parsed.error as Partial<z.ZodError>).issues ?? [];
  if (issues.length === 0)
    add([], { code: "SCENARIO_VALUE", message: `${nameOf([])} is invalid: ${parsed.error.message}` });
  const open = issues.filter(({ path }) => !told.has(pathText(path.map((part) => part as string | number))));
  for (const problem of explainIssues(open, { input, schema, nameOf }))
    if (!told.has(pathText(problem.path))) add(problem.path, withUnit(problem, config));
  return problems;
}

/** A key that the program does not know; or a duration that is none, where the program knows the key with its unit. */
function strangerProblem(stranger: {
  readonly written: string;
  readonly given: unknown;
  readonly owner: string;
  readonly fields: readonly string[];
}): Omit<Problem, "path"> {
  const { written, given, owner, fields } = stranger;
  if (fields.includes(written))
    return {
      code: "SCENARIO_TYPE",
      message: `"${written}" of ${owner} is a duration, which would reach the program as "${inMilliseconds(written)}".`,
      expected: "a value other than a duration",
      got: show(given),
    };
  if (fields.includes(`${written}Ms`)) {
    const isNumber = typeof given === "number";
    const near = isNumber ? `${String(given)}ms` : typeof given === "string" ? nearestDuration(given) : undefined;
    return {
      code: "SCENARIO_DURATION",
      message: `"${written}" of ${owner} ${isNumber ? "has no unit" : "is not a duration"}.`,
      expected: DURATION_TEXT,
      got: show(given),
      nearest: near,
    };
  }
  // With the unit at the value, as people write them.
  const known = fields.map((field) => (written.endsWith("Ms") ? field : field.replace(/Ms$/, "")));
  return {
    code: "SCENARIO_UNKNOWN_KEY",
    message: `${owner} has an unknown key "${written}".`,
    expected: oneOf(known),
    got: `"${written}"`,
    nearest: nearest(written, known),
  };
}

type PlainObject = Readonly<Record<string, PlainConfig>>;

/** The limits of a duration that is written with a unit get one too. */
function withUnit(problem: Problem, config: PlainObject): Problem {
  const { code, path, expected } = problem;
  const written = valueAt(config, writtenPath(config, path));
  if (code !== "SCENARIO_RANGE" || typeof written !== "string" || expected === undefined) return problem;
  return { ...problem, expected: `${expected}ms`, got: show(written) };
}

/** Which nodes a text names, if it names one: `.meta({ names: "node" })`. */
function namesOf(schema: z.ZodType): NameKind | undefined {
  const { names } = schema.meta() ?? {};
  return names === "node" || names === "peer" || names === "other" || names === "host" ? names : undefined;
}
