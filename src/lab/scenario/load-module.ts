import { readFileSync, realpathSync } from "node:fs";
import { adaptVitestCoverage } from "../../sim/node/loader/vitest-coverage.ts";
import { chooseDrain, drainTicks, inTurn } from "../../sim/node/patches/drain.ts";
import { sandbox } from "../../sim/node/patches/sandbox.ts";
import { StackSampler } from "../../sim/node/patches/stack-sampler.ts";
import { limitedTurn } from "../../sim/node/patches/time-limit.ts";
import { DEFINES, LoadWatch, LoadViolation, placeIn } from "./load-watch.ts";
import { ScenarioError, type Problem } from "./problems.ts";
import { relative } from "../../text/paths.ts";

/** Modules that a file gets instead of those it would find, by name; those that are promises are waited for. */
export type GivenModules = Readonly<Record<string, unknown>>;

export interface ModuleOptions {
  /** The path as people write it, relative to the working directory. */
  readonly path: string;
  readonly modules: GivenModules;
  /** Runs the file again though this process has run it. */
  readonly isNew: boolean;
  /** Keep the file and its imports for other files that import them. */
  readonly isKept: boolean;
  /** Gives `modules` also to an ES module in JavaScript, which Node.js would otherwise import by itself. */
  readonly needsModules?: boolean;
  /** Real ms for which it may hold the process, or wait for something; default 4 s. */
  readonly patienceMs?: number | undefined;
}

/** Real ms for which a file may hold the process, or wait for something. */
const PATIENCE_MS = 4_000;
/** For how much of that time a file that hangs is looked at to see where. */
const LOOK_SHARE = 0.25;
/** Real ms of the longest look. Each look is twice as long as the one before. */
const LOOK_MS_MAX = 4_000;
/** Processor time after which a look that saw no line of the user's is the last one, ms. */
const LOOK_CPU_MS = 1_500;
/**
 * The least share of the busiest stack's samples that a loop has. V8 gives about half of the samples of an interpreted
 * loop to its caller, which for the top level of a file is the loader.
 */
const LOOP_SHARE = 0.25;

/**
 * Runs a code file and returns its exports. A file that never ends, ends the process, rejects a promise or leaves
 * something open is refused within seconds, with the place.
 *
 * @throws {ScenarioError} `SCENARIO_CODE`.
 */
export async function loadModule(options: ModuleOptions): Promise<{ readonly default?: unknown }> {
  const file = realpathSync(options.path);
  adaptVitestCoverage();
  const begin = await importerOf(file, options);
  // Ambient functions that the file keeps, as in `const now = Date.now`, must belong to its node later.
  sandbox.install();
  const watch = new LoadWatch(options.patienceMs ?? PATIENCE_MS);
  try {
    const { importing } = await guarded(() => watch.run(begin), options, { file, watch });
    const module = await Promise.race([importing ?? watch.trouble, watch.trouble]);
    await watch.settled();
    return module;
  } catch (error) {
    const misdeed = watch.violation ?? (error instanceof LoadViolation ? error : undefined);
    if (misdeed !== undefined) throw refusal(options.path, misdeed);
    if (!(error instanceof ScenarioError)) throw refusal(options.path, doesNotRun(error));
    throw new ScenarioError(
      error.problems.map((problem) => ({ ...problem, file: problem.file ?? options.path })),
      { cause: error },
    );
  } finally {
    watch.end();
    sandbox.dispose();
  }
}

type Import = () => Promise<{ readonly default?: unknown }>;

async function importerOf(file: string, options: ModuleOptions): Promise<Import> {
  const { modules, isNew, isKept, needsModules = false } = options;
  const { createJiti } = await import("jiti");
  const jiti = createJiti(file, {
    virtualModules: modules,
    fsCache: false,
    // Files that share code must get the same objects: a program has one name, and a name one program.
    moduleCache: isKept,
    interopDefault: false,
  });
  // Load the compiler now, so that its start does not count as time of the file.
  jiti.transform({ source: "", ts: true });
  return () => {
    // eslint-disable-next-line @typescript-eslint/no-dynamic-delete -- The cache of modules is an object by path.
    if (isNew) delete jiti.cache[file];
    if (!needsModules || jiti.cache[file]?.loaded === true) return jiti.import(file);
    const how = { filename: file, async: true, forceTranspile: true };
    return jiti.evalModule(readFileSync(file, "utf8"), how) as ReturnType<Import>;
  };
}

/** Begins the import, and ends it where the file never lets go of the process. */
async function guarded<T>(
  begin: () => Promise<T>,
  options: ModuleOptions,
  { file, watch }: { readonly file: string; readonly watch: LoadWatch },
): Promise<{ readonly importing?: Promise<T> }> {
  const { path, patienceMs = PATIENCE_MS } = options;
  const isTick = (await inTurn(chooseDrain)) === "tick";
  const work: { importing?: Promise<T> } = {};
  const { isTimedOut, cpuMs } = await limitedTurn(patienceMs, () => {
    work.importing = begin();
    work.importing.catch(() => undefined);
    if (isTick) drainTicks(watch.onException);
  });
  if (!isTimedOut) return work;
  watch.endLooking();
  // Loads it again with all its imports, because the stopped load is incomplete.
  const again = await importerOf(file, { ...options, isKept: false });
  const stack = await stackOfLoop(patienceMs * LOOK_SHARE, () => {
    void again().catch(() => undefined);
    if (isTick) drainTicks(watch.onException);
  });
  const message = `The file has blocked the process for ${String(patienceMs / 1_000)} s.`;
  const isStarved = cpuMs < patienceMs / 4;
  const expected = isStarved
    ? `a less busy machine, because the file had only ${String(Math.round(cpuMs))} ms of CPU time`
    : DEFINES;
  throw refusal(path, new LoadViolation(message, { expected, stack }));
}

/**
 * Repeats work that never ends, until it is seen in a user's file. On a busy machine a look can end while the file is
 * still compiled.
 *
 * @returns `""` if it was not seen there.
 */
async function stackOfLoop(firstMs: number, work: () => void): Promise<string> {
  for (let lookMs = Math.min(firstMs, LOOK_MS_MAX); lookMs <= LOOK_MS_MAX; lookMs *= 2) {
    const sampler = new StackSampler();
    sampler.start();
    const { isTimedOut, cpuMs } = await limitedTurn(lookMs, work);
    const seen = sampler.stop(lookMs * 0.75).sort((a, b) => b.count - a.count);
    const loop = seen.find(({ stack }) => placeIn(stack) !== undefined);
    if (loop !== undefined && loop.count >= (seen[0]?.count ?? 0) * LOOP_SHARE) return loop.stack;
    if (!isTimedOut || cpuMs >= LOOK_CPU_MS) break;
  }
  return "";
}

/** An error of the file itself, with the beginning of its stack. */
function doesNotRun(error: unknown): LoadViolation {
  const stack = error instanceof Error ? (error.stack ?? error.message) : String(error);
  const message = `The file failed with an error: ${stack.split("\n").slice(0, 4).join("\n  ")}`;
  return new LoadViolation(message, { expected: "", stack, cause: error });
}

function refusal(path: string, { message, expected, stack = "", cause }: LoadViolation): ScenarioError {
  const place = placeIn(stack);
  const isItself = place?.file === realpathSync(path);
  const here = place === undefined || isItself ? path : relative(".", place.file);
  const problem: Problem = {
    code: "SCENARIO_CODE",
    path: [],
    file: here,
    message: here === path ? message : `${message} The file was imported by ${path}.`,
    ...(expected === "" ? {} : { expected }),
    ...(place === undefined ? {} : { line: place.line, col: place.col }),
  };
  return new ScenarioError([problem], cause === undefined ? undefined : { cause });
}
