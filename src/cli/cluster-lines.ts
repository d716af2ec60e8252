import { drawClusterInText } from "../report/picture/cluster-text.ts";
import { describeOmitted } from "../report/words.ts";
import type { ClusterExplanation } from "../trace/cluster-explanation.ts";
import { formatSeconds } from "../trace/units.ts";
import { pc } from "./output.ts";

/** The first screen of the page in text: the headline, the picture, the sentences, the code and the output. */
export function formatClusterExplanation(explanation: ClusterExplanation): string[] {
  const { headline, steps, code, printed } = explanation;
  const width = Math.max(...steps.map(({ time }) => formatSeconds(time).length));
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
    [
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
