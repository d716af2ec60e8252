// Start here. `run --coverage` adds up what `count.ts` has seen in each process, and names the error handlers that never ran.
import { byCodeUnit } from "../../data/plain.ts";
import { relative } from "../../text/paths.ts";
import { plural } from "../../text/words.ts";

/** Set for the workers of a command that measures coverage. */
export const COVERAGE_VARIABLE = "FAULTLINE_COVERAGE";

export interface Place {
  readonly line: number;
  readonly column: number;
  /** How often depends on the runs that each worker repeats, so only this is kept. */
  readonly hasRun: boolean;
}

/** Plain data. */
export interface FileCoverage {
  readonly path: string;
  /** The start of each statement. */
  readonly lines: readonly Place[];
  readonly handlers: readonly Place[];
}

export type Coverage = readonly FileCoverage[];

export class CoverageSum {
  readonly #files = new Map<string, Record<"lines" | "handlers", Map<string, Place>>>();

  add(coverage: Coverage): void {
    for (const file of coverage) {
      const sum = this.#files.getOrInsertComputed(relative(".", file.path), () => ({
        lines: new Map<string, Place>(),
        handlers: new Map<string, Place>(),
      }));
      for (const kind of ["lines", "handlers"] as const)
        for (const place of file[kind]) {
          const key = `${place.line} ${place.column}`;
          if (sum[kind].get(key)?.hasRun !== true) sum[kind].set(key, place);
        }
    }
  }

  /** Each handler is a branch. */
  formatLcov(): string {
    const records = this.#list().flatMap(({ path, lines, handlers }) => {
      const ran = new Map<number, boolean>();
      for (const { line, hasRun } of lines) ran.set(line, hasRun || ran.get(line) === true);
      // A reader of the format needs a count for the line of each branch.
      for (const { line, hasRun } of handlers) if (!ran.has(line)) ran.set(line, hasRun);
      return [
        "TN:",
        `SF:${path}`,
        ...handlers.map(({ line, hasRun }, i) => `BRDA:${line},0,${i},${Number(hasRun)}`),
        `BRF:${handlers.length}`,
        `BRH:${handlers.filter(({ hasRun }) => hasRun).length}`,
        ...[...ran].sort(([a], [b]) => a - b).map(([line, hasRun]) => `DA:${line},${Number(hasRun)}`),
        `LF:${ran.size}`,
        `LH:${[...ran.values()].filter(Boolean).length}`,
        "end_of_record",
      ];
    });
    return records.map((line) => `${line}\n`).join("");
  }

  describeHandlers(): string[] {
    const files = this.#list();
    if (files.length === 0) return ["No file of the project ran in Node.js, so nothing was counted."];
    const all = files.flatMap(({ path, handlers }) => handlers.map((place) => ({ ...place, path })));
    const idle = all.filter(({ hasRun }) => !hasRun).map(({ path, line }) => `  ${path}:${line}`);
    const share = `${all.length - idle.length} of ${plural(all.length, "error handler")} ran.`;
    return idle.length === 0 ? [share] : [`${share} These never did:`, ...idle];
  }

  #list(): FileCoverage[] {
    const sort = (places: Map<string, Place>): Place[] =>
      [...places.values()].sort((a, b) => a.line - b.line || a.column - b.column);
    const files = [...this.#files].sort(([a], [b]) => byCodeUnit(a, b));
    return files.map(([path, { lines, handlers }]) => ({ path, lines: sort(lines), handlers: sort(handlers) }));
  }
}
