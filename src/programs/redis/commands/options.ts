import { DELAY_MS_MAX } from "../../../ports/timers.ts";
import { NOT_AN_INTEGER, ReplyError, SYNTAX } from "../data/reply-error.ts";
import { parseFloat64, parseInteger } from "../resp/numbers.ts";

/** Cursor over the optional arguments of a command. */
export class Options {
  readonly #words: readonly string[];
  #at = 0;

  constructor(words: readonly string[]) {
    this.#words = words;
  }

  get isEmpty(): boolean {
    return this.#at >= this.#words.length;
  }
  get rest(): readonly string[] {
    return this.#words.slice(this.#at);
  }
  /** Consumes the next argument if it is this one, ignoring case. */
  takes(name: string): boolean {
    if (this.#words[this.#at]?.toUpperCase() !== name) return false;
    this.#at++;
    return true;
  }
  /** Consumes the next argument. @throws {ReplyError} */
  word(): string {
    const word = this.#words[this.#at++];
    if (word === undefined) throw new ReplyError(SYNTAX);
    return word;
  }
  /** Consumes the next argument if it is one of these. */
  oneOf<Name extends string>(...names: readonly Name[]): Name | undefined {
    return names.find((name) => this.takes(name));
  }
  /** @throws {ReplyError} when words are left. */
  end(): void {
    if (!this.isEmpty) throw new ReplyError(SYNTAX);
  }
}

/** `NUMKEYS KEY …` and what follows. @throws {ReplyError} */
export function countedKeys(
  words: readonly string[],
  errorText = "ERR numkeys should be greater than 0",
  tooMany = SYNTAX,
): { readonly keys: readonly string[]; readonly options: Options } {
  const count = parseInteger(words[0] ?? "", errorText);
  if (count < 1) throw new ReplyError(errorText);
  if (count > words.length - 1) throw new ReplyError(tooMany);
  return { keys: words.slice(1, count + 1), options: new Options(words.slice(count + 1)) };
}

/** Parses a count of 0 or more. @throws {ReplyError} */
export function parseCount(text: string, errorText = "ERR value is out of range, must be positive"): number {
  const count = parseInteger(text, errorText);
  if (count < 0) throw new ReplyError(errorText);
  return count;
}

/** Parses a time limit in seconds with a fraction. @returns ms, rounded up; 0 for no limit. @throws {ReplyError} */
export function timeoutMs(text: string): number {
  const seconds = parseFloat64(text, "ERR timeout is not a float or out of range");
  if (seconds < 0) throw new ReplyError("ERR timeout is negative");
  const ms = Math.ceil(seconds * 1_000);
  // Beyond the range of a timer.
  if (ms > 2_147_483_647) throw new ReplyError("ERR timeout is out of range");
  return ms;
}

/** Parses a time limit in ms; 0 for no limit. @throws {ReplyError} */
export function parseTimeoutMs(text: string): number {
  const ms = parseInteger(text, "ERR timeout is not an integer or out of range");
  if (ms < 0) throw new ReplyError("ERR timeout is negative");
  return Math.min(ms, DELAY_MS_MAX);
}

/** Upper bound of an expiry time, ms: the range of a 64-bit integer. */
export const TIME_MAX = 9_223_372_036_854_775_808;

const UNITS = { EX: 1_000, PX: 1, EXAT: 1_000, PXAT: 1 } as const;

/** Consumes `EX`, `PX`, `EXAT` or `PXAT` with its number. @returns the expiry time in wall ms. @throws {ReplyError} */
export function takeExpiry(options: Options, now: number, command: string): number | undefined {
  const unit = options.oneOf("EX", "PX", "EXAT", "PXAT");
  return unit === undefined ? undefined : toEnd(options.word(), { unit, now, command });
}

/** @throws {ReplyError} for an invalid or non-positive expiry time. */
export function toEnd(
  text: string,
  { unit, now, command }: { unit: keyof typeof UNITS; now: number; command: string },
): number {
  const time = parseInteger(text, NOT_AN_INTEGER);
  const end = time * UNITS[unit] + (unit.endsWith("AT") ? 0 : now);
  if (time <= 0 || end >= TIME_MAX) throw new ReplyError(`ERR invalid expire time in '${command}' command`);
  return end;
}
