// The headline of an explanation: the pattern with its route, and the damage in the terms of the user's data.
import type { PatternName } from "../trace/calls/call.ts";
import type { OutcomeComparison } from "../results/comparison.ts";
import { truncateWords } from "../trace/decoder.ts";
import { describeViolation } from "../results/headline.ts";
import type { RunResult } from "../results/result.ts";
import { maskSecrets, type Disclosure } from "../text/secrets/masks.ts";
import type { Verdict, Violation } from "../results/verdict.ts";
import type { LoggedRequest } from "./request-log.ts";
import { describePoint } from "./step-text.ts";
import type { ObservedDamage } from "./damage.ts";
import { nameRoute } from "./requests.ts";
import type { Diagnosis } from "./diagnosis.ts";

const PATTERN_NAMES: Readonly<Record<PatternName, string>> = {
  "lost-update": "Lost update",
  "check-then-insert": "Check-then-insert race",
  "check-then-act": "Check-then-act race",
  "write-skew": "Write skew",
  "stale-write": "Stale write",
  "stale-snapshot": "Stale snapshot",
  deadlock: "Deadlock",
  "read-before-commit": "Read before the commit",
  "split-transaction": "Call outside its transaction",
  "open-transaction": "Transaction left open",
  "half-done": "Half-done work",
  "effect-twice": "Effect twice",
  "exhausted-pool": "Exhausted pool",
};
const DAMAGE_MAX = 90;

export interface TitleFacts {
  readonly verdict: Verdict;
  readonly result: RunResult;
  readonly damage: ObservedDamage;
  readonly disclosure: Disclosure;
}

export function namePattern({ pattern, requests: [first] }: Diagnosis): string | undefined {
  if (pattern === undefined || first === undefined) return undefined;
  return `${PATTERN_NAMES[pattern]} in ${truncateWords(maskSecrets(nameWork(first)), 48)}`;
}

function nameWork(request: LoggedRequest): string {
  if (request.kind === "start") return `the start of ${request.node}`;
  return request.kind === "tick" ? `the ${request.name}` : nameRoute(request);
}

export function createTitle(diagnosis: Diagnosis, facts: TitleFacts): string {
  const { comparison } = facts.verdict.violation ?? {};
  if (comparison !== undefined && diagnosis.pattern === undefined)
    return describeViolation(facts.verdict, facts.result, facts.disclosure);
  const pattern = namePattern(diagnosis);
  const damage = truncateWords(describeDamage(facts), DAMAGE_MAX);
  if (pattern === undefined || (diagnosis.pattern === "effect-twice" && facts.damage.kind === "twice")) return damage;
  const route = `${nameRoute(diagnosis.requests[0] as LoggedRequest)} `;
  const isAboutRoute = facts.damage.kind === "failure" && damage.startsWith(route);
  if (isAboutRoute) return `${pattern}: it ${damage.slice(route.length)}`;
  return `${pattern}: ${damage.replace(/^(The|An?|Two) /, (article) => article.toLowerCase())}`;
}

/** The id by which a rule found two effects. */
export function findRepeatedId({ expected }: Violation): string | undefined {
  const [, noun, key] = /^one (effect|line) for (?:[\w.$]+ (?="))?(.*)$/s.exec(expected) ?? [];
  // The parts of a call's key are JSON strings, of which the last may be cut short.
  const id = noun === "effect" ? key?.replace(/\\(["\\])|"/g, "$1") : key;
  return id === undefined || id.startsWith("the request") ? undefined : truncateWords(maskSecrets(id), 40);
}

function describeDamage({ verdict, result, damage, disclosure }: TitleFacts): string {
  const violation = verdict.violation as Violation;
  if (violation.comparison !== undefined)
    return (
      (disclosure.isBare ? undefined : describeDifference(violation.comparison)) ?? verdict.headline ?? verdict.title
    );
  const step = damage.steps.at(-1);
  if (damage.kind === "twice" && step !== undefined) {
    if (step.type === "point") return `"${truncateWords(describePoint(step.point, disclosure), 50)}" happened twice`;
    const id = disclosure.isBare ? undefined : findRepeatedId(violation);
    return `${truncateWords(step.call.request.kind, 48)} took effect twice${id === undefined ? "" : ` for ${id}`}`;
  }
  const inbound = damage.requests.at(-1)?.inbound?.call;
  // A state of the client, such as `request=failed`, says less than its request.
  if (
    damage.kind === "failure" &&
    inbound !== undefined &&
    damage.error === undefined &&
    verdict.checker !== "recovers"
  ) {
    const { answered, request } = inbound;
    if (verdict.checker === "requests-end" && violation.observed !== "no answer")
      return `${request.kind} was answered late`;
    const hasAnswered = answered !== undefined && answered.time <= violation.time;
    return `${request.kind} ${hasAnswered && inbound.returned ? `answered ${answered.kind ?? answered.text}` : "got no answer"}`;
  }
  return (
    (disclosure.isBare ? undefined : describeRows(violation, damage)) ?? describeViolation(verdict, result, disclosure)
  );
}

/** The first value that no order leaves. The first row has the answers. */
function describeDifference({ rows }: OutcomeComparison): string | undefined {
  const row = rows.slice(1).find(({ values }) => !values.slice(1).includes(values[0] ?? ""));
  if (row === undefined) return undefined;
  const { label } = row;
  const [own = "", ...others] = row.values;
  const stated =
    /^(new|deleted|calls) /.test(label) && /^\d+$/.test(own)
      ? `${own} ${label}`
      : `${label.replace(/^then /, "")} is ${own}`;
  return maskSecrets(`${stated} instead of ${[...new Set(others)].join(" or ")}`);
}

/** The result of a final query, with the name of its table in place of its text. */
function describeRows({ observed }: Violation, { badReads, listsOffenders }: ObservedDamage): string | undefined {
  const [, got, wanted] = /^it returned (.*); expected (.*)$/s.exec(observed) ?? [];
  const [badRead] = badReads;
  if (got === undefined || wanted === undefined || badRead === undefined) return undefined;
  const tables = [...new Set(badReads.map(({ name }) => name))].slice(0, 2).join(" and ");
  const result = badRead.result?.replace(/ AS \w+$/, "");
  if (listsOffenders)
    return maskSecrets(
      `The final check finds ${result === undefined || result === "*" ? "" : `${result} `}${got} in ${tables}`,
    );
  const isAll = badReads.length === 1 && badRead.isLoose !== true && Object.keys(badRead.where ?? {}).length === 0;
  if (result === "count(*)" && isAll)
    return `${tables} has ${got} ${got === "1" ? "row" : "rows"} instead of ${wanted}`;
  const isNamed =
    result !== undefined &&
    badReads.length === 1 &&
    /^[\w.]+(\([\w.*]+\))?$/.test(result) &&
    (isAll || !result.startsWith("count("));
  return maskSecrets(
    `${isNamed ? `${result} in ${tables} is` : `The final check of ${tables} returns`} ${got} instead of ${wanted}`,
  );
}
