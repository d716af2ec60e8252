import { basename, dirname, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { FaultlineError } from "../../../ports/errors.ts";
import type { NodeEnv, Program } from "../../../ports/node.ts";
import { callerFile } from "./caller-file.ts";
import type { FileListener } from "./code-file.ts";
import { hostedProgram, type HostedProgramOptions } from "./start-process.ts";
import { type Observe, observeProblems } from "./observe.ts";
import { isFile } from "./stat-path.ts";

export type { Observe };

export interface HostedOptions<Exports = never> {
  /** The file that a node runs, as `node FILE` would: a path relative to the file that calls `hosted`, an absolute one, or a `file:` URL. */
  readonly run: string | URL;
  /** Name in scenarios. Default: the file's name. */
  readonly name?: string;
  /** Variables of `process.env`; `{id}` stands for the node's name and `{peers}` for the others', with commas. */
  readonly env?: Readonly<Record<string, string>>;
  /** Arguments after the file in `process.argv`; `{id}` and `{peers}` as in `env`. */
  readonly args?: readonly string[];
  /** The working directory, relative as `run` is. Default: the folder of the file's package. */
  readonly cwd?: string | URL;
  /** Patterns that derive states from printed lines. */
  readonly observe?: Observe;
  /** For a file that only exports: starts what it exports. */
  readonly start?: (exports: Exports, env: NodeEnv) => unknown;
}

/** A {@link Program} that runs a Node.js file. */
export interface HostedProgram extends Program {
  readonly file: string;
  readonly observe?: Observe;
  /** Returns a copy that reports each loaded file. */
  withLoadListener(onFile: FileListener): Program;
}

/**
 * Creates a program from an unmodified Node.js file and its packages.
 *
 * @throws {FaultlineError} `HOSTED_FILE` when there is no such file, `HOSTED_OBSERVE` when a pattern is invalid.
 * @example
 * const worker = hosted({ run: "./worker.js", env: { REDIS_URL: "redis://redis1:6379", ID: "{id}" } });
 */
export function hosted<Exports = never>(options: HostedOptions<Exports>): HostedProgram {
  const { run, observe, cwd, start, ...others } = options;
  const caller = callerFile(hosted);
  const base = caller === undefined ? resolve() : dirname(caller);
  const file = toPath(run, base);
  if (!isFile(file))
    throw new FaultlineError("HOSTED_FILE", `File ${file} of hosted({ run: "${String(run)}" }) not found.`, {
      file,
      run: String(run),
    });
  for (const { name, expected } of observeProblems(observe ?? {}))
    throw new FaultlineError(
      "HOSTED_OBSERVE",
      `Invalid observe "${name}" of hosted({ run: "${String(run)}" }); expected ${expected}.`,
      { name },
    );
  const settings: HostedProgramOptions = {
    ...others,
    file,
    name: options.name ?? basename(file),
    ...(cwd === undefined ? {} : { cwd: toPath(cwd, base) }),
    ...(start === undefined ? {} : { start }),
    ...(observe === undefined ? {} : { observe }),
  };
  const withLoadListener = (onFile: FileListener): Program => hostedProgram({ ...settings, onFile });
  return {
    ...hostedProgram(settings),
    file,
    ...(observe === undefined ? {} : { observe }),
    withLoadListener,
  };
}

function toPath(path: string | URL, base: string): string {
  return path instanceof URL || path.startsWith("file:") ? fileURLToPath(path) : resolve(base, path);
}
