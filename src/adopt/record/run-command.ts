// Runs the user's command for real, with the tap in each of its Node.js processes.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import { CommandWatch } from "./command-watch.ts";
import { COPIES, EVENTS, PULSE_MS, PULSES } from "./events.ts";
import { BIN, createTapEnvironment } from "./tap-environment.ts";

export interface Command {
  readonly words: readonly string[];
  /** The hosts beside this machine whose stores may be copied. */
  readonly storeHosts: readonly string[];
  /** The time without work after which it is ended, once it has sent a request. */
  readonly idleMs: number;
  /** Called once if it is idle for that long before its first request. */
  readonly onWaiting: () => void;
}

/** The exit code of a command, or the reason why it has none. */
export type Ending = number | "signal" | "idle";

/** @param folder  Receives the events and the copies. */
export async function recordCommand(command: Command, folder: string): Promise<Ending> {
  for (const name of [EVENTS, COPIES]) mkdirSync(join(folder, name), { mode: 0o700 });
  try {
    return await runCommand(command, folder);
  } finally {
    for (const name of [PULSES, BIN]) rmSync(join(folder, name), { recursive: true, force: true });
  }
}

async function runCommand({ words, storeHosts, idleMs, onWaiting }: Command, folder: string): Promise<Ending> {
  const [program = "", ...args] = words;
  const watch = new CommandWatch(folder);
  // A command in one word is a line for the shell. On Windows, npm is a script of the shell too.
  const shell = (args.length === 0 && /\s/.test(program)) || process.platform === "win32";
  const child = spawn(program, args, { env: createTapEnvironment(folder, storeHosts), shell, stdio: "inherit" });
  let ended: Promise<Ending> | undefined;
  const end = (reason: Ending): void => void (ended ??= watch.end(child).then(() => reason));
  // Ctrl-C ends a server or a watcher, and its requests are still wanted. The terminal sends it to the command too.
  let interrupts = 0;
  const onInterrupt = (): void => (++interrupts > 1 ? end("signal") : undefined);
  const onTerminate = (): void => end("signal");
  process.on("SIGINT", onInterrupt).on("SIGTERM", onTerminate);
  let isReported = false;
  const timer = setInterval(() => {
    if (watch.hasRefusal) end("signal");
    if (watch.measureIdle() < idleMs) return;
    if (watch.hasRequest) end("idle");
    else if (!isReported) onWaiting();
    isReported = true;
  }, PULSE_MS);
  try {
    const [code] = (await once(child, "exit")) as [number | null];
    return (await ended) ?? code ?? "signal";
  } catch (error) {
    const message = `The command cannot be started: ${(error as Error).message}.`;
    throw new ScenarioError({ code: "RECORD", file: program, message, expected: "a program, such as npm" });
  } finally {
    clearInterval(timer);
    process.off("SIGINT", onInterrupt).off("SIGTERM", onTerminate);
  }
}
