import { spawn } from "node:child_process";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { decodeTrace } from "../../trace/codec.ts";
import type { Outcome } from "../../results/result.ts";
import type { Trace } from "../../trace/trace.ts";
import { listScriptFlags } from "./script-flags.ts";
import { environmentIn, insideOf, type Inside, type Surroundings } from "./surroundings.ts";

/** A Node to run in. */
export interface Runtime {
  /** `v22.1.0`. */
  readonly version: string;
  readonly path: string;
}

/** Options for running a scenario once more in another process. */
export interface ChildRunOptions {
  readonly path: string;
  /** A file may hold several scenarios. */
  readonly scenarioName: string;
  readonly seed: string;
  /** Rules in place of the file's own. */
  readonly checks?: string | undefined;
  /** The script of a process of this package. */
  readonly script: string;
  /** Without it, the Node that runs this. */
  readonly runtime?: Runtime | undefined;
  readonly surroundings?: readonly Surroundings[] | undefined;
  /** A record whose writer is wanted. */
  readonly writerOf?: number;
  /** True if the outcome is wanted too. Only then do the rules get their further runs. */
  readonly isJudged?: boolean | undefined;
}

/** Task of the process, as JSON in its first argument. */
export interface RunTask extends Pick<
  ChildRunOptions,
  "path" | "scenarioName" | "seed" | "checks" | "writerOf" | "isJudged"
> {
  readonly task: "run";
  readonly inside: Inside;
  /** Where the records go. */
  readonly file: string;
}

/** Answer of the process, as JSON on its fourth pipe. */
export interface RunAnswer {
  readonly digest: string;
  /** Present with `isJudged`. */
  readonly outcome: Outcome | undefined;
  /** Frames of the writer that was asked for. */
  readonly frames: readonly string[];
}

/**
 * Runs a scenario in another process, and reads back its digest and its records.
 *
 * @throws {Error} with what the process wrote to stderr when it fails.
 */
export async function runInChild(run: ChildRunOptions): Promise<RunAnswer & { readonly trace: Trace }> {
  const directory = await mkdtemp(join(tmpdir(), "faultline-run-"));
  try {
    const file = join(directory, "trace.bin");
    const { path, scenarioName, seed, checks, script, runtime, surroundings = [], writerOf, isJudged } = run;
    const task: RunTask = {
      task: "run",
      path,
      scenarioName,
      seed,
      checks,
      isJudged,
      inside: insideOf(surroundings),
      file,
      ...(writerOf === undefined ? {} : { writerOf }),
    };
    const args = [
      ...surroundings.flatMap(({ flags }) => flags ?? []),
      ...listScriptFlags(script),
      script,
      JSON.stringify(task),
    ];
    const environment = environmentIn(surroundings, process.env);
    const output = await outputOf(runtime?.path ?? process.execPath, args, environment);
    return { ...(JSON.parse(output) as RunAnswer), trace: decodeTrace(await readFile(file)) };
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

function outputOf(
  command: string,
  args: readonly string[],
  env: Readonly<Record<string, string | undefined>>,
): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = spawn(command, args, { stdio: ["ignore", "ignore", "pipe", "pipe"], env });
    let output = "";
    let errors = "";
    // Its own pipe: a program that writes to the console would spoil an answer there.
    child.stdio[3]?.on("data", (bytes: Buffer) => (output += bytes.toString("utf8")));
    child.stderr?.setEncoding("utf8").on("data", (text: string) => (errors += text));
    child.on("error", reject);
    child.on("close", (code, signal) => {
      if (code === 0) resolve(output);
      else reject(new Error(`The other process exited with ${String(code ?? signal)}: ${lastLines(errors)}`));
    });
  });
}

function lastLines(text: string): string {
  const lines = text.trim().split("\n");
  return (lines.find((line) => /^\w*Error\b/.test(line)) ?? lines[0] ?? "").slice(0, 400);
}
