import type { OutcomeComparison } from "../../results/comparison.ts";
import { truncate } from "../../trace/decoder.ts";
import { pc } from "./output.ts";
import type { Explanation } from "../../results/explanation.ts";
import { keepFirst, type Part } from "./line-budget.ts";

const LABEL_WIDTH = 60;
const VALUE_WIDTH = 34;

/** The requests of a comparison unless it has an explanation, the values that differ, and the way to silence it. */
export function listComparisonParts(comparison: OutcomeComparison, explanation: Explanation | undefined): Part[] {
  const { requests, silencer } = comparison;
  const named = requests.map(
    ({ letter, text, node = "no node" }) => `    ${letter} ${truncate(text, 100)}  ${pc.dim(`on ${node}`)}`,
  );
  return [
    { paragraph: "steps", lines: explanation === undefined ? named : [] },
    { paragraph: "values", rank: "values", linesMin: 5, ...keepFirst(formatValues(comparison)) },
    { paragraph: "values", lines: [`  If this is intended, add under checks: ${silencer}`] },
  ];
}

/** The values that differ, with a column for this run and for each of its references. */
function formatValues({ headings, rows }: OutcomeComparison): string[] {
  const cells = [
    ["", ...headings],
    ...rows.map(({ label, values }) => [
      truncate(label, LABEL_WIDTH),
      ...values.map((value) => truncate(value, VALUE_WIDTH)),
    ]),
  ];
  const widths = ["", ...headings].map((_, i) => Math.max(...cells.map((row) => row[i]?.length ?? 0)));
  return cells.map((row, i) => {
    const [label = "", own = "", ...others] = row.map((cell, k) => cell.padEnd(widths[k] ?? 0));
    const isWrong = i > 0 && !row.slice(2).includes(row[1] ?? "");
    const remark = rows[i - 1]?.remark ?? "";
    const line =
      `    ${[label, isWrong ? pc.red(own) : own, ...others, remark && pc.dim(remark)].join("   ")}`.trimEnd();
    return i === 0 ? pc.dim(line) : line;
  });
}
