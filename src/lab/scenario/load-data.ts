// Reads a scenario from YAML or JSON, with the files that it extends, and remembers which file and line each part came from.
import { readFileSync, realpathSync } from "node:fs";
import { dirname, isAbsolute, join, resolve } from "node:path";
import { decodeText } from "./decode-text.ts";
import { fileKind } from "./load-kinds.ts";
import { readYaml } from "./load-yaml.ts";
import { findCycle, ScenarioError, valueAt, type Problem } from "./problems.ts";
import { withRunFor, withRunFrom, withWrittenPath, type Programs } from "./run-files.ts";
import { unknownName } from "./unknown-name.ts";
import { findChange, findSort, isMap, mergeVariant, type Variant } from "./variants.ts";
import { mergeCase } from "./case-variants.ts";

export interface ScenarioData {
  /** It has no `extends`, and all its paths start at the folder of the file. */
  readonly value: unknown;
  /** Gives a problem of that value the file, line and column that wrote it. */
  readonly place: (problem: Problem) => Problem;
}

/** Returns the programs that a scenario can name, which know the paths among their settings. */
export type FindPrograms = (scenario: unknown) => Promise<Programs>;

interface DataFile {
  readonly path: string;
  readonly text: string;
  /** The files that have led to this one. */
  readonly variants?: readonly string[];
}

/** @throws {ScenarioError} for a syntax error in any of the files, and for a wrong `extends`. */
export async function readScenarioData(file: DataFile, findPrograms: FindPrograms): Promise<ScenarioData> {
  const own = parse(file);
  const changes = own.value;
  if (!isMap(changes) || !("extends" in changes)) return own;
  const baseFile = readBase(file, own);
  const base = await readScenarioData(baseFile, findPrograms);
  if (!isMap(base.value)) throw refuse(own, `${baseFile.path} is no scenario.`, "a file with keys such as nodes");

  let inherited = base.value;
  if (resolve(dirname(baseFile.path)) !== resolve(dirname(file.path))) {
    const placed = withRunFrom(dirname(baseFile.path), inherited);
    const programs = await findPrograms(placed);
    inherited = withRunFor(dirname(file.path), withRunFrom(".", placed, programs), programs);
  }
  const variant = (isMap(changes["found"]) ? mergeCase : mergeVariant)(inherited, changes);
  const place = (problem: Problem): Problem => {
    const path = findChange(variant, changes, problem.path);
    return path === undefined ? base.place(problem) : own.place({ ...problem, path });
  };
  const unknown = checkChangedNodes(variant, inherited["nodes"]);
  if (unknown.length > 0) throw new ScenarioError(unknown.map(place));
  return { value: variant.value, place };
}

function parse({ path, text }: DataFile): ScenarioData {
  const yaml = readYaml(text);
  const place = (problem: Problem): Problem => ({
    ...withWrittenPath(problem, yaml.value, dirname(path)),
    file: path,
    ...(problem.line === undefined &&
      yaml.locate(problem.path, problem.code === "SCENARIO_UNKNOWN_KEY" ? "key" : "value")),
  });
  const problems = [...yaml.problems, ...findCycle(yaml.value)];
  if (problems.length > 0) throw new ScenarioError(problems.map(place));
  return { value: yaml.value, place };
}

function readBase({ path: own, variants = [] }: DataFile, data: ScenarioData): DataFile {
  const written = valueAt(data.value, ["extends"]);
  const expected = "one YAML or JSON file, relative to this one, such as ./shop.yaml";
  if (typeof written !== "string" || fileKind(written) !== "data")
    throw refuse(data, 'Invalid value for "extends".', expected);
  const path = (isAbsolute(written) ? written : join(dirname(own), written.replaceAll("\\", "/"))).replaceAll(
    "\\",
    "/",
  );
  let bytes: Uint8Array;
  try {
    bytes = readFileSync(path);
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === "ENOENT";
    throw refuse(data, `File ${path} ${isMissing ? "not found" : "cannot be read"}.`, expected);
  }
  const chain = [...variants, own];
  if (chain.some((variant) => realpathSync(variant) === realpathSync(path)))
    throw refuse(
      data,
      `The scenario extends itself: ${[...chain, path].join(" → ")}.`,
      "a chain that ends in a file without extends",
    );
  return { path, text: decodeText(bytes, path), variants: chain };
}

/** An entry that runs nothing was meant to change another one. With `compose`, that may be a service, which is known only later. */
function checkChangedNodes({ value }: Variant, inherited: unknown): Problem[] {
  const { nodes, compose } = value;
  if (!Array.isArray(nodes) || !Array.isArray(inherited) || compose !== undefined) return [];
  const names = inherited.map((node) => valueAt(node, ["name"])).filter((name) => typeof name === "string");
  return nodes.flatMap((node: unknown, i) => {
    const name = valueAt(node, ["name"]);
    if (typeof name !== "string" || names.includes(name) || findSort(node) !== undefined) return [];
    const message = `The extended scenario has no node "${name}". A new node needs program, run, command or image.`;
    return unknownName("SCENARIO_UNKNOWN_NODE", ["nodes", i, "name"], message, name, names, []);
  });
}

function refuse({ value, place }: ScenarioData, message: string, expected: string): ScenarioError {
  const got = JSON.stringify(valueAt(value, ["extends"]));
  return new ScenarioError([place({ code: "SCENARIO_EXTENDS", path: ["extends"], message, expected, got })]);
}
