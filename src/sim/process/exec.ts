// A command that an operator runs on a node: set-up, the fault `exec`, a change of membership, or a final check.
//
// Each leaves the points `exec.start`, `exec.output` for every line, and `exec.end`.
import { stripVTControlCharacters } from "node:util";
import { inSingleQuotes, isPlainWord } from "../../text/shell-words.ts";
import type { Exec, ExecRequest, MachineAccess, Word } from "../../ports/exec.ts";
import { truncate } from "../../trace/decoder.ts";
import type { Micros, RecordId } from "../../trace/record.ts";
import { formatDuration } from "../../text/units.ts";
import type { SimWorld } from "../world.ts";
import type { ExecResult } from "./exec-result.ts";

export type { ExecResult };

/** Default time after which a command is killed. */
export const EXEC_TIMEOUT: Micros = 60_000_000;
const SIGKILL = 9;
/** A record keeps this many characters of a longer line. */
const LINE_MAX = 2_000;
const LINES_QUOTED = 5;
const QUOTE_MAX = 200;

export interface ExecOptions extends Pick<ExecRequest, "command" | "env" | "members" | "user" | "cwd"> {
  readonly timeout?: Micros | undefined;
  /** True for a command that leaves no records, such as each attempt of a health check. */
  readonly isQuiet?: boolean;
}

/** Runs code of a node with the access to its machine. It waits while the node is paused, and is dropped if the node goes down. */
export function enterMachine(world: SimWorld, id: string, work: (access: MachineAccess) => void): void {
  const node = world.node(id);
  node.wake(() => {
    const access = node.running?.access;
    if (access !== undefined) work(access);
  }, world.trace.cause);
}

/** @param onEnd  Called once, in an event of the world. */
export function runOnNode(
  world: SimWorld,
  id: string,
  options: ExecOptions,
  onEnd: (result: ExecResult) => void,
): void {
  const { kernel, trace } = world;
  const { timeout = EXEC_TIMEOUT, isQuiet = false, ...request } = options;
  const node = world.node(id);
  const command = formatCommand(options.command);
  const point = (name: string, fields: Readonly<Record<string, string | number>>): RecordId =>
    isQuiet ? trace.cause : trace.point(1, id, name, fields);
  const output = new Output((text) => point("exec.output", { text: truncate(text, LINE_MAX) }));
  let process: Exec | undefined;
  let hasEnded = false;
  const end = (outcome: ExecResult["outcome"], code = -1): void => {
    if (hasEnded) return;
    hasEnded = true;
    output.flush();
    const description = `${describeOutcome(outcome, code, timeout)} ${output.quote()}`;
    const record = point("exec.end", { command, outcome, code, description });
    world.at(kernel.now, () => {
      trace.cause = record;
      onEnd({ outcome, code, lines: output.lines, stdout: output.stdout, stderr: output.stderr, description });
    });
  };
  if (node.state === "down") return end("not-started");
  point("exec.start", { command });
  node.awaitEnd(() => end(process === undefined ? "not-started" : "interrupted"));
  world.at(kernel.now + timeout, () => {
    if (hasEnded) return;
    end(process === undefined ? "not-started" : "timeout");
    enterMachine(world, id, () => process?.signal(SIGKILL));
  });
  if (world.operatorClient?.serves(id) === true) {
    process = { signal: () => undefined, write: () => undefined };
    const words = options.command.slice(1).filter((word) => typeof word === "string");
    const onAnswer = (isSuccess: boolean, text: string): void => {
      if (!hasEnded) output.add("stdout", text);
      end("exited", isSuccess ? 0 : 1);
    };
    return world.operatorClient.send(id, words, { timeout, onEnd: onAnswer });
  }
  enterMachine(world, id, (access) => {
    if (hasEnded) return;
    // The node may end within this call, when the command has begun already.
    process = { signal: () => undefined, write: () => undefined };
    process = access.exec({ ...request, onOutput: output.add, onExit: (code) => end("exited", code) });
  });
}

/** A command in one line, as a shell would take it. */
export function formatCommand(words: readonly Word[]): string {
  const format = (word: Word): string => {
    if (typeof word !== "string") return `${"eachPeer" in word ? word.eachPeer : word.eachMember}…`;
    // Braces mark placeholders, which need no quotes.
    return isPlainWord(word.replace(/[{}]/g, "_")) ? word : inSingleQuotes(word.replace(/\s*\n\s*/g, " "));
  };
  return truncate(words.map(format).join(" "), QUOTE_MAX);
}

function describeOutcome(outcome: ExecResult["outcome"], code: number, timeout: Micros): string {
  switch (outcome) {
    case "exited":
      return `exited with code ${code}.`;
    case "timeout":
      return `had not ended after ${formatDuration(timeout)}, and was killed.`;
    case "interrupted":
      return "ended with its node.";
    case "not-started":
      return "did not start, because its node was down or paused.";
  }
}

/** Cuts the bytes of both streams into lines. */
class Output {
  readonly lines: string[] = [];
  readonly stdout: string[] = [];
  readonly stderr: string[] = [];
  readonly #partial = { stdout: "", stderr: "" };
  readonly #onLine: (text: string) => void;

  constructor(onLine: (text: string) => void) {
    this.#onLine = onLine;
  }

  readonly add = (stream: "stdout" | "stderr", bytes: string): void => {
    const lines = bytes.split("\n");
    lines[0] = this.#partial[stream] + (lines[0] ?? "");
    this.#partial[stream] = lines.pop() ?? "";
    for (const raw of lines) {
      const text = stripVTControlCharacters(Buffer.from(raw, "latin1").toString()).replace(/\r$/, "");
      this[stream].push(text);
      this.lines.push(text);
      this.#onLine(text);
    }
  };

  flush(): void {
    for (const stream of ["stdout", "stderr"] as const) if (this.#partial[stream] !== "") this.add(stream, "\n");
  }

  quote(): string {
    const last = this.lines.filter((line) => line.trim() !== "").slice(-LINES_QUOTED);
    if (last.length === 0) return "It printed nothing.";
    const quoted = last.map((line) => `"${truncate(line.trim(), QUOTE_MAX)}"`);
    return `Its last ${quoted.length === 1 ? "line" : "lines"}: ${quoted.join(", ")}`;
  }
}
