// The paths by which `matrix` and `plan.vary` name a value of a scenario: `nodes[0].count`, `nodes.worker.env.TTL`, `faults.cut.for`.
import { existsSync, readFileSync } from "node:fs";
import { nearest } from "../../text/nearest.ts";
import { isFile, listImports } from "./imported-files.ts";
import { pathText, valueAt, type Path, type Problem } from "./problems.ts";
import { runFile } from "./run-files.ts";
import { isMap, withEnvMap } from "./variants.ts";

/** The identity of a scenario, and the lists of values themselves. */
const FIXED = /^(name|\$schema|extends|compose|use|found|drawn|matrix|plan\.vary)\b/;
const PATH_TEXT = "the path of a value, such as nodes[0].count, nodes.worker.env.TTL or faults.cut.for";

export type PathProblem = Pick<Problem, "message" | "expected" | "nearest">;

/** Follows a written path. Its maps need not exist, since a setting may still have its default. An entry of a list must. */
export function resolvePath(scenario: unknown, written: string): Path | PathProblem {
  const parts = splitPath(written);
  const refuse = (reason: string, more: Partial<PathProblem> = {}): PathProblem => ({
    message: `The scenario has no value "${written}": ${reason}.`,
    expected: PATH_TEXT,
    ...more,
  });
  if (parts.length === 0 || pathText(parts) !== written) return refuse("that is not a path");
  if (FIXED.test(written) || parts.includes("__proto__")) return refuse("this key cannot vary");
  const path: (string | number)[] = [];
  for (const [i, part] of parts.entries()) {
    const parent = valueAt(scenario, path);
    const place = `"${pathText(parts.slice(0, i))}"`;
    const suggest = (at: number, names: readonly string[]): Partial<PathProblem> => {
      const near = nearest(String(parts[at]), names);
      return near === undefined ? {} : { nearest: pathText(parts.with(at, near)) };
    };
    if (Array.isArray(parent) && path.at(-1) !== "env") {
      const names = parent.map(nameEntry);
      const index = typeof part === "number" ? part : names.indexOf(part);
      const known = names.map((name, at) => (names.indexOf(name) === at && name !== "" ? name : `[${at}]`));
      if (index < 0 || index >= parent.length)
        return refuse(`${place} has no such entry`, { expected: `one of ${known.join(", ")}`, ...suggest(i, names) });
      if (typeof part === "string" && names.lastIndexOf(part) !== index)
        return refuse(`several entries of ${place} are called "${part}"`, { expected: `an index, such as [${index}]` });
      path.push(index);
    } else if (typeof part === "number") {
      const around = valueAt(scenario, path.slice(0, -1));
      return refuse(`${place} is not a list in it`, i > 0 && isMap(around) ? suggest(i - 1, Object.keys(around)) : {});
    } else if (parent !== undefined && typeof parent !== "object") return refuse(`${place} has no keys`);
    else path.push(part);
  }
  return checkVariable(scenario, path, written) ?? path;
}

export function splitPath(written: string): Path {
  return [...written.matchAll(/\[(\d+)\]|([^.[\]]+)/g)].map(([, index, key]) =>
    index === undefined ? (key as string) : Number(index),
  );
}

/** The name of a node, a fault or a workload in a path; `""` if it has none. */
export function nameEntry(entry: unknown): string {
  const names = ["name", "id", "prefix", "program", "kind"].map((key) => valueAt(entry, [key]));
  return names.find((name) => typeof name === "string") ?? "";
}

/** No schema knows the variables of a program. One that occurs nowhere, while a similar one does, is a typo. */
function checkVariable(scenario: unknown, path: Path, written: string): PathProblem | undefined {
  const [list, index = 0, key, name] = path;
  const node = valueAt(scenario, ["nodes", index]);
  if (list !== "nodes" || key !== "env" || typeof name !== "string" || !isMap(node)) return undefined;
  const declared = Object.keys(withEnvMap(node)["env"] ?? {});
  if (declared.includes(name)) return undefined;
  const main = typeof node["run"] === "string" ? runFile(node["run"]) : undefined;
  const files = main !== undefined && existsSync(main) ? listImports([main]).filter(isFile) : [];
  const texts = files.map((file) => readFileSync(file, "utf8"));
  if (texts.some((text) => text.split(/\W+/).includes(name))) return undefined;
  const near = nearest(name, [...declared, ...texts.flatMap((text) => text.match(/\b[A-Z][A-Z\d_]{2,}\b/g) ?? [])]);
  if (near === undefined) return undefined;
  return {
    message: `Neither the node's env nor its code has the variable ${name}. If a library reads it, give it a value under env.`,
    nearest: written.slice(0, -name.length) + near,
  };
}
