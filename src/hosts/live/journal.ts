// The one file to which all Node.js processes of a run append their events. It therefore has every cause before its effect.
import { closeSync, openSync, readSync } from "node:fs";
import type { Message } from "../../ports/transport.ts";
import type { RecordId } from "../../trace/record.ts";
import type { RealTimePacer } from "./pacer.ts";
import { Decoder, type AgentEvent, type JournalEntry } from "./protocol.ts";

const CHUNK_BYTES = 256 * 1_024;

export interface JournalReader {
  /** Called at once, also before the run has begun. */
  onPrepared(): void;
  /** Called in an event of the world, at the time of the process's event. */
  onEvent(event: AgentEvent): void;
}

export class Journal {
  /** Open for appending. */
  readonly descriptor: number;
  /** The messages of built-in programs that have not arrived, by their keys. */
  readonly messages = new Map<string, { readonly record: RecordId; readonly message: Message }>();
  readonly #pacer: RealTimePacer;
  readonly #readers: JournalReader[] = [];
  readonly #decoder = new Decoder<JournalEntry>();
  readonly #chunk = Buffer.allocUnsafe(CHUNK_BYTES);
  #position = 0;

  constructor(path: string, pacer: RealTimePacer) {
    this.descriptor = openSync(path, "a+");
    this.#pacer = pacer;
  }

  /** @returns the number by which a process addresses this reader. */
  add(reader: JournalReader): number {
    return this.#readers.push(reader) - 1;
  }

  read(): void {
    for (let length = CHUNK_BYTES; length === CHUNK_BYTES; this.#position += length) {
      length = readSync(this.descriptor, this.#chunk, 0, CHUNK_BYTES, this.#position);
      if (length === 0) return;
      for (const [agent, machineUs, event] of this.#decoder.add(this.#chunk.subarray(0, length))) {
        const reader = this.#readers[agent] as JournalReader;
        if (event.type === "prepared") reader.onPrepared();
        else this.#pacer.replay(machineUs, () => reader.onEvent(event));
      }
    }
  }

  close(): void {
    closeSync(this.descriptor);
  }
}
