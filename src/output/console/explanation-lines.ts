import { truncate } from "../../trace/decoder.ts";
import type { Explanation, Row } from "../../results/explanation.ts";
import { formatSeconds } from "../../text/units.ts";
import { formatLocation } from "../../explain/code-locations.ts";
import { plural } from "../../text/words.ts";
import type { Part } from "./line-budget.ts";
import { pc } from "./output.ts";

const STEP_WIDTH = 64;
const ANSWER_WIDTH = 34;
const NAME_MAX = 56;
/** The table of steps is never cut below this, with its requests and its last line. */
const TABLE_LINES_MIN = 9;

/** The table of requests: its numbered steps, with paths that a terminal opens. */
export function listExplanationParts(explanation: Explanation): Part[] {
  const { columns, rows, contrast } = explanation;
  const steps = rows.filter((row) => row.number !== undefined || row.wait !== undefined);
  const shorten = (count: number): string[] => {
    const kept = steps.toSorted((a, b) => weighStep(a) - weighStep(b)).slice(columns.length + 1 - count);
    return formatSteps(
      explanation,
      steps.filter((row) => kept.includes(row)),
    );
  };
  const differences =
    contrast?.differences.slice(0, 1).map(({ what, here, there }) => `${what}: ${there} instead of ${here}`) ?? [];
  const passing = contrast === undefined ? [] : [`  passes   ${[contrast.run, ...differences].join("; ")}`];
  return [
    { paragraph: "head", lines: introduceLetters(explanation).map((sentence) => `  ${stripMarks(sentence)}`) },
    { paragraph: "steps", rank: "steps", linesMin: TABLE_LINES_MIN, lines: formatSteps(explanation, steps), shorten },
    { paragraph: "evidence", rank: "advice", lines: passing },
  ];
}

/** The sentences precede the table that has the tasks, so the first mention of each letter says what it stands for. */
function introduceLetters({ lede, columns }: Explanation): string[] {
  const strangers = columns.filter(({ letter }) => {
    const first = lede.find((sentence) => sentence.includes(`{${letter}}`));
    return first !== undefined && !first.startsWith(`{${letter}} is \``);
  });
  const clauses = strangers.map(({ letter, name, node }) => `${letter} is ${truncate(name, NAME_MAX)} on ${node}`);
  return clauses.length === 0 ? [...lede] : [`${clauses.join("; ")}.`, ...lede];
}

/** Of a table that is too long, the heaviest steps stay, and of equal ones the last. */
function weighStep({ isBad, type, access }: Row): number {
  return isBad ? 2 : Number(type === "fault" || access !== undefined);
}

function formatSteps({ columns, rows, omitted }: Explanation, shown: readonly Row[]): string[] {
  const times = shown.map(({ time }) => formatSeconds(time).replace(" s", ""));
  const margin = " ".repeat(Math.max(0, ...times.map(({ length }) => length)));
  const prefix = (column: number): string => `${"  ".repeat(Math.max(0, column))}${columns[column]?.letter ?? " "} `;
  const steps = shown.map((row) =>
    // A fault is no step of a task, and would read "A fault".
    truncate(
      `${row.type === "fault" ? `${prefix(row.column).replace(/\S/, " ")}fault: ` : prefix(row.column)}${row.text}`,
      STEP_WIDTH,
    ),
  );
  const answers = shown.map((row) => truncate(formatAnswer(row), ANSWER_WIDTH));
  const [stepWidth, answerWidth] = [steps, answers].map((all) => Math.max(0, ...all.map(({ length }) => length))) as [
    number,
    number,
  ];
  const more = rows.length - shown.length + omitted;
  return [
    ...columns.map(
      ({ name, body, node, note }, i) =>
        `  ${margin}  ${prefix(i)}${truncate(`${name} ${body}`.trim(), 80)}  ${pc.dim(`on ${node}${note && `, ${note}`}`)}`,
    ),
    ...shown.map((row, i) => {
      const place = formatLocation(row);
      const text = `${(times[i] ?? "").padStart(margin.length)}  ${(steps[i] ?? "").padEnd(stepWidth)}  ${(answers[i] ?? "").padEnd(answerWidth)}  `;
      return (row.isBad ? pc.red(`> ${text}${place}`.trimEnd()) : `  ${text}${place}`).trimEnd();
    }),
    ...(more === 0 ? [] : [pc.dim(`  ${margin}  ${plural(more, "more step")} in the report`)]),
  ];
}

function formatAnswer({ type, answer, wait }: Row): string {
  return wait ?? (answer !== "" && (type === "call" || type === "resumed") ? `→ ${answer}` : answer);
}

export function stripMarks(sentence: string): string {
  return sentence.replace(/\{([A-C])\}/g, "$1").replace(/\*\*|`/g, "");
}
