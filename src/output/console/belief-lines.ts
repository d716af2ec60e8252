// The variables of the nodes at a failure, as a table with a column for each node, and the changes that led there.
import type { RunAccount } from "../../results/run-account.ts";
import { formatSeconds } from "../../text/units.ts";
import { isLabel } from "../../trace/variables.ts";
import { keepFirst, type Part } from "./line-budget.ts";
import { pc } from "./output.ts";

export function listBeliefs({ beliefs }: Pick<RunAccount, "beliefs">): Part {
  if (beliefs === undefined) return { paragraph: "beliefs", lines: [] };
  const { time, nodes, rows, changes = [] } = beliefs;
  const cells = [
    [`variables at ${formatSeconds(time)}`, ...nodes],
    ...rows.map(({ name, values, odd }) => [
      name,
      ...values.map((value, i) => (odd.includes(nodes[i] ?? "") ? `${value} *` : value)),
    ]),
  ];
  const widths = ["", ...nodes].map((_, column) => Math.max(...cells.map((row) => row[column]?.length ?? 0)));
  const [head = "", ...table] = cells.map(
    (row) => `  ${row.map((cell, i) => cell.padEnd(widths[i] ?? 0)).join("   ")}`,
  );
  const hasLabel = cells.flat().some((cell) => cell.split(/[.>]/).some(isLabel));
  const legend = `${rows.some(({ odd }) => odd.length > 0) ? "   * stands out" : ""}${hasLabel ? "   ‹…› is masked" : ""}`;
  const width = Math.max(0, ...changes.map((change) => formatSeconds(change.time).length));
  const sentences = changes.map(({ time: at, text, place }) => {
    const line = place === undefined ? "" : `  ${place.file}:${place.line}`;
    return `     ${pc.dim(formatSeconds(at).padStart(width))}  ${text}${line}`;
  });
  const title = rows.length === 0 ? "  in the code" : (head + legend).trimEnd();
  const lines = [pc.dim(title), ...table.map((row) => row.trimEnd()), ...sentences];
  return { paragraph: "beliefs", rank: "beliefs", linesMin: 2, ...keepFirst(lines) };
}
