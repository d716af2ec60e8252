// The assertions across nodes. Each keeps, for every key, the few reports that a later one could contradict.
//
// A report has the time of its call. One of a process that was paused before its effects arrives later, and is judged at that time.
import type { Micros } from "../../trace/record.ts";

export interface Report {
  readonly node: string;
  readonly time: Micros;
  /** Its content, as a short text. */
  readonly text: string;
}

interface Tenures {
  current: Report;
  /** For each earlier tenure: the first act of the next one. */
  readonly successors: Map<string, Report>;
}

export class Reports {
  readonly #agreed = new Map<string, Report>();
  readonly #tenures = new Map<string, Tenures>();
  readonly #highest = new Map<string, Report>();

  /** @returns the earlier report that this one contradicts. */
  add(kind: string, key: string, report: Report): Report | undefined {
    if (kind === "exclusive") return this.#act(key, report);
    if (kind === "monotonic") return this.#raise(key, report);
    const first = this.#agreed.getOrInsert(key, report);
    return first.text === report.text ? undefined : first;
  }

  #act(key: string, report: Report): Report | undefined {
    const tenures = this.#tenures.getOrInsertComputed(key, () => ({ current: report, successors: new Map() }));
    const { current, successors } = tenures;
    if (report.text === current.text) return undefined;
    const successor = successors.get(report.text);
    if (successor !== undefined) return report.time < successor.time ? undefined : successor;
    if (report.time < current.time) successors.set(report.text, current);
    else successors.set(current.text, (tenures.current = report));
    return undefined;
  }

  #raise(key: string, report: Report): Report | undefined {
    const highest = this.#highest.getOrInsert(key, report);
    const number = toNumber(report);
    if (number > toNumber(highest)) this.#highest.set(key, report);
    return number < toNumber(highest) && report.time >= highest.time ? highest : undefined;
  }
}

/** Whole numbers are exact at any size. */
function toNumber({ text }: Report): number | bigint {
  return /^-?\d{16,}$/.test(text) ? BigInt(text) : Number(text);
}
