// The user's side of a shell: lines from a terminal, from a pipe, or from the flag -c.
import { createInterface, type Interface } from "node:readline";
import { inert } from "../../output/console/output.ts";

/** `end` is Ctrl-D, and `interrupt` is Ctrl-C. */
export type Input = { readonly type: "line"; readonly text: string } | { readonly type: "end" | "interrupt" };

export class Terminal {
  /** False for a pipe or a file, which get no prompts. */
  readonly isInteractive = process.stdin.isTTY && process.stdout.isTTY;
  /** Called at Ctrl-C while no line is awaited. */
  onInterrupt: (() => void) | undefined;
  /** Input that was typed ahead. */
  readonly #queue: Input[] = [];
  readonly #history: string[] = [];
  #reader: Interface | undefined;
  #waiter: ((input: Input) => void) | undefined;
  #isOver = false;

  async read(prompt: string): Promise<Input> {
    const ahead = this.#queue.shift();
    if (ahead !== undefined || this.#isOver) return ahead ?? { type: "end" };
    const reader = (this.#reader ??= this.#open());
    if (this.isInteractive) {
      reader.setPrompt(inert(prompt));
      reader.prompt(true);
    }
    return new Promise((resolve) => (this.#waiter = resolve));
  }

  close(): void {
    this.#reader?.removeAllListeners().close();
  }

  /** Ctrl-D closes a reader, and a terminal can go on with a new one. */
  #open(): Interface {
    const output = this.isInteractive ? process.stdout : undefined;
    const reader = createInterface({ input: process.stdin, output, history: this.#history, crlfDelay: Infinity });
    reader.on("line", (text) => this.#take({ type: "line", text }));
    reader.on("close", () => {
      this.#reader = undefined;
      this.#isOver = !this.isInteractive || process.stdin.readableEnded;
      output?.write("\n");
      this.#take({ type: "end" });
    });
    reader.on("SIGINT", () => {
      this.#queue.length = 0;
      // Removes the line that was begun.
      reader.write(null, { ctrl: true, name: "e" });
      if (this.#waiter !== undefined) reader.write(null, { ctrl: true, name: "u" });
      output?.write("^C");
      if (this.#waiter === undefined) this.onInterrupt?.();
      else this.#take({ type: "interrupt" });
    });
    return reader;
  }

  #take(input: Input): void {
    const waiter = this.#waiter;
    this.#waiter = undefined;
    if (waiter === undefined) this.#queue.push(input);
    else waiter(input);
  }
}
