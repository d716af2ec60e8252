// A judgement as a violation: one sentence, and a table of the values that differ.
import type { ComparedRow, OutcomeComparison } from "../trace/comparison.ts";
import type { Violation } from "../trace/verdict.ts";
import type { ListRuleName } from "../lab/scenario/list-rules.ts";
import { compareData } from "./compare.ts";
import type { Outcome } from "./experiment.ts";
import type { Judgement } from "./references.ts";
import { listRows } from "./table.ts";

const ROWS_MAX = 8;
const NAME_MAX = 40;

/** Such as `POST /orders twice`. */
export function namePair([a, b]: readonly { readonly name: string }[]): string {
  return a?.name === b?.name ? `${a?.name ?? ""} twice` : `${a?.name ?? ""} with ${b?.name ?? ""}`;
}

export function describeViolation(rule: ListRuleName, judgement: Judgement): Violation {
  const { outcome, shown, nearest, tolerance, level } = judgement;
  const outcomes = [outcome, ...shown.map(([, one]) => one)];
  const subject = level === "read" ? level : "data";
  const all = listRows(outcomes, tolerance, subject);
  // A value that one of the orders leaves too says least.
  const isAlone = ({ values: [own, ...others] }: ComparedRow): boolean => !others.includes(own ?? "");
  const rows = [...all.filter(isAlone), ...all.filter((row) => !isAlone(row))].slice(0, ROWS_MAX);
  const places = [...new Set(listRows([outcome, nearest], tolerance, subject).map(({ place }) => place))];
  const statuses = outcomes.map(({ answers }) => answers.flatMap((one) => one?.status ?? []).join(", ") || "–");
  const sent = outcome.answers.slice(0, rule === "atomic" ? 1 : 2);
  const comparison: OutcomeComparison = {
    headline: writeHeadline(rule, judgement, places),
    requests: sent.flatMap((one, i) =>
      one === undefined
        ? []
        : {
            letter: "AB".charAt(i),
            text: one.request,
            ...(one.node && one.call && { node: one.node, call: one.call }),
          },
    ),
    ...(outcome.hitCall !== undefined && { hitCall: outcome.hitCall }),
    headings: [rule === "atomic" ? "interrupted" : "at once", ...shown.map(([heading]) => heading)],
    rows: [{ label: "answers", values: statuses, remark: "" }, ...rows.map(({ place: _, ...row }) => row)],
    places,
    silencer: formatSilencer(rule, places),
  };
  const [first = comparison.rows[0] as ComparedRow] = rows;
  const [observed = "", ...others] = first.values;
  const expected = [...new Set(others)].join(" or ");
  const detail = others.includes(observed)
    ? `Each order explains a part of it: ${rows
        .map(({ label, values }) => `${label} is ${values[0] ?? ""}`)
        .slice(0, 3)
        .join(", and ")}`
    : `${first.label}: ${observed} instead of ${expected}`;
  return {
    ...outcome.end,
    nodes: [...new Set(comparison.requests.flatMap(({ node }) => node ?? []))],
    message: `${comparison.headline}. ${detail}.`,
    expected: `${first.label}: ${expected}`,
    observed: `${first.label}: ${observed}`,
    comparison,
  };
}

/** One sentence without a full stop, about an outcome whose data are those of an order. */
export function describeWarning({ level, outcome, shown, tolerance }: Judgement): string {
  const format = ({ answers }: Outcome): string => answers.map((answer) => answer?.status).join(" and ");
  const what =
    level === "accepted" ? "both are accepted" : level === "denied" ? "a refused request takes effect" : "one fails";
  const orders = [...new Set(shown.map(([, one]) => format(one)))].join(", or ");
  return `${namePair(tolerance.requests)}: ${what}, with ${format(outcome)} at once, but ${orders} in turn`;
}

/** The entry of `checks` that ignores these places, in YAML. */
export function formatSilencer(rule: ListRuleName, places: readonly string[]): string {
  const quote = (place: string): string => (/^\w[\w ./-]*$/.test(place) ? place : JSON.stringify(place));
  return `{ ${rule}: { ignore: [${places.map(quote).join(", ")}] } }`;
}

function writeHeadline(
  rule: ListRuleName,
  { outcome, shown, tolerance, level, extra, missing }: Judgement,
  places: readonly string[],
): string {
  const [a = "", b = ""] = tolerance.requests.map(({ name }) => shorten(name));
  if (rule === "atomic") {
    const [, [, twice] = []] = shown;
    const rest = twice && compareData(outcome, twice, tolerance);
    return rest?.extra.length === 0 && rest.missing.length === 0 && level === "data"
      ? `A fault makes ${a} take effect twice`
      : `A fault leaves ${a} half done`;
  }
  const isOneText = outcome.answers[0]?.request === outcome.answers[1]?.request;
  const [subject, s] =
    a === b
      ? [`${a}, sent ${isOneText ? "twice" : "by two clients"} at once,`, "s"]
      : [`${a} and ${b}, sent at once,`, ""];
  if (level === "read") return `${subject} leave${s} ${shorten(places[0] ?? "a read")} with a wrong answer`;
  const isOutside = [...extra, ...missing].every(({ change }) => change.holds === "effects");
  return isOutside
    ? `${subject} ${s ? "has" : "have"} effects that no order has`
    : `${subject} leave${s} data that no order leaves`;
}

/** A long path keeps its end: `POST …/production/on`. */
function shorten(name: string): string {
  const [, method, end] = /^(\S+) \S+?(\/.{1,28})$/.exec(name) ?? [];
  return name.length <= NAME_MAX || end === undefined ? name : `${method ?? ""} …${end}`;
}
