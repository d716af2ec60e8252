// The headline of an explanation: the pattern with its route, and the damage in the terms of the user's data.
import type { PatternName } from "../trace/calls/call.ts";
import type { OutcomeComparison } from "../trace/comparison.ts";
import { truncateWords } from "../trace/decoder.ts";
import { describeViolation } from "../trace/headline.ts";
import type { RunResult } from "../trace/result.ts";
import { maskSecrets, type Disclosure } from "../trace/secrets/masks.ts";
import type { Verdict, Violation } from "../trace/verdict.ts";
import type { Request } from "./request-log.ts";
import { describeCall, describePoint } from "./step-text.ts";
import type { Damage } from "./damage.ts";
import { nameRoute } from "./requests.ts";
import type { Story } from "./story.ts";

const PATTERNS: Readonly<Record<PatternName, { readonly name: string; readonly remedy?: string }>> = {
  "lost-update": { name: "Lost update" },
  "check-then-insert": { name: "Check-then-insert race" },
  "check-then-act": { name: "Check-then-act race" },
  "write-skew": { name: "Write skew" },
  "stale-write": {
    name: "Stale write",
    remedy:
      "Write the copy only if its source is unchanged: compare a version, or hold a lock from the read to the write.",
  },
  deadlock: { name: "Deadlock" },
  "read-before-commit": { name: "Read before the commit" },
  "split-transaction": { name: "Call outside its transaction" },
  "open-transaction": { name: "Transaction left open" },
  "half-done": {
    name: "Half-done work",
    remedy:
      "Make both changes in one transaction. Or record the intention first, and repeat the rest until it is done.",
  },
  "effect-twice": {
    name: "Effect twice",
    remedy: "Give all attempts one idempotency key, and let the receiver refuse the second.",
  },
  "exhausted-pool": {
    name: "Exhausted pool",
    remedy:
      "Release each connection on every path, in `finally`. While you hold one, use it and do not ask the pool for another.",
  },
};
const DAMAGE_MAX = 90;

export interface Titled {
  readonly verdict: Verdict;
  readonly result: RunResult;
  readonly damage: Damage;
  readonly disclosure: Disclosure;
}

/** The advice of the protocol, or else that which holds for all. */
export function findRemedy({ pattern, cause }: Story): string | undefined {
  return pattern && (cause?.call.decoder.remedies?.[pattern] ?? PATTERNS[pattern].remedy);
}

export function namePattern({ pattern, requests: [first] }: Story): string | undefined {
  if (pattern === undefined || first === undefined) return undefined;
  const route =
    first.kind === "start"
      ? `the start of ${first.node}`
      : first.kind === "tick"
        ? `the ${first.name}`
        : nameRoute(first);
  return `${PATTERNS[pattern].name} in ${truncateWords(maskSecrets(route), 48)}`;
}

export function createTitle(story: Story, titled: Titled): string {
  const { comparison } = titled.verdict.violation ?? {};
  if (comparison !== undefined && story.pattern === undefined)
    return describeViolation(titled.verdict, titled.result, titled.disclosure);
  const pattern = namePattern(story);
  const damage = truncateWords(describeDamage(titled), DAMAGE_MAX);
  if (pattern === undefined || (story.pattern === "effect-twice" && titled.damage.kind === "twice")) return damage;
  const route = `${nameRoute(story.requests[0] as Request)} `;
  const isAboutRoute = titled.damage.kind === "failure" && damage.startsWith(route);
  return `${pattern}: ${isAboutRoute ? `it ${damage.slice(route.length)}` : damage.replace(/^(The|An?|Two) /, (article) => article.toLowerCase())}`;
}

/** The id by which a rule found two effects. */
export function findRepeatedId({ expected }: Violation): string | undefined {
  const id = /^one (?:effect|line) for (?:[\w.$]+ (?="))?(.*)$/s.exec(expected)?.[1]?.replaceAll('"', "");
  return id === undefined || id.startsWith("the request") ? undefined : truncateWords(maskSecrets(id), 40);
}

function describeDamage({ verdict, result, damage, disclosure }: Titled): string {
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
  if (verdict.checker === "linearizable" && inbound?.answered !== undefined && damage.kind === "data")
    return `${truncateWords(describeCall(inbound, disclosure), 40)} gave an answer that no order of the requests explains`;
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
  const { label, values: [own = "", ...others] = [] } =
    rows.slice(1).find(({ values }) => !values.slice(1).includes(values[0] ?? "")) ?? {};
  if (label === undefined) return undefined;
  const stated =
    /^(new|deleted|calls) /.test(label) && /^\d+$/.test(own)
      ? `${own} ${label}`
      : `${label.replace(/^then /, "")} is ${own}`;
  return maskSecrets(`${stated} instead of ${[...new Set(others)].join(" or ")}`);
}

/** The result of a final query, with the name of its table in place of its text. */
function describeRows({ observed }: Violation, { probes, listsOffenders }: Damage): string | undefined {
  const [, got, wanted] = /^it returned (.*); expected (.*)$/s.exec(observed) ?? [];
  const [probe] = probes;
  if (got === undefined || wanted === undefined || probe === undefined) return undefined;
  const tables = [...new Set(probes.map(({ name }) => name))].slice(0, 2).join(" and ");
  const result = probe.result?.replace(/ AS \w+$/, "");
  if (listsOffenders)
    return maskSecrets(
      `The final check finds ${result === undefined || result === "*" ? "" : `${result} `}${got} in ${tables}`,
    );
  const isAll = probes.length === 1 && probe.isLoose !== true && Object.keys(probe.where ?? {}).length === 0;
  if (result === "count(*)" && isAll)
    return `${tables} has ${got} ${got === "1" ? "row" : "rows"} instead of ${wanted}`;
  const isNamed =
    result !== undefined &&
    probes.length === 1 &&
    /^[\w.]+(\([\w.*]+\))?$/.test(result) &&
    (isAll || !result.startsWith("count("));
  return maskSecrets(
    `${isNamed ? `${result} in ${tables} is` : `The final check of ${tables} returns`} ${got} instead of ${wanted}`,
  );
}
