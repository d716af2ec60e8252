// Judges recorded timings as a team would: it accepts one variant of a program, and runs another one against that.
import { readFileSync } from "node:fs";
import { formatAccepted, parseAccepted } from "../../../src/suite/accepted-file.ts";
import { countNeededTimings, judgeRow, type RowContext } from "../../../src/suite/judge-row.ts";
import { listNeverSeen } from "../../../src/suite/ranges.ts";
import { updateCost } from "../../../src/suite/row-cost.ts";
import type { Accepted } from "../../../src/suite/suite.ts";
import { unpackRow, type RecordedRow } from "./recording.ts";

export function readRecording(file: string | URL): RecordedRow[] {
  const lines = readFileSync(file, "utf8").split("\n");
  return lines.flatMap((line) => (line === "" ? [] : (JSON.parse(line) as RecordedRow)));
}

function judge(recorded: RecordedRow, accepted: Accepted | undefined) {
  const { row: name, timings, requestRate, length, lengthMax } = recorded;
  const row = { name, title: name, target: "", timings, length, lengthMax };
  const margins = { own: {}, requestRate, neverSeen: listNeverSeen(accepted) };
  const context: RowContext = { accepted, margins, isStrict: false, isUpdate: accepted === undefined };
  const outcomes = unpackRow(recorded);
  const needed = countNeededTimings(row, outcomes.slice(0, timings), context);
  return { ...judgeRow(row, outcomes.slice(0, needed), context), margins };
}

function accept(table: readonly RecordedRow[]): Accepted {
  const costs = table.flatMap((recorded) => {
    const { cost, margins } = judge(recorded, undefined);
    return cost ? [[recorded.row, updateCost(undefined, cost, { hasMoved: true, margins })] as const] : [];
  });
  return parseAccepted(formatAccepted(new Map(costs)), "a.accepted");
}

/** By the programs' own logs: the mean outage of some row has grown by more than a second, and by more than a tenth. */
function hasGrown(before: readonly RecordedRow[], after: readonly RecordedRow[]): boolean {
  return after.some(({ row, truth }) => {
    const old = before.find((other) => other.row === row)?.truth ?? Infinity;
    return truth - old > Math.max(1, old / 10);
  });
}

/** Each harmless variant is accepted in turn, and every other variant is run against it. */
export function scoreRecording(rows: readonly RecordedRow[]) {
  const comparisons = [...Map.groupBy(rows, ({ program }) => program)].flatMap(([program, own]) => {
    const tables = [...Map.groupBy(own, ({ shift }) => shift).values()];
    return tables
      .filter(([first]) => first?.factor === 1)
      .flatMap((before) => {
        const accepted = accept(before);
        return tables
          .filter((after) => after !== before)
          .map((after) => {
            const red = after.map((row) => judge(row, accepted)).filter(({ exitCode }) => exitCode !== 0);
            const reasons = red.map(
              ({ name, change, differences }) => `${program}, ${name}: ${differences.join("; ") || change}`,
            );
            return {
              program,
              factor: after[0]?.factor,
              hasGrown: hasGrown(before, after),
              rows: after.length,
              reasons,
            };
          });
      });
  });
  const count = (some: typeof comparisons) => ({
    red: some.filter(({ reasons }) => reasons.length > 0).length,
    of: some.length,
  });
  const grown = (factor: number) => comparisons.filter((one) => one.factor === factor && one.hasGrown);
  const harmless = comparisons.filter(({ factor }) => factor === 1);
  const steady = rows.filter(({ factor }) => factor === 1);
  const sum = (numbers: number[]) => numbers.reduce((total, number) => total + number, 0);
  return {
    harmless: { ...count(harmless), rows: sum(harmless.map((one) => one.rows)) },
    longerByHalf: count(grown(1.5)),
    doubled: count(grown(2)),
    fourfold: count(grown(4)),
    /** The timings of `--update`, as a multiple of the planned ones. */
    updateCost: sum(steady.map((row) => judge(row, undefined).ran)) / sum(steady.map(({ timings }) => timings)),
    falseAlarms: harmless.flatMap(({ reasons }) => reasons),
    misses: grown(2).flatMap(({ program, reasons }) => (reasons.length === 0 ? program : [])),
  };
}
