import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import type { GivenModules } from "../lab/scenario/load-module.ts";

const PACKAGE = new URL("../../package.json", import.meta.url);
const OWN = import.meta.url;

/**
 * Every entry point of this package but the first, as `faultline/programs`, for code files anywhere on the machine. Each is loaded when it is asked for,
 * and is the module that this process itself uses.
 */
export function packageModules(): GivenModules {
  const { exports } = JSON.parse(readFileSync(PACKAGE, "utf8")) as { exports: Record<string, string | Entry> };
  const modules = {};
  for (const [name, entry] of Object.entries(exports))
    if (name !== "." && typeof entry === "object")
      Object.defineProperty(modules, `faultline${name.slice(1)}`, {
        enumerable: true,
        get: () => import(placeOf(entry.default)) as unknown,
      });
  return modules;
}

/** The entry point `faultline`. It can load scenario files itself, so an import by its path would be a cycle. */
export function importPackage(): Promise<object> {
  return import(placeOf("./dist/index.js")) as Promise<object>;
}

interface Entry {
  readonly default: string;
}

/** The compiled file, or its source where this is no compiled one. */
function placeOf(path: string): string {
  const inside = path.replace(/^\.\/dist\//, "../");
  return new URL(OWN.endsWith(".ts") ? inside.replace(/\.js$/, ".ts") : inside, OWN).href;
}

/** Path of the script of every process that a command starts for its work. */
export const TASK_PROCESS = fileURLToPath(placeOf("./dist/cli/task-process.js"));

/** Path of the command itself. */
export const MAIN = fileURLToPath(placeOf("./dist/cli/main.js"));
