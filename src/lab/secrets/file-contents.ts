// What the programs of a run have read from the project's data files, such as a list of customers. No mask knows those values.
import { readFileSync } from "node:fs";

const CODE_FILE = /\.[cm]?[jt]sx?$/;
const MANIFEST = /(?:^|[\\/])package\.json$/;
const NUMBER = /\d+(?:\.\d+)?/g;
const WORD = /[A-Za-z_$][\w$]*/g;
/** Shorter numbers are ports, sizes and timeouts. */
const LONG_NUMBER_DIGITS = 6;

export class FileContents {
  readonly #numbers = new Set<number>();
  readonly #words = new Set<string>();

  /** @param paths  All files of the run, both code and data. */
  constructor(paths: readonly string[]) {
    const own = paths.filter((path) => !MANIFEST.test(path));
    for (const path of own.filter((file) => !CODE_FILE.test(file))) {
      const text = readText(path);
      for (const [digits] of text.matchAll(NUMBER))
        if (digits.length >= LONG_NUMBER_DIGITS) this.#numbers.add(Number(digits));
      for (const [word] of text.matchAll(WORD)) this.#words.add(word);
    }
    if (this.#words.size === 0) return;
    for (const path of own.filter((file) => CODE_FILE.test(file)))
      for (const [word] of readText(path).matchAll(WORD)) this.#words.delete(word);
  }

  hasLongNumber(value: number): boolean {
    return this.#numbers.has(Math.abs(value));
  }

  /** True for a word that a data file has, and no source file. */
  hasOwnWord(word: string): boolean {
    return this.#words.has(word);
  }
}

/** A file may have gone since the run read it. */
function readText(path: string): string {
  try {
    return readFileSync(path, "latin1");
  } catch {
    return "";
  }
}
