// Turns the output of a real process into the records of its node.
import { stripVTControlCharacters } from "node:util";
import type { LineListener } from "../../sim/node/loader/observe.ts";
import type { NodeEnv } from "../../ports/node.ts";
import { truncate } from "../../trace/decoder.ts";
import { decodeLog } from "../process/turns.ts";
import type { Stream } from "./boot.ts";

/** A record keeps this many characters of a longer line. */
const LINE_MAX = 2_000;
/** A line is broken after this many bytes. */
const PARTIAL_LINE_MAX = 16 * 1_024 * 1_024;

/** Call its methods as code of the node. */
export class OutputRecorder {
  readonly #env: NodeEnv;
  readonly #onLine: LineListener | undefined;
  readonly #partial = { stdout: "", stderr: "" };

  constructor(env: NodeEnv, onLine: LineListener | undefined) {
    this.#env = env;
    this.#onLine = onLine;
  }

  add(stream: Stream, bytes: Buffer): void {
    const lines = bytes.toString("latin1").split("\n");
    lines[0] = this.#partial[stream] + (lines[0] as string);
    this.#partial[stream] = (lines.at(-1) as string).length > PARTIAL_LINE_MAX ? "" : (lines.pop() as string);
    for (const raw of lines) {
      const line = decodeLog(raw.endsWith("\r") ? raw.slice(0, -1) : raw);
      const text = line.includes("\u001b") ? stripVTControlCharacters(line) : line;
      this.#env.observer.point(stream, { text: truncate(text, LINE_MAX) });
      this.#onLine?.(stream, line, this.#env);
    }
  }

  /** Records the last lines, if they have no end. */
  flush(): void {
    for (const stream of ["stdout", "stderr"] as const)
      if (this.#partial[stream] !== "") this.add(stream, Buffer.from("\n"));
  }
}
