// Runs the user's command for real, and reads what its processes recorded.
import { spawn } from "node:child_process";
import { closeSync, mkdtempSync, openSync, readdirSync, readSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { StringDecoder } from "node:string_decoder";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import { RECORDER } from "../package-files.ts";
import { FOLDER_VARIABLE, type RecordedEvent } from "./events.ts";

/** The events of one process. Each call reads them again, so that they need not fit into memory. */
export type Lane = () => Iterable<RecordedEvent>;

/**
 * @param use  Receives the recording, whose files hold secrets and are removed afterwards.
 * @returns `code` is the exit code of the command, and `undefined` if a signal ended it.
 */
export async function recordCommand<Result>(
  [program = "", ...args]: readonly string[],
  use: (lanes: readonly Lane[]) => Result,
): Promise<{ readonly code: number | undefined; readonly result: Result }> {
  const folder = mkdtempSync(join(tmpdir(), "faultline-record-"));
  const options = [process.env["NODE_OPTIONS"] ?? "", `--import=${RECORDER}`].join(" ").trim();
  const env = { ...process.env, NODE_OPTIONS: options, [FOLDER_VARIABLE]: folder };
  // A command in one word is a line for the shell. On Windows, npm is a script of the shell too.
  const shell = (args.length === 0 && /\s/.test(program)) || process.platform === "win32";
  const child = spawn(program, args, { env, shell, stdio: "inherit" });
  // Ctrl-C ends a server or a watcher, and its requests are still wanted. The terminal sends it to the command too.
  const ignore = (): void => undefined;
  const pass = (): void => void child.kill("SIGTERM");
  process.on("SIGINT", ignore).on("SIGTERM", pass);
  try {
    const code = await new Promise<number | undefined>((resolve, reject) => {
      child.on("exit", (status) => resolve(status ?? undefined));
      child.on("error", ({ message }) =>
        reject(
          new ScenarioError({
            code: "RECORD",
            file: program,
            message: `The command cannot be started: ${message}.`,
            expected: "a program, such as npm",
          }),
        ),
      );
    });
    return { code, result: use(readdirSync(folder).map((name) => () => readEvents(join(folder, name)))) };
  } finally {
    process.off("SIGINT", ignore).off("SIGTERM", pass);
    rmSync(folder, { recursive: true, force: true });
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
      for (const line of lines) yield JSON.parse(line) as RecordedEvent;
    }
  } finally {
    closeSync(descriptor);
  }
}
