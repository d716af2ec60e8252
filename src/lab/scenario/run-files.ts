import { existsSync } from "node:fs";
import { isAbsolute, join, relative, resolve } from "node:path";
import { findEntryFile as runFile } from "../../sim/node/loader/entry-file.ts";
import { type Path, type Problem, valueAt } from "./problems.ts";

/** Settings of a program whose texts, or lists of texts, may name files or folders. */
export interface PathSetting {
  readonly keys: readonly string[];
  readonly isPath: (text: string) => boolean;
}

let findPathSetting: (program: unknown) => PathSetting | undefined = () => undefined;

/** Called by the catalog, which knows the programs. */
export function setPathSettings(find: typeof findPathSetting): void {
  findPathSetting = find;
}

/** Data whose paths start at the working directory already. */
const done = new WeakSet<object>();

/** Marks data whose paths start at the working directory, so that {@link withRunFrom} leaves them. */
export function asPlaced<Data extends object>(data: Data): Data {
  done.add(data);
  return data;
}

/**
 * `use` of a scenario, and `run`, `cwd` and `envFile` of its entries, are paths. In a scenario file they start at that file's folder; in data (`LoadedScenario.input`, results,
 * plans of a sweep) they start at the working directory, as `source.path` does, so that data can be moved from file to file.
 */
export function withRunFrom<Raw>(folder: string, raw: Raw): Raw {
  if (typeof raw === "object" && raw !== null && done.has(raw)) return raw;
  return withAllPaths(raw, (path) => (isAbsolute(path) ? path : asWritten(join(folder, path))));
}

/** The opposite: data that is to be written into a file of this folder. */
export function withRunFor<Raw>(folder: string, raw: Raw): Raw {
  return withAllPaths(raw, (path) => (isAbsolute(path) ? path : asWritten(relative(resolve(folder), resolve(path)))));
}

export { runFile };

function withAllPaths<Raw>(raw: Raw, change: (path: string) => string): Raw {
  const changed = withPaths(raw, change);
  const { faults } = (raw ?? {}) as { readonly faults?: unknown };
  if (!Array.isArray(faults) || !faults.some(hasRun)) return changed;
  return {
    ...changed,
    faults: faults.map((fault: unknown) => (hasRun(fault) ? { ...fault, run: change(fault.run) } : fault)),
  };
}

/** True for an upgrade to another file. In a user's own fault kind, `run` may mean anything. */
export function hasRun(fault: unknown): fault is { readonly run: string } {
  const { kind, run } = (fault ?? {}) as { readonly kind?: unknown; readonly run?: unknown };
  return (kind === "restart" || kind === "rolling-restart") && typeof run === "string" && run !== "";
}

/** The problem with a path of a scenario's data that means no file. */
export function missingFile(run: string, path: Path): Problem[] {
  if (runFile(run) !== undefined) return [];
  const expected = "a Node.js file, relative to the scenario file";
  return [{ code: "SCENARIO_RUN_FILE", path, message: `File ${run} not found.`, expected }];
}

/** The problems with paths in a program's settings that mean no file or folder. */
export function missingPaths(config: unknown, { keys, isPath }: PathSetting, base: Path): Problem[] {
  const expected = "a file or a folder, relative to the scenario file";
  return keys.flatMap((key) =>
    [valueAt(config, [key])]
      .flat()
      .filter((text): text is string => typeof text === "string" && isPath(text) && !existsSync(text))
      .map((text) => ({
        code: "SCENARIO_RUN_FILE",
        path: [...base, key],
        message: `File ${text} not found.`,
        expected,
      })),
  );
}

/** Adds `./` to a file name, which otherwise looks like a program's name. */
function asWritten(path: string): string {
  const written = path.replaceAll("\\", "/");
  return written.startsWith("../") || isAbsolute(path) ? written : `./${written}`;
}

function withPaths<Raw>(raw: Raw, change: (path: string) => string): Raw {
  const changed = (value: unknown, isPath = (text: string): boolean => text !== ""): unknown => {
    if (Array.isArray(value)) return value.map((one) => changed(one, isPath));
    return typeof value === "string" && isPath(value) ? change(value) : value;
  };
  const inEntry = (entry: unknown): unknown => {
    if (valueAt(entry, ["run"]) !== undefined) return withValues(entry, ["run", "cwd", "envFile"], changed);
    const setting = findPathSetting(valueAt(entry, ["program"]));
    if (setting === undefined) return entry;
    return withValues(entry, ["config"], (config) =>
      withValues(config, setting.keys, (value) => changed(value, setting.isPath)),
    );
  };
  const inList = (list: unknown): unknown => (Array.isArray(list) ? list.map(inEntry) : list);
  return withValues(withValues(raw, ["use"], changed), ["nodes", "workload", "finally"], inList);
}

/** A copy with other values for those of these keys that it has. */
function withValues<Data>(data: Data, keys: readonly string[], change: (value: unknown) => unknown): Data {
  const present = keys.filter((key) => valueAt(data, [key]) !== undefined);
  if (present.length === 0) return data;
  return { ...data, ...Object.fromEntries(present.map((key) => [key, change(valueAt(data, [key]))])) };
}
