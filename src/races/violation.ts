// A judgement as a violation: one sentence, and a table of the values that differ.
import type { ComparedRow, OutcomeComparison } from "../results/comparison.ts";
import type { Violation } from "../results/verdict.ts";
import type { ListRuleName } from "../lab/scenario/list-rules.ts";
import { compareData, isViolation } from "./compare.ts";
import type { Observation } from "./experiment.ts";
import type { ExperimentVerdict } from "./references.ts";
import { listRows } from "./table.ts";
import { assert } from "../ports/errors.ts";

const ROWS_MAX = 8;
const NAME_MAX = 40;

/** Such as `POST /orders twice`. */
export function namePair([a, b]: readonly { readonly name: string }[]): string {
  return a?.name === b?.name ? `${a?.name ?? ""} twice` : `${a?.name ?? ""} with ${b?.name ?? ""}`;
}

export function describeViolation(rule: ListRuleName, judgement: ExperimentVerdict): Violation {
  const { observation, shown, nearest, tolerance, level } = judgement;
  assert(isViolation(level), "only a violation is described as one", { level });
  const observations = [observation, ...shown.map(([, one]) => one)];
  const subject = level === "read" ? level : "data";
  const all = listRows(observations, tolerance, subject);
  // A value that one of the orders leaves too says least.
  const isAlone = ({ values: [own, ...others] }: ComparedRow): boolean => !others.includes(own ?? "");
  const rows = [...all.filter(isAlone), ...all.filter((row) => !isAlone(row))].slice(0, ROWS_MAX);
  const locations = [...new Set(listRows([observation, nearest], tolerance, subject).map(({ location }) => location))];
  const statuses = observations.map(({ answers }) => answers.flatMap((one) => one?.status ?? []).join(", ") || "–");
  const sent = observation.answers.slice(0, rule === "atomic" ? 1 : 2);
  const comparison: OutcomeComparison = {
    headline: writeHeadline(rule, judgement, locations),
    requests: sent.flatMap((one, i) =>
      one === undefined
        ? []
        : {
            letter: "AB".charAt(i),
            text: one.request,
            ...(one.node && one.call && { node: one.node, call: one.call }),
          },
    ),
    ...(observation.hitCall !== undefined && { hitCall: observation.hitCall }),
    headings: [rule === "atomic" ? "interrupted" : "at once", ...shown.map(([heading]) => heading)],
    rows: [{ label: "answers", values: statuses, remark: "" }, ...rows.map(({ location: _, ...row }) => row)],
    places: locations,
    silencer: formatSilencer(rule, locations),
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
    ...observation.end,
    nodes: [...new Set(comparison.requests.flatMap(({ node }) => node ?? []))],
    message: `${comparison.headline}. ${detail}.`,
    expected: `${first.label}: ${expected}`,
    observed: `${first.label}: ${observed}`,
    comparison,
  };
}

/** One sentence without a full stop, about an observation whose data are those of an order. */
export function describeWarning({ level, observation, shown, tolerance }: ExperimentVerdict): string {
  const format = ({ answers }: Observation): string => answers.map((answer) => answer?.status).join(" and ");
  const what =
    level === "accepted" ? "both are accepted" : level === "denied" ? "a refused request takes effect" : "one fails";
  const orders = [...new Set(shown.map(([, one]) => format(one)))].join(", or ");
  return `${namePair(tolerance.requests)}: ${what}, with ${format(observation)} at once, but ${orders} in turn`;
}

/** The entry of `checks` that ignores these locations, in YAML. */
export function formatSilencer(rule: ListRuleName, locations: readonly string[]): string {
  const quote = (location: string): string => (/^\w[\w ./-]*$/.test(location) ? location : JSON.stringify(location));
  return `{ ${rule}: { ignore: [${locations.map(quote).join(", ")}] } }`;
}

function writeHeadline(
  rule: ListRuleName,
  { observation, shown, tolerance, level, extra, missing }: ExperimentVerdict,
  locations: readonly string[],
): string {
  const [a = "", b = ""] = tolerance.requests.map(({ name }) => keepEndOfPath(name));
  if (rule === "atomic") {
    const twice = shown[1]?.[1];
    const rest = twice && compareData(observation, twice, tolerance);
    return rest?.extra.length === 0 && rest.missing.length === 0 && level === "data"
      ? `A fault makes ${a} take effect twice`
      : `A fault leaves ${a} half done`;
  }
  const isOneText = observation.answers[0]?.request === observation.answers[1]?.request;
  const isOneRoute = a === b;
  const subject = isOneRoute
    ? `${a}, sent ${isOneText ? "twice" : "by two clients"} at once,`
    : `${a} and ${b}, sent at once,`;
  const leave = isOneRoute ? "leaves" : "leave";
  if (level === "read") return `${subject} ${leave} ${keepEndOfPath(locations[0] ?? "a read")} with a wrong answer`;
  const isOutside = [...extra, ...missing].every(({ change }) => change.holds === "effects");
  return isOutside
    ? `${subject} ${isOneRoute ? "has" : "have"} effects that no order has`
    : `${subject} ${leave} data that no order leaves`;
}

/** A long path keeps its end: `POST …/production/on`. */
function keepEndOfPath(name: string): string {
  const [, method, end] = /^(\S+) \S+?(\/.{1,28})$/.exec(name) ?? [];
  return name.length <= NAME_MAX || end === undefined ? name : `${method ?? ""} …${end}`;
}
