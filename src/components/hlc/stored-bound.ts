import { updateFile, type FilePlace } from "../../ports/defaults/replace-file.ts";
import { crc32 } from "../../ports/crc32.ts";
import { FailStopError } from "../../ports/errors.ts";

/** State that a clock stores for its next start. */
export interface Bound {
  /** No stamp with this `ms` or a later one was ever given out. */
  readonly boundMs: number;
  /** The largest wall reading when it was written. */
  readonly wallMs: number;
}

const TEXT = /^([0-9a-f]{12}) ([0-9a-f]{12}) ([0-9a-f]{8})\n$/;
const encoder = new TextEncoder();
const decoder = new TextDecoder();

/** The bound on disk: one small file, replaced as a whole. Clocks that share it keep the largest of their bounds there. */
export class StoredBound {
  readonly #place: FilePlace;

  constructor(place: FilePlace) {
    this.#place = place;
  }

  /** @returns zeros when nothing was stored. @throws {FailStopError} when the file is damaged: stamps given out are then unknown. */
  async load(): Promise<Bound> {
    const { disk, path } = this.#place;
    const bound = decode(await disk.read(path));
    if (bound !== undefined) return bound;
    throw new FailStopError(`The clock's bound in "${path}" is damaged; which stamps were given out is not known.`, {
      path,
    });
  }

  /** Durable when it resolves. After a rejection the old bound or this one stands, and saving a larger one again is safe. */
  save(bound: Bound): Promise<void> {
    return updateFile(this.#place, (bytes) => {
      const found = decode(bytes) ?? bound;
      return encoder.encode(textOf(found.boundMs > bound.boundMs ? found : bound));
    });
  }
}

/** @returns `undefined` for a damaged file. */
function decode(bytes: Uint8Array | undefined): Bound | undefined {
  if (bytes === undefined) return { boundMs: 0, wallMs: 0 };
  const text = decoder.decode(bytes);
  const match = TEXT.exec(text);
  return match !== null && textOf(parse(match)) === text ? parse(match) : undefined;
}

function parse(match: RegExpExecArray): Bound {
  return { boundMs: Number.parseInt(match[1] as string, 16), wallMs: Number.parseInt(match[2] as string, 16) };
}

function textOf({ boundMs, wallMs }: Bound): string {
  const body = `${hex(boundMs, 12)} ${hex(wallMs, 12)}`;
  return `${body} ${hex(crc32(encoder.encode(body)), 8)}\n`;
}

function hex(value: number, digits: number): string {
  return value.toString(16).padStart(digits, "0");
}
