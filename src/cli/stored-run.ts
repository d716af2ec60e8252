import { upgradeResult } from "../results/upgrade-result.ts";
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { basename, dirname, extname } from "node:path";
import { generatePlan } from "../examine/draw-faults.ts";
import { toolVersion } from "../lab/run/tool-version.ts";
import { fileKind } from "../lab/scenario/load-kinds.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { nearest } from "../text/nearest.ts";
import { ScenarioError } from "../lab/scenario/problems.ts";
import { checkScenario } from "../lab/scenario/validate.ts";
import { decodeTrace, TraceFormatError } from "../trace/codec.ts";
import { ORIGINS_VERSION, type Origins } from "../trace/origins.ts";
import { RESULT_VERSION, type RunResult } from "../results/result.ts";
import type { Trace } from "../trace/trace.ts";
import { maskRun } from "../catalog/find-secrets.ts";
import { listEnvFiles } from "../lab/secrets/scenario-secrets.ts";
import { findWholeScenario } from "../lab/secrets/whole-scenario.ts";
import { pc, stderr } from "../output/console/output.ts";
import { loadFile } from "./scenario-files.ts";
import { runUsedFiles } from "../runner/files/load-file.ts";
import { findRunCatalog } from "../catalog/catalog.ts";
import { findScenarioCode } from "../search/findings/shrunk-file.ts";
import { NOT_REPEATABLE } from "../results/live-words.ts";
import { join, relative } from "../text/paths.ts";
import { hasSourceHash } from "../data/source-hash.ts";
import { resolveTimingSeed } from "./timing-seed.ts";

/** The seed of a run that names none. */
const SEED = "1";

/** A run that can be made again: from a stored result, or from a scenario and a seed. */
export interface StoredRun {
  readonly loaded: LoadedScenario;
  readonly seed: string;
  /** Stored result; absent for a scenario and a seed. */
  readonly result?: RunResult;
  readonly trace?: Trace;
}

/**
 * Reads a `result.json` (or the folder that holds it), or a scenario file.
 *
 * @param seed  Of a scenario; without it, the one it was found with, else that of `chooseSeed`, else the one that `run` takes.
 * @throws {ScenarioError} for a result of another version, or whose code has changed since.
 */
export async function loadStoredRun(
  path: string,
  seed: string | undefined,
  chooseSeed?: (loaded: LoadedScenario) => Promise<string> | undefined,
): Promise<StoredRun> {
  const file = storedFile(path, "a result.json, its folder, or a scenario");
  const result = extname(file).toLowerCase() === ".json" ? readResult(file) : undefined;
  if (result !== undefined) {
    refuseLiveResult(result, file);
    if (seed !== undefined)
      throw refusal(
        "SEED",
        file,
        "--seed cannot be used with a result, which has its own seed.",
        "a scenario, or a result without --seed",
      );
    return loadResult(file, await withPresentSource(result));
  }
  const [loaded, another] = await loadFile(file);
  if (loaded === undefined || another !== undefined)
    throw refusal(
      "SCENARIO_SEVERAL",
      file,
      "The file contains several scenarios.",
      "a file with one scenario, or a result.json",
    );
  const own = seed ?? loaded.input.found?.seed ?? (await chooseSeed?.(loaded)) ?? SEED;
  const resolved = await resolveTimingSeed(loaded, own);
  return { loaded: await generatePlan(resolved.loaded, resolved.seed), seed: resolved.seed };
}

/**
 * Reads a stored result with the records beside it, as data: nothing is asked of the version or the code that made it.
 * The result is masked, also if an earlier version stored it whole.
 *
 * @param path  A `result.json`, or the folder that holds it.
 * @throws {ScenarioError} `RESULT_FILE` when it is none.
 */
export function readStored(path: string): { readonly result: RunResult; readonly trace: Trace | undefined } {
  const file = storedFile(path, "a result.json, or its folder");
  const result = readResult(file);
  if (result === undefined) throw refusal("RESULT_FILE", file, "The file is not the result of a run.", "a result.json");
  const trace = readTrace(file);
  const stale = listEnvFiles(result.scenario).filter((one) => !hasSourceHash(one, result.files?.[relative(".", one)]));
  if (trace !== undefined && stale.length > 0)
    stderr.write(
      `${pc.yellow("!")} ${[...new Set(stale)].join(", ")} is missing here or has changed since the run, so its values may not be masked.\n`,
    );
  return maskRun({ result, trace });
}

/** @throws {ScenarioError} `RESULT_LIVE` for the result of a live run. */
export function refuseLiveResult({ live }: RunResult, file: string): void {
  if (live === undefined) return;
  const expected =
    "the result of a simulated run; run the scenario without --live, or read this one with faultline report";
  throw refusal("RESULT_LIVE", file, `This is the result of a live run, which ${NOT_REPEATABLE}.`, expected);
}

function storedFile(path: string, expected: string): string {
  const found = statSync(path, { throwIfNoEntry: false });
  if (found !== undefined) return found.isDirectory() ? join(path, "result.json") : path;
  const near = nearestPath(path);
  const problem = { code: "NOT_FOUND", path: [], file: path, message: "File or folder not found.", expected };
  throw new ScenarioError([
    { ...problem, got: JSON.stringify(path), ...(near === undefined ? {} : { nearest: near }) },
  ]);
}

/** Folders where what runs write is looked for beside the place that was named. */
const USUAL = ["reports", "scenarios"];

/** The path that is there and that a person most likely meant: beside the one they named, or where such things usually are. */
function nearestPath(path: string): string | undefined {
  const wanted = basename(path);
  const places = [dirname(path), ...USUAL].flatMap((folder) => namesIn(folder).map((name) => join(folder, name)));
  const near = nearest(
    wanted,
    places.map((place) => basename(place)),
  );
  return places.find((place) => basename(place) === near);
}

function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}

/** Records beside a result; `undefined` when there are none. */
function readTrace(file: string): Trace | undefined {
  const path = join(dirname(file), "trace.bin");
  if (statSync(path, { throwIfNoEntry: false }) === undefined) return undefined;
  try {
    return withOrigins(decodeTrace(readFileSync(path)), file);
  } catch (error) {
    if (error instanceof TraceFormatError) throw refusal("TRACE_FILE", path, error.message, "a trace.bin");
    throw error;
  }
}

/** A stored result; `undefined` for JSON that is something else, as a scenario. */
function readResult(file: string): RunResult | undefined {
  let value: unknown;
  try {
    value = JSON.parse(readFileSync(file, "utf8"));
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code;
    throw refusal(
      "RESULT_FILE",
      file,
      code === undefined ? "The file is not JSON." : `The file cannot be read (${code}).`,
      "a result.json",
    );
  }
  const { digest, scenario, schema, verdicts } = (value ?? {}) as Readonly<Record<string, unknown>>;
  if (typeof digest !== "string" || typeof scenario !== "object") return undefined;
  // The caller refuses another format by name.
  return schema === RESULT_VERSION && Array.isArray(verdicts)
    ? upgradeResult(value as RunResult)
    : (value as RunResult);
}

/** The file of a finding is not uploaded from CI. The file that it was shrunk from defines the same code. */
async function withPresentSource(result: RunResult): Promise<RunResult> {
  const { source, shrunkFrom } = result;
  if (source === undefined || shrunkFrom === undefined || fileKind(source.path) !== "code") return result;
  const [original] = existsSync(source.path) ? [] : await loadFile(shrunkFrom);
  return original?.source === undefined ? result : { ...result, source: original.source };
}

/** An upgrade of any package changes the project's `package.json`, and Faultline's own. Neither is code, and the digest shows a change that matters. */
function isOwnManifest(path: string): boolean {
  const folder = dirname(path);
  return basename(path) === "package.json" && (!folder.includes("node_modules") || basename(folder) === "faultline");
}

async function loadResult(file: string, result: RunResult): Promise<StoredRun> {
  const { schema, tool, source } = result;
  if ((schema as number) !== RESULT_VERSION || isLater(tool.version, toolVersion())) {
    const message = `The result was written by version ${tool.version} (format ${String(schema)}). This is version ${toolVersion()} (format ${String(RESULT_VERSION)}).`;
    throw refusal("RESULT_VERSION", file, message, "the version that wrote the result, or a later one");
  }
  const codeFile = findScenarioCode(result);
  if (codeFile !== undefined) {
    const [now] = await loadFile(codeFile);
    if (now?.source?.sha256 !== source?.sha256 && !hasSourceHash(codeFile, source?.sha256))
      throw refusal("RESULT_CODE", file, `${codeFile} has changed since the result was written.`, "unchanged code");
  }
  const changed = Object.entries(result.files ?? {}).find(
    ([path, sha256]) => !isOwnManifest(path) && !hasSourceHash(path, sha256),
  );
  if (changed !== undefined && !existsSync(changed[0])) {
    const message = `The run used ${changed[0]}, which does not exist. Paths are relative to the folder in which the run was started.`;
    throw refusal("RESULT_CODE", file, message, "that folder as the working directory, with the same files");
  }
  if (changed !== undefined)
    throw refusal("RESULT_CODE", file, `${changed[0]} has changed since the result was written.`, "unchanged code");
  await runUsedFiles(result.scenario);
  const trace = readTrace(file);
  const whole = await findWholeScenario({ result, trace }, { file, load: loadFile });
  const catalog = findRunCatalog(result);
  const checked = checkScenario(whole, catalog);
  if (checked.loaded === undefined) throw new ScenarioError(checked.problems.map((problem) => ({ ...problem, file })));
  const loaded = source === undefined ? checked.loaded : { ...checked.loaded, source };
  return { loaded, seed: result.seed, result, ...(trace === undefined ? {} : { trace }) };
}

/** A run of an earlier version can be repeated: the comparison shows whether it is still the same. */
function isLater(version: string, other: string): boolean {
  return version.localeCompare(other, "en", { numeric: true }) > 0;
}

function refusal(code: string, file: string, message: string, expected: string): ScenarioError {
  return new ScenarioError({ code, file, message, expected });
}

/** Adds the origins beside a result. A run is complete without them, so those that do not fit it are left out. */
function withOrigins(trace: Trace, file: string): Trace {
  try {
    const origins = JSON.parse(readFileSync(join(dirname(file), "origins.json"), "utf8")) as Origins;
    if ((origins.schema as number) === ORIGINS_VERSION && origins.digest === readResult(file)?.digest)
      trace.origins = origins;
  } catch {
    // The file is absent or damaged.
  }
  return trace;
}
