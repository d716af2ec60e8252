// What a row of a suite has lost against its accepted result, and which changed lines are behind that. Plain data.
import type { Interval } from "../trace/annotations.ts";
import type { MetricUnit } from "./metrics.ts";
import type { Micros } from "../trace/record.ts";
import { listWords, plural } from "../text/words.ts";

const PLACES_MAX = 3;

/** A block of changed lines, with a line of context on each side. Its secrets are masked. */
export interface ShownHunk {
  /** From the working directory. */
  readonly file: string;
  /** Its first line in the working tree. For a deletion, the line that follows it. */
  readonly line: number;
  /** A removed line has no number. */
  readonly lines: readonly { readonly sign: " " | "+" | "-"; readonly number?: number; readonly text: string }[];
}

/** The result of `run --base` for one cause. */
export interface Blame {
  /** `main`, or `the base` for a commit without a name. */
  readonly base: string;
  /** `proven`: without the hunks, the row is no longer worse. `partial`: they make the base worse, but that proof is missing. */
  readonly status: "proven" | "partial" | "none";
  readonly hunks: readonly ShownHunk[];
  /** The number of hunks in the whole change. */
  readonly hunkCount: number;
  /** `file:line` of other new code that those hunks use. */
  readonly uses: readonly string[];
  /** Sentences: the proof, or why no line is blamed. */
  readonly conclusion: string;
  /** The changed packages and submodules of which the base had the branch's version, such as `ioredis 5.4.1 → 6.0.0`. */
  readonly borrowed?: readonly string[];
}

/** One cost that has grown. */
export interface GrownCost {
  readonly metric: string;
  readonly work?: string | undefined;
  readonly unit: MetricUnit;
  /** The least and the greatest accepted value. */
  readonly accepted: readonly [number, number];
  /** Its values in words, as in the message, such as `3 s`. */
  readonly before: string;
  readonly after: string;
  /** One for each timing. */
  readonly values: readonly number[];
}

export interface SketchBand extends Interval {
  readonly text: string;
}

/** The few facts of one run by which a page compares it with another run. */
export interface RunSketch {
  readonly endTime: Micros;
  readonly faults: readonly Interval[];
  /** The name of the work that is drawn, and when it succeeded and failed. */
  readonly work: string;
  readonly successes: readonly Micros[];
  readonly failures: readonly Micros[];
  /** The grown times. A metric has no place in the run unless `isPlaced`, and is then only drawn to scale. */
  readonly costs: readonly { readonly text: string; readonly spans: readonly Interval[]; readonly isPlaced: boolean }[];
  /** Locks that a fault kept from being released. */
  readonly locks: readonly SketchBand[];
}

/** Why the worst timing of a row fails the build, also if it has broken no rule. */
export interface Regression {
  /** `shop › redis is down` */
  readonly test: string;
  /** `redis is down for 30 s` */
  readonly incident: string;
  /** `Downtime rose from 3 s to 20 s` */
  readonly headline: string;
  /** Sentences. */
  readonly details: readonly string[];
  /** The id of the new failure, or else the name of the work whose cost has grown. */
  readonly subject: string;
  /** The worst comes first. */
  readonly costs: readonly GrownCost[];
  readonly updateCommand: string;
  readonly blame?: Blame;
  /** The same timing on the base of the change, and the values of the first cost at all its timings. */
  readonly onBase?: { readonly sketch: RunSketch; readonly values: readonly number[] } | undefined;
}

/** `config.js:9 and schedule.js:3` */
export function listPlaces({ hunks }: Blame): string {
  const places = hunks.map(({ file, line }) => `${file}:${line}`);
  if (places.length <= PLACES_MAX) return listWords(places);
  return listWords([...places.slice(0, PLACES_MAX - 1), `${places.length - PLACES_MAX + 1} more places`]);
}

/** `caused by config.js:6, 1 of 11 hunks` */
export function describeBlame(blame: Blame): string {
  const share = `${blame.hunks.length} of ${plural(blame.hunkCount, "hunk")}`;
  return `caused ${blame.status === "proven" ? "" : "at least in part "}by ${listPlaces(blame)}, ${share}`;
}

/** The sentences that follow the hunks. */
export function concludeBlame({ uses, conclusion, borrowed }: Blame): string {
  if (uses.length === 0) return conclusion;
  const code = `This uses new code at ${listWords(uses.slice(0, PLACES_MAX))}.`;
  return borrowed === undefined ? `${code} ${conclusion}` : `${conclusion} ${code}`;
}

/** A blame as lines of plain text. */
export function formatBlame(blame: Blame): string[] {
  if (blame.hunks.length === 0) return [blame.conclusion];
  const code = blame.hunks.flatMap(({ file, line, lines }) => [
    ...(blame.hunks.length > 1 ? [`  ${file}:${line}`] : []),
    ...lines.flatMap(({ sign, text }) => (sign === " " ? [] : `  ${sign} ${text}`)),
  ]);
  return [describeBlame(blame), ...code, concludeBlame(blame)];
}
