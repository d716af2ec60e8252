// The output of a visit. It is collected inside the simulation, and printed while that waits.
import { StringDecoder } from "node:string_decoder";
import { stripVTControlCharacters } from "node:util";
import { describeEnd, isProcessRecord } from "../../trace/process-ends.ts";
import { formatSeconds } from "../../text/units.ts";
import { pc, stderr, stdout } from "../../output/console/output.ts";
import type { Moment } from "../../runner/steering/moment.ts";

type Stream = "stdout" | "stderr";

export class Screen {
  readonly #moment: Moment;
  readonly #node: string;
  readonly #decoders = { stdout: new StringDecoder(), stderr: new StringDecoder() };
  readonly #pending: ({ readonly stream: Stream; readonly bytes: string } | { readonly note: string })[] = [];
  /** The end of the output if that is no whole line, since it may be a prompt. */
  #unfinished: { readonly stream: Stream; readonly text: string } | undefined;

  /** Also shows what the node's own program prints from now on, such as the stacks of its threads. */
  constructor(moment: Moment, node: string) {
    this.#moment = moment;
    this.#node = node;
    moment.world.trace.listen({
      triggers: ["point:stdout", "point:stderr", "state:process"],
      on: (record) => {
        if (record.node !== node) return;
        if (record.kind === "point") this.#addNote(`${node} | ${String(record.fields["text"])}`);
        else if (isProcessRecord(record) && record.value === "down")
          this.#addNote(`The program of ${node} ${describeEnd(record)} at ${formatSeconds(record.time)}.`);
      },
    });
  }

  /** The node and the simulated time. */
  get place(): string {
    return `${this.#node} ${formatSeconds(this.#moment.now)}`;
  }

  /** Takes output of a process, with one character for each byte. */
  readonly add = (stream: Stream, bytes: string): void => {
    this.#pending.push({ stream, bytes });
    this.#moment.wake();
  };

  /** Prints all whole lines. */
  readonly flush = (): void => {
    for (const next of this.#pending.splice(0)) {
      if ("note" in next) {
        this.say(next.note);
        continue;
      }
      const { stream, bytes } = next;
      const before = this.#unfinished?.stream === stream ? this.takeUnfinished() : "";
      if (this.#unfinished !== undefined) print(this.#unfinished.stream, `${this.takeUnfinished()}\n`);
      const text = before + this.#decoders[stream].write(Buffer.from(bytes, "latin1"));
      const end = text.lastIndexOf("\n") + 1;
      print(stream, text.slice(0, end));
      if (end < text.length) this.#unfinished = { stream, text: text.slice(end) };
    }
  };

  takeUnfinished(): string {
    const text = this.#unfinished?.text ?? "";
    this.#unfinished = undefined;
    return text;
  }

  /** Prints the last line too. */
  finish(): void {
    if (this.#unfinished !== undefined) print(this.#unfinished.stream, this.takeUnfinished());
  }

  say(sentence: string): void {
    stderr.write(`${pc.dim(sentence)}\n`);
  }

  #addNote(line: string): void {
    this.#pending.push({ note: line });
    this.#moment.wake();
  }
}

function print(stream: Stream, text: string): void {
  if (text !== "") (stream === "stdout" ? stdout : stderr).write(stripVTControlCharacters(text));
}
