import type { RecordedFault } from "../../sim/faults/words.ts";
import type { Micros, RecordId } from "../../trace/record.ts";
import type { StoryLine } from "../../results/result.ts";
import { formatSeconds } from "../../text/units.ts";
import { formatCount } from "../../text/words.ts";

/** A line whose text may still grow (`X fences itself and steps down`) until the run ends. */
export interface Line {
  readonly time: Micros;
  readonly since: Micros;
  text: string;
  readonly limit: string;
  readonly record: RecordId;
  /** 0 for what breaks and heals, up to 3 for what can be left out first. */
  readonly weight: number;
  /** True if it stays although it precedes the first fault. */
  readonly isKept: boolean;
  /** The component that reacts in it, by the name of its row on the page. */
  readonly component: string | undefined;
}

/** A fault of the run, with the times at which it started and stopped. */
export interface StoryFault {
  readonly fault: RecordedFault;
  readonly startedAt: Micros;
  /** @internal */
  readonly isOfClocks?: boolean;
  /** −1 while it lasts. */
  stoppedAt: Micros;
  /** Sentence about its end; absent while it lasts, and if its end is no event of its own. */
  endLine?: Line;
}

/** A record, or a moment with the record −1. */
interface Moment {
  readonly time: Micros;
  readonly id: RecordId;
}

/** The time that a reaction may take, counted from the start of its fault. */
export function formatLimit(limit: Micros): string {
  return `(allowed: ${formatSeconds(limit)})`;
}

/** Collects the lines that the console prints about a run, each with the fault that caused it. */
export class StoryLog {
  /** The faults that have started so far, in the order of their starts. */
  readonly faults: StoryFault[] = [];
  readonly #lines: Line[] = [];
  readonly #counts = new Map<string, number>();
  /** By subject: the last line that {@link addFew} has kept, and the time of the last one that it has left out. */
  readonly #series = new Map<string, { readonly line: Line; until?: Micros; isAlike: boolean }>();
  readonly #limits: ReadonlyMap<string, Micros>;
  readonly #linesMax: number;
  readonly #alikeMax: number;

  /**
   * @param options.limits    Time limits of states after the start of a fault, by `key=value`.
   * @param options.linesMax  Lines at most. Default 24.
   * @param options.alikeMax  Lines at most about one thing, see {@link room}. Default 2.
   */
  constructor(options: {
    readonly limits?: ReadonlyMap<string, Micros>;
    readonly linesMax?: number;
    readonly alikeMax?: number;
  }) {
    this.#limits = options.limits ?? new Map();
    this.#linesMax = options.linesMax ?? 24;
    this.#alikeMax = options.alikeMax ?? 2;
  }

  /** The fault that is the likeliest reason of what happens now: the last to start. */
  get current(): StoryFault | undefined {
    return this.faults.at(-1);
  }

  /** @param options.since  Default: the time since the start of the current fault, while it lasts. */
  add(
    { time, id }: Moment,
    text: string,
    options: {
      readonly limit?: string;
      readonly since?: Micros;
      readonly weight?: number;
      readonly isKept?: boolean;
      readonly component?: string | undefined;
    } = {},
  ): Line {
    // A wrong clock seldom sets anything off while a partition lasts.
    const other = this.faults.findLast(({ stoppedAt, isOfClocks }) => stoppedAt < 0 && isOfClocks !== true);
    const cause = this.current?.isOfClocks === true ? (other ?? this.current) : this.current;
    const anchor = cause === undefined || cause.stoppedAt >= 0 ? -1 : time - cause.startedAt;
    const { limit = "", since = anchor, weight = 0, isKept = false, component } = options;
    const line = { time, since, text, limit, record: id, weight, isKept, component };
    this.#lines.push(line);
    return line;
  }

  /** Says only the first few lines about one thing. The last of them then says how many there were in all. */
  addFew(what: string, record: Moment, text: string, options?: Parameters<StoryLog["add"]>[2]): Line | undefined {
    const series = this.#series.get(what);
    const isAlike = series === undefined || (series.isAlike && series.line.text === text);
    if (this.room(what)) {
      const line = this.add(record, text, options);
      this.#series.set(what, { line, isAlike });
      return line;
    }
    if (series !== undefined) Object.assign(series, { until: record.time, isAlike });
    return undefined;
  }

  takeBack(line: Line): void {
    this.#lines.splice(this.#lines.indexOf(line), 1);
  }

  /** True for the first few lines about one subject; later ones are omitted. */
  room(what: string): boolean {
    const told = this.#counts.get(what) ?? 0;
    this.#counts.set(what, told + 1);
    return told < this.#alikeMax;
  }

  /** `(allowed: 1.000 s)` for a state (`fence=fenced`) that a scenario expects in time; `""` for none. */
  limitOf(state: string): string {
    const limit = this.#limits.get(state);
    return limit === undefined ? "" : formatLimit(limit);
  }

  /**
   * The lines in order of time, from the first fault on. If there are too many, the least important are dropped, latest
   * first.
   */
  lines(): StoryLine[] {
    const from = this.faults[0]?.startedAt ?? 0;
    let kept = this.#lines.filter((line) => line.isKept || line.time >= from);
    for (let weight = 3; weight > 0; weight--) {
      const excess = kept.length - this.#linesMax;
      if (excess <= 0) break;
      const lightest = kept.filter((line) => line.weight === weight);
      const dropped = new Set(lightest.slice(Math.max(0, lightest.length - excess)));
      kept = kept.filter((line) => !dropped.has(line));
    }
    const totals = this.#describeTotals();
    return kept
      .toSorted((a, b) => a.time - b.time)
      .map((line) => ({ ...line, text: totals.get(line) ?? line.text }))
      .map(({ time, since, text, limit, record, component }) => ({
        time,
        since,
        text,
        limit,
        record,
        ...(component === undefined ? {} : { component }),
      }));
  }

  /** The texts of the lines after which others about the same subject were left out. */
  #describeTotals(): Map<Line, string> {
    const totals = [...this.#series].flatMap(([what, { line, until, isAlike }]) => {
      if (until === undefined) return [];
      const count = `${formatCount(this.#counts.get(what) ?? 0)} ${isAlike ? "times" : "such events"} in all`;
      return [[line, `${line.text.replace(/\.$/, "")}; ${count}, until ${formatSeconds(until)}.`] as const];
    });
    return new Map(totals);
  }
}
