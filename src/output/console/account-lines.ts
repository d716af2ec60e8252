// The account of a failure as text, for the console, failed tests, JUnit and GitHub.
import { drawClusterInText } from "../../report/picture/cluster-text.ts";
import { describeOmitted } from "../../report/words.ts";
import { CONTEXT_HEADING } from "../../text/words.ts";
import { describeCommonLines, listStatusLines, type GroupStatus } from "../../results/node-status.ts";
import { formatSeconds } from "../../text/units.ts";
import type { ReadAccount } from "../../results/account.ts";
import { listBeliefs } from "./belief-lines.ts";
import { listComparisonParts } from "./comparison-lines.ts";
import { listExplanationParts, stripMarks } from "./explanation-lines.ts";
import { keepFirst, labelLines, type Part } from "./line-budget.ts";
import { pc } from "./output.ts";

/** All that follows the headline of a failure: its figure, its steps, its code, its output and its remedy. */
export function listAccountParts(account: ReadAccount): Part[] {
  const { requests, remedy, main } = account;
  const { comparison } = main.violation;
  const advice =
    remedy === undefined ? [] : [`${stripMarks(remedy)} ${pc.dim("(a common fix, not tested on your code)")}`];
  return [
    ...(requests === undefined ? listStepParts(account) : listExplanationParts(requests)),
    ...(requests === undefined ? [] : [listContext(account), listBeliefs(account)]),
    { paragraph: "evidence", rank: "advice", lines: labelLines("remedy", advice) },
    ...(comparison === undefined ? [] : listComparisonParts(comparison, requests)),
  ];
}

/** The table of requests has its own sentence on faults. This is what other sources have added. */
function listContext({ context }: ReadAccount): Part {
  const lines = context.map(({ time, text }) => `  ${pc.dim(formatSeconds(time))}  ${text}`);
  const heading = lines.length === 0 ? [] : [pc.dim(`  ${CONTEXT_HEADING}:`)];
  return { paragraph: "evidence", lines: [...heading, ...lines] };
}

function listStepParts(account: ReadAccount): Part[] {
  const { steps, context, code, lanes, stack, printed } = account;
  const width = Math.max(...[...steps, ...context].map(({ time }) => formatSeconds(time).length));
  const sentences = steps.map(
    ({ time, text, isBad }, i) =>
      `${i + 1}  ${pc.dim(formatSeconds(time).padStart(width))}  ${isBad ? pc.red(text) : text}`,
  );
  const indent = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);
  const omitted = lanes && describeOmitted(lanes);
  const others = context.map(({ time, text }) => `   ${formatSeconds(time).padStart(width)}  ${text}`);
  const background = others.length === 0 ? [] : [`${CONTEXT_HEADING}:`, ...others].map((line) => pc.dim(line));
  const places = code.map(({ file, line, role }) => `${file}:${line}  ${pc.dim(role)}`);
  const isQuoted = ({ node, text }: (typeof printed)[number]): boolean =>
    steps.some((step) => step.text.startsWith(`${node} `) && step.text.includes(`"${text}"`));
  const output = printed
    .filter((line) => !isQuoted(line))
    .map(({ time, node, text }) => `${formatSeconds(time)}  ${node}  ${text}`);
  return [
    { paragraph: "picture", rank: "picture", lines: lanes === undefined ? [] : indent(drawClusterInText(lanes)) },
    { paragraph: "steps", lines: indent([...sentences, ...(omitted === undefined ? [] : [pc.dim(omitted)])]) },
    { paragraph: "steps", rank: "context", linesMin: 2, ...keepFirst(indent(background)) },
    listBeliefs(account),
    { paragraph: "evidence", rank: "stack", linesMin: 3, ...keepFirst(labelLines("stack", stack)) },
    { paragraph: "evidence", rank: "code", ...keepFirst(labelLines("code", places)) },
    {
      paragraph: "evidence",
      rank: "output",
      linesMin: 2,
      lines: labelLines("printed", output),
      shorten: (count) => labelLines("printed", output.slice(-count)),
    },
  ];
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
