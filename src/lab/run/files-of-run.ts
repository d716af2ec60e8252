import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import type { HostedProgram } from "../../sim/node/loader/hosted.ts";
import { findOtherRuntime, nodeProblem } from "../../ports/node-version.ts";
import { ScenarioError } from "../scenario/problems.ts";
import type { HostedProgramOptions } from "../../sim/node/loader/start-process.ts";
import type { Scenario } from "../scenario/model.ts";
import { runFile } from "../scenario/run-files.ts";
import type { AnyProgram } from "../pack/program.ts";
import { listRealFiles, type ProcessSpec } from "../scenario/process-schema.ts";
import { readEnvFile } from "../scenario/env-file.ts";
import { ProcessSecrets } from "../secrets/process-secrets.ts";
import { findScenarioSecrets, withReadFiles } from "../secrets/scenario-secrets.ts";
import type { Secrets } from "../../text/secrets/secrets.ts";
import { relative } from "../../text/paths.ts";
import { hashSource } from "../../data/source-hash.ts";

/** The manifest of a package with the native build for one platform. Another machine has installed another one. */
const OF_PLATFORM = /(?:linux|linuxmusl|darwin|win32)-[\w-]+[\\/]package\.json$/;

/** What the runs of this process have loaded, with its hash, or read as data, without one. By absolute path. */
export const FILES_OF_ALL_RUNS = new Map<string, string | undefined>();

/** Files that one run is made of, beside its scenario: the run is only the same again while they are. */
export class RunFiles {
  /** What its processes have loaded into their environments. */
  readonly secrets = new ProcessSecrets();
  readonly #hashes = new Map<string, string>();
  readonly #read = new Set<string>();

  readonly add = (path: string, sha256: string): void => {
    this.#hashes.set(path, sha256);
    FILES_OF_ALL_RUNS.set(path, sha256);
  };

  /** A file that the scenario names in `use`, `envFile` or `files`. */
  addUsed(path: string): void {
    const file = runFile(path) ?? resolve(path);
    this.add(file, hashSource(readFileSync(file)));
  }

  /** A real file that a program reads as data. */
  addRead(path: string): void {
    this.#read.add(path);
    FILES_OF_ALL_RUNS.getOrInsert(path, undefined);
  }

  /** The files that were read as data, by path from the working directory, without those of packages. */
  get data(): string[] {
    const own = [...this.#read].filter((path) => !this.#hashes.has(path) && !/[\\/]node_modules[\\/]/.test(path));
    return own.map((path) => relative(".", path)).sort();
  }

  /** Masks the secrets that are known at each call. */
  createMask(scenario: unknown): (text: string) => string {
    let known: { readonly filesRead: number; readonly secrets: Secrets } | undefined;
    return (text) => {
      if (known?.filesRead !== this.#read.size)
        known = { filesRead: this.#read.size, secrets: findScenarioSecrets(withReadFiles(scenario, this.data)) };
      for (const secret of this.secrets.list()) known.secrets.add(secret);
      return known.secrets.maskValues(text);
    };
  }

  /** Hash by absolute path, of all files. */
  get hashes(): ReadonlyMap<string, string> {
    return this.#hashes;
  }

  get isEmpty(): boolean {
    return this.#hashes.size === 0;
  }

  /** Hash by path from the working directory; of packages only their own `package.json`, which has their version. */
  get all(): Readonly<Record<string, string>> {
    const own = [...this.#hashes].filter(
      ([path]) => !/[\\/]node_modules[\\/]/.test(path) || (path.endsWith("package.json") && !OF_PLATFORM.test(path)),
    );
    return Object.fromEntries(own.map(([path, hash]) => [relative(".", path), hash] as const).sort(byPath));
  }
}

function byPath([a]: readonly [string, string], [b]: readonly [string, string]): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** A simulated process is built from the internals of Node.js. */
function requireNodeJs(program: string): void {
  const problem = nodeProblem();
  if (problem !== undefined) throw new ScenarioError({ code: "RUNTIME", message: problem });
  const runtime = findOtherRuntime();
  if (runtime === undefined) return;
  throw new ScenarioError({
    code: "RUNTIME",
    message: `Cannot run ${program}: run nodes need Node.js, and this is ${runtime}.`,
    expected: "Faultline to be started by Node.js, as with `npx faultline`, `npx vitest` or `node --test`",
  });
}

/** The same program; where it is a file, its files are taken down. */
export function withLoadListener(program: AnyProgram, files: RunFiles): AnyProgram {
  if (!("withLoadListener" in program)) return program;
  requireNodeJs(program.name);
  return (program as unknown as HostedProgram).withLoadListener(files.add);
}

/** A file that nodes run, with its name and the ids of those nodes. */
export interface FileProgramSpec extends ProcessSpec {
  readonly program: string;
  readonly group: readonly string[];
  readonly observe?: Scenario["nodes"][number]["observe"];
}

/** The program of nodes that run a file. */
export async function programOfFile(spec: FileProgramSpec, files: RunFiles): Promise<AnyProgram> {
  requireNodeJs(spec.program);
  const { hostedProgram } = await import("../../sim/node/loader/start-process.ts");
  return hostedProgram(describeProcess(spec, files));
}

/** The program of clients that call a file: the workload's own, in a Node.js process that can load that file. */
export async function programOfClient(driver: AnyProgram, spec: FileProgramSpec, files: RunFiles): Promise<AnyProgram> {
  requireNodeJs(spec.program);
  const { createDrivenProgram } = await import("../../sim/node/loader/driven-program.ts");
  return createDrivenProgram(driver, describeProcess(spec, files));
}

export function describeProcess(spec: FileProgramSpec, files: RunFiles): HostedProgramOptions {
  const { program, group, run = "", env, envFile = [], args, cwd, localhost, observe } = spec;
  const given = listRealFiles(spec);
  for (const path of [...envFile, ...given.map(([, source]) => source)]) files.addUsed(path);
  const file = runFile(run) ?? resolve(run);
  return {
    file,
    name: program,
    group,
    baseEnv: Object.fromEntries(envFile.flatMap((path) => Object.entries(readEnvFile(path)))),
    env: env ?? {},
    localhost,
    files: spec.files && Object.fromEntries(given.map(([path, source]) => [path, readFileSync(source)])),
    args: args ?? [],
    ...(cwd === undefined ? {} : { cwd }),
    onFile: files.add,
    ...(observe === undefined ? {} : { observe }),
  };
}
