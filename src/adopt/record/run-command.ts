// Runs the user's command for real, and reads what its processes recorded.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdtempSync, openSync, readdirSync, readSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { StringDecoder } from "node:string_decoder";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import { CommandWatch } from "./command-watch.ts";
import { PULSE_MS, type RecordedEvent } from "./events.ts";
import { createTapEnvironment } from "./tap-environment.ts";

/** The events of one process. Each call reads them again, so that they need not fit into memory. */
export type Lane = () => Iterable<RecordedEvent>;

export interface Command {
  readonly words: readonly string[];
  /** The time without work after which it is ended, once it has sent a request. */
  readonly idleMs: number;
  /** Called once if it is idle for that long before its first request. */
  readonly onWaiting: () => void;
}

/** The exit code of a command, or the reason why it has none. */
export type Ending = number | "signal" | "idle";

/** @param use  Receives the recording, whose files hold secrets and are removed afterwards. */
export async function recordCommand<Result>(
  command: Command,
  use: (lanes: readonly Lane[]) => Result,
): Promise<{ readonly ending: Ending; readonly result: Result }> {
  const folder = mkdtempSync(join(tmpdir(), "faultline-record-"));
  try {
    const ending = await runCommand(command, folder);
    const names = readdirSync(folder).filter((name) => name.endsWith(".ndjson"));
    return { ending, result: use(names.map((name) => () => readEvents(join(folder, name)))) };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

async function runCommand({ words, idleMs, onWaiting }: Command, folder: string): Promise<Ending> {
  const [program = "", ...args] = words;
  const watch = new CommandWatch(folder);
  // A command in one word is a line for the shell. On Windows, npm is a script of the shell too.
  const shell = (args.length === 0 && /\s/.test(program)) || process.platform === "win32";
  const child = spawn(program, args, { env: createTapEnvironment(folder), shell, stdio: "inherit" });
  let ended: Promise<Ending> | undefined;
  const end = (reason: Ending): void => void (ended ??= watch.end(child).then(() => reason));
  // Ctrl-C ends a server or a watcher, and its requests are still wanted. The terminal sends it to the command too.
  let interrupts = 0;
  const onInterrupt = (): void => (++interrupts > 1 ? end("signal") : undefined);
  const onTerminate = (): void => end("signal");
  process.on("SIGINT", onInterrupt).on("SIGTERM", onTerminate);
  let isReported = false;
  const timer = setInterval(() => {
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

/** A last line without its end belongs to a process that was killed. */
function* readEvents(path: string): Generator<RecordedEvent> {
  const descriptor = openSync(path, "r");
  const buffer = Buffer.allocUnsafe(1 << 20);
  const decoder = new StringDecoder();
  let rest = "";
  try {
    for (let length = readSync(descriptor, buffer); length > 0; length = readSync(descriptor, buffer)) {
      const lines = (rest + decoder.write(buffer.subarray(0, length))).split("\n");
      rest = lines.pop() ?? "";
      for (const line of lines) yield* parseEvent(line);
    }
  } finally {
    closeSync(descriptor);
  }
}

/** A full disk cuts a line short, and the next one then continues it. */
function parseEvent(line: string): RecordedEvent[] {
  try {
    return [JSON.parse(line) as RecordedEvent];
  } catch {
    return [];
  }
}
