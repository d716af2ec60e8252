import { SEED_PATTERN } from "../sim/kernel/rng.ts";
import { ScenarioError } from "../lab/scenario/problems.ts";

/** An ordered list of seeds; ranges are not expanded in memory. */
export interface SeedList {
  /** Canonical text: `1..2000`, `7,12,30..40`. Equal lists have equal texts. */
  readonly text: string;
  readonly count: number;
  /** @param place  0 … count − 1. */
  at(place: number): string;
}

interface SeedRange {
  readonly from: number;
  readonly count: number;
  /** A seed that is no number of a range. */
  readonly name?: string;
}

const RANGE = /^(0|[1-9]\d*)\.\.(0|[1-9]\d*)$/;
const NUMBER = /^(0|[1-9]\d*)$/;

/** Limit on the seeds of a sweep, which keeps run numbers exact. */
const COUNT_MAX = 1_000_000_000;

/**
 * Reads `1..2000`, `7`, `7,nightly-3,30..40`. Both ends of a range belong to it.
 *
 * @throws {ScenarioError} `SEEDS` for anything else, and for a seed that is named twice.
 */
export function parseSeeds(text: string): SeedList {
  const parts: SeedRange[] = [];
  for (const piece of text.split(",").map((one) => one.trim())) {
    const [, from, to] = /^(\d+)-(\d+)$/.exec(piece) ?? [];
    if (Number(from) < Number(to)) throw bad(text, `a range with two dots, such as ${String(from)}..${String(to)}`);
    const part = parseRange(piece);
    if (part === undefined) throw bad(text, "ranges and seeds, such as 1..2000 or 7,nightly-3,30..40");
    const last = parts.at(-1);
    // Neighbours become one range, so that a list is written in one way.
    if (
      last !== undefined &&
      last.name === undefined &&
      part.name === undefined &&
      last.from + last.count === part.from
    )
      parts[parts.length - 1] = { from: last.from, count: last.count + part.count };
    else parts.push(part);
  }
  const count = parts.reduce((sum, part) => sum + part.count, 0);
  if (count > COUNT_MAX) throw bad(text, `at most ${String(COUNT_MAX)} seeds`);
  if (hasTwice(parts)) throw bad(text, "each seed once");
  return { text: parts.map(textOf).join(","), count, at: (place) => seedAt(parts, place) };
}

function parseRange(piece: string): SeedRange | undefined {
  const range = RANGE.exec(piece);
  if (range !== null) {
    const from = Number(range[1]);
    const to = Number(range[2]);
    return Number.isSafeInteger(to) && from <= to ? { from, count: to - from + 1 } : undefined;
  }
  if (!SEED_PATTERN.test(piece) || piece.includes("..")) return undefined;
  if (NUMBER.test(piece) && Number.isSafeInteger(Number(piece))) return { from: Number(piece), count: 1 };
  return { from: 0, count: 1, name: piece };
}

function hasTwice(parts: readonly SeedRange[]): boolean {
  const names = parts.flatMap(({ name }) => (name === undefined ? [] : [name]));
  if (new Set(names).size < names.length) return true;
  const ranges = parts.filter(({ name }) => name === undefined).toSorted((a, b) => a.from - b.from);
  return ranges.some((range, i) => {
    const next = ranges[i + 1];
    return next !== undefined && range.from + range.count > next.from;
  });
}

function textOf({ from, count, name }: SeedRange): string {
  return name ?? (count === 1 ? String(from) : `${String(from)}..${String(from + count - 1)}`);
}

function seedAt(parts: readonly SeedRange[], place: number): string {
  let left = place;
  for (const part of parts) {
    if (left < part.count) return part.name ?? String(part.from + left);
    left -= part.count;
  }
  throw new RangeError(`Invalid index ${String(place)} of a seed.`);
}

function bad(text: string, expected: string): ScenarioError {
  return new ScenarioError({
    code: "SEEDS",
    file: "--seeds",
    message: "Invalid seeds.",
    expected,
    got: JSON.stringify(text),
  });
}
