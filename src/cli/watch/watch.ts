import { spawn, type ChildProcess, type SpawnOptions } from "node:child_process";
import "../../catalog/all-packs.ts";
import { listScriptFlags } from "../../lab/run/script-flags.ts";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import { pc, stderr } from "../../output/console/output.ts";
import { MAIN } from "../../runner/package-files.ts";
import { scenarioFiles } from "../scenario-files.ts";
import { FileWatch } from "./file-watch.ts";
import { filesBehind } from "../../runner/files/files-behind.ts";
import { onKeys } from "./keys.ts";

/**
 * Runs scenarios now, and again whenever they or what they import has changed, each time in a process of its own: nothing of the
 * old code is left. A change during a run ends it.
 *
 * @returns 0 after `q`, 130 or 143 after a signal, once what ran has ended.
 */
export async function watchScenarios(paths: readonly string[], config: string | undefined): Promise<number> {
  const all = (): string[] => filesBehind([...scenarioFiles(paths), ...(config === undefined ? [] : [config])]);
  let files = all();
  const list = (): readonly string[] => {
    try {
      files = all();
    } catch (error) {
      // A file that is gone for a moment, as between two branches: the run says so.
      if (!(error instanceof ScenarioError)) throw error;
    }
    return files;
  };
  const args = process.argv.slice(2).filter((arg) => !/^(-w|--watch(=.*)?)$/.test(arg));
  const session = new Session(args, list);
  const onSignal = { SIGINT: () => session.end(130), SIGTERM: () => session.end(143) } as const;
  process.on("SIGINT", onSignal.SIGINT).on("SIGTERM", onSignal.SIGTERM);
  const releaseKeys = onKeys(process.stdin, {
    quit: () => session.end(0),
    again: () => session.again(),
    interrupt: () => session.end(130),
  });
  try {
    return await session.run();
  } finally {
    releaseKeys();
    process.removeListener("SIGINT", onSignal.SIGINT).removeListener("SIGTERM", onSignal.SIGTERM);
  }
}

/** The current run and the next one. */
class Session {
  readonly #args: readonly string[];
  readonly #watch: FileWatch;
  #child: ChildProcess | undefined;
  #isWanted = false;
  #endsWith: number | undefined;
  #onEnd: (code: number) => void = () => undefined;

  constructor(args: readonly string[], list: () => readonly string[]) {
    this.#args = args;
    this.#watch = new FileWatch(list, () => {
      stderr.write(pc.dim("Files have changed.\n"));
      this.again();
    });
  }

  /** @returns the code it ends with. */
  run(): Promise<number> {
    return new Promise((resolve) => {
      this.#onEnd = resolve;
      this.again();
    });
  }

  /** Runs once more, after what runs now has been ended. */
  again(): void {
    if (this.#endsWith !== undefined) return;
    if (this.#child !== undefined) {
      this.#isWanted = true;
      this.#child.kill("SIGTERM");
      return;
    }
    this.#isWanted = false;
    const count = this.#watch.begin();
    // A group of its own: a terminal's Ctrl-C comes to the session, which ends the run once.
    const options: SpawnOptions = { stdio: ["ignore", "inherit", "inherit"], detached: true };
    const child = spawn(process.execPath, [...listScriptFlags(MAIN), MAIN, ...this.#args], options);
    this.#child = child;
    child.on("close", () => {
      this.#child = undefined;
      if (this.#endsWith !== undefined) this.#finish(this.#endsWith);
      else if (this.#isWanted) this.again();
      else stderr.write(pc.dim(`Waiting for changes in ${files(count)}.${hint()}\n`));
    });
  }

  /** Ends what runs, then the session; at once when asked twice. */
  end(code: number): void {
    const isSecond = this.#endsWith !== undefined;
    this.#endsWith = code;
    this.#watch.close();
    if (this.#child === undefined) this.#finish(code);
    else this.#child.kill(isSecond ? "SIGKILL" : "SIGTERM");
  }

  #finish(code: number): void {
    this.#watch.close();
    this.#onEnd(code);
  }
}

function files(count: number): string {
  return `${String(count)} ${count === 1 ? "file" : "files"}`;
}

function hint(): string {
  return process.stdin.isTTY ? " Press Enter to rerun, or q to quit." : "";
}
