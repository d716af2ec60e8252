import { drawClusterInText } from "../report/picture/cluster-text.ts";
import { describeOmitted } from "../report/words.ts";
import { CONTEXT_HEADING } from "../trace/words.ts";
import type { ClusterExplanation } from "../trace/cluster-explanation.ts";
import { describeCommonLines, listStatusLines, type GroupStatus } from "../trace/node-status.ts";
import { formatSeconds } from "../trace/units.ts";
import { pc } from "./output.ts";

/** The first screen of the page in text: the headline, the picture, the sentences, the code and the output. */
export function formatClusterExplanation(explanation: ClusterExplanation): string[] {
  const { headline, steps, context = [], stack = [], code, printed } = explanation;
  const width = Math.max(...[...steps, ...context].map(({ time }) => formatSeconds(time).length));
  const sentences = steps.map(
    ({ time, text, isBad }, i) =>
      `${i + 1}  ${pc.dim(formatSeconds(time).padStart(width))}  ${isBad ? pc.red(text) : text}`,
  );
  const label = (name: string, lines: readonly string[]): string[] =>
    lines.map((line, i) => `${(i === 0 ? name : "").padEnd("printed".length)}  ${line}`);
  const omitted = describeOmitted(explanation);
  const parts = [
    drawClusterInText(explanation),
    [...sentences, ...(omitted === undefined ? [] : [pc.dim(omitted)])],
    context.length === 0
      ? []
      : [
          `${CONTEXT_HEADING}:`,
          ...context.map(({ time, text }) => `   ${formatSeconds(time).padStart(width)}  ${text}`),
        ].map((line) => pc.dim(line)),
    [
      ...label("stack", stack),
      ...label(
        "code",
        code.map(({ file, line, role }) => `${file}:${line}  ${pc.dim(role)}`),
      ),
      ...label(
        "printed",
        printed.map(({ time, node, text }) => `${formatSeconds(time)}  ${node}  ${text}`),
      ),
    ],
  ];
  const body = parts.filter((lines) => lines.length > 0).flatMap((lines) => ["", ...lines.map((line) => `  ${line}`)]);
  return [`${pc.red("✗")} ${pc.bold(headline)}`, ...body];
}

/** The lines in which the members of a group differed just before the violation. */
export function formatStatus(status: GroupStatus): string[] {
  const names = status.rows.map(({ nodes }) => nodes.join(", "));
  const width = Math.max(...names.map(({ length }) => length));
  const rows = status.rows.flatMap((row, i) =>
    listStatusLines(row, status).map(
      (line, place) => `    ${(place === 0 ? (names[i] ?? "") : "").padEnd(width)}  ${line}`,
    ),
  );
  const common = describeCommonLines(status);
  return [
    `  Status of ${status.group} at ${formatSeconds(status.time)}  ${pc.dim(status.command)}`,
    ...rows,
    ...(common === undefined ? [] : [pc.dim(`    ${common}`)]),
  ];
}
