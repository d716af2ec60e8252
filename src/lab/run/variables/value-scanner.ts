// Finds the key and the values of a failure in the objects of a program, without running any of its code.
import { types } from "node:util";
import { countEntries, findKind, forEachEntry, isObject } from "../../../data/read-safely.ts";
import { createMarkPattern, isShortMark } from "../../../text/marks.ts";
import { Holds, type Inquiry } from "../../../trace/steps.ts";

const DEPTH_MAX = 7;
const PARTS_MAX = 600;
const TEXT_MAX = 64 * 1024;

interface Mark {
  readonly bit: number;
  readonly text: string;
  readonly pattern: RegExp;
  readonly isShort: boolean;
}

export class ValueScanner {
  readonly #marks: readonly Mark[];
  readonly #key: string | undefined;
  readonly #field: string;
  /** Even counting the fields of a large object takes long. */
  readonly #large = new WeakSet<object>();
  #left = 0;

  constructor({ key, lost, shown, field }: Inquiry) {
    const given = [
      [Holds.lost, lost],
      [Holds.shown, shown],
      [Holds.key, key],
    ] as const;
    this.#key = key;
    this.#field = field;
    this.#marks = given.flatMap(([bit, text]) =>
      text === undefined ? [] : { bit, text, pattern: createMarkPattern(text, field), isShort: isShortMark(text) },
    );
  }

  /** @param name  The key or the field under which the value stands. */
  scan(value: unknown, name?: unknown): number {
    if (this.#marks.length === 0) return 0;
    this.#left = PARTS_MAX;
    return this.#scan(value, name, DEPTH_MAX) | this.#scanName(name);
  }

  #scanName(name: unknown): number {
    const bits = typeof name === "string" || typeof name === "number" ? this.#scan(name, undefined, 0) : 0;
    return bits | (typeof name === "number" && String(name) === this.#key ? Holds.key : 0);
  }

  #scan(value: unknown, name: unknown, depth: number): number {
    let bits = 0;
    if (typeof value === "number" || typeof value === "string") {
      if (typeof value === "string" && value.length > TEXT_MAX) return Holds.unknown;
      const text = String(value);
      // A short number may as well be a term or an index.
      const isData = typeof value === "string" || name === this.#field || (name !== undefined && name === this.#key);
      for (const mark of this.#marks)
        if (text.includes(mark.text) && (isData || !mark.isShort) && mark.pattern.test(text)) bits |= mark.bit;
      return bits;
    }
    if (!isObject(value)) return 0;
    if (types.isUint8Array(value))
      return value.length > TEXT_MAX ? Holds.unknown : this.#scan(Buffer.from(value).toString("latin1"), name, 0);
    if (depth === 0 || this.#left <= 0 || this.#large.has(value)) return Holds.unknown;
    const kind = findKind(value);
    // Requests, sockets and the like lead to everything.
    if (kind === "closed" || (kind === "instance" && isEmitter(value))) return 0;
    const count = countEntries(value, kind);
    if (count > PARTS_MAX && kind === "plain") this.#large.add(value);
    if ((this.#left -= count) < 0) return Holds.unknown;
    forEachEntry(value, kind, (key, part) => {
      bits |= this.#scan(part, key, depth - 1) | (kind === "array" ? 0 : this.#scanName(key));
    });
    return bits;
  }
}

function isEmitter(object: object): boolean {
  return Object.hasOwn(object, "_events");
}
