// The parts of docs/reference/checks.md: a section for each rule, and the rules that a live run checks.
import { jsonSchema, table, takes } from "./schema-tables.mjs";

const DISTURBANCE_WORDS = {
  "clock-rate": "a clock that runs fast or slow",
  "clock-step": "a clock that jumps or freezes",
  "process-end": "the end of a process",
  pause: "a pause",
  delay: "a fault that makes nodes or messages late",
  "disk-error": "a failed disk operation",
  "disk-fault": "any fault on the disk",
  "disk-damage": "damaged data on a disk",
  wipe: "a wiped disk",
  "lost-writes": "a server's loss of its last writes",
  "two-primaries": "a server with two primaries",
  removal: "the removal of a member",
  "start-up": "a server that does not listen yet",
  "announced-loss": "a loss that the program has announced",
  fault: "a fault on something that it needed",
};

const LIVE_KINDS = {
  safety: "only on the order of events",
  timing: "on timing",
  deadline: "on a deadline",
};

const code = (name) => `\`${name}\``;
const link = (name) => `[${code(name)}](#${name})`;

/**
 * @param checkers  The rules that `checks` can list.
 * @param unlisted  The rules that a run adds by itself, and the assumptions of the rules about states.
 */
export function rulesParts({ checkers, packs, unlisted, schema }) {
  const packOf = ({ name }) => packs.find((pack) => pack.checkers?.some((one) => one.name === name))?.name;
  const sectionsOf = (pack) => checkers.filter((one) => packOf(one) === pack).flatMap(formatRule);
  const added = unlisted.filter(({ rule }) => rule !== undefined);
  const ofWorkloads = packs.flatMap(({ workloads = [] }) => workloads.flatMap(({ rules = [] }) => rules));
  const ofWorkloadsOnly = [...new Set(ofWorkloads)].filter((rule) => !checkers.some(({ name }) => name === rule.name));
  return {
    ...stateRulesParts(schema, unlisted),
    rules: sectionsOf(undefined),
    addedRules: added.flatMap(formatRule),
    workloadRules: ofWorkloadsOnly.flatMap(formatRule),
    assumptions: formatAssumptions([...unlisted, ...checkers, ...ofWorkloadsOnly]),
    liveRules: formatLiveRules([...checkers, ...added, ...ofWorkloadsOnly]),
    ...Object.fromEntries(packs.map(({ name }) => [`rules ${name}`, sectionsOf(name)])),
  };
}

/** A heading, the promise, its details, and whether it tolerates any violation. */
function formatRule({ name, rule, details = [], assumptions = [], forRegisters }) {
  const ofRegisters = forRegisters?.rule;
  const items =
    ofRegisters === undefined
      ? details
      : [
          ...details,
          `For a workload that records the history \`register\`, such as HTTP steps with \`as\`, the promise is this: ${ofRegisters}`,
        ];
  return [
    `#### ${code(name)}`,
    assumptions.length === 0 ? rule : `${rule} It has [assumptions](#assumptions).`,
    ...(items.length === 0 ? [] : [items.map((item) => `- ${item}`).join("\n")]),
  ];
}

/** One row for each assumption, with the rules that make it. */
function formatAssumptions(rules) {
  const uses = rules.flatMap(({ name, assumptions = [] }) =>
    assumptions.map((one) => ({
      name,
      cells: [one.text, one.brokenBy.map(nameDisturbance).join("; "), describeResult(one)],
    })),
  );
  const rows = [...Map.groupBy(uses, ({ cells }) => cells.join()).values()].map((same) => [
    [...new Set(same.map(({ name }) => link(name)))].join(", "),
    ...same[0].cells,
  ]);
  return table(["rules", "assumption", "broken by", "the run then"], rows);
}

function nameDisturbance(kind) {
  if (!Object.hasOwn(DISTURBANCE_WORDS, kind))
    throw new Error(`scripts/reference/rules.mjs has no words for "${kind}".`);
  return DISTURBANCE_WORDS[kind];
}

function describeResult({ isExpected, coveredBy }) {
  if (isExpected) return "passes";
  if (coveredBy === undefined) return "has a warning";
  const conditions = coveredBy.map((rules) => `${[rules].flat().map(code).join(" or ")} passes`);
  return `has a warning, unless ${conditions.join(", and ")}`;
}

function formatLiveRules(rules) {
  const rows = Object.entries(LIVE_KINDS).map(([kind, words]) => [
    `${words} (${code(kind)})`,
    rules
      .filter(({ live }) => live === kind)
      .map(({ name }) => link(name))
      .join(", "),
  ]);
  return table(["the rule depends", "rules"], rows);
}

/** The rules that take arguments, from the schema that checks them. */
function stateRulesParts(schema, unlisted) {
  const top = jsonSchema(schema);
  const entries = top.properties.checks.anyOf.flatMap(({ items }) => items?.anyOf ?? []);
  // `isolation` stands with the rules of its pack.
  const all = Object.entries(entries.find(({ properties }) => properties !== undefined).properties);
  const isAboutCalls = ([name]) =>
    ["at-most-once", "leads-to", "keeps-coming", "serializable", "atomic"].includes(name);
  const kinds = all.filter((rule) => rule[0] !== "isolation" && !isAboutCalls(rule));
  const toSection = ([name, { description, anyOf = [] }]) => {
    const [rule, ...details] = description.split(/(?<=\.) /);
    // The table of options lacks those of a rule that may also be given a name alone.
    const limit = anyOf.find(({ properties }) => properties?.within?.description)?.properties.within.description;
    if (limit !== undefined) details.push(`\`within\`: ${limit}`);
    return formatRule({ ...unlisted.find((one) => one.name === name), name, rule, details });
  };
  return {
    stateRules: kinds.flatMap(toSection),
    callRules: all.filter(isAboutCalls).flatMap(toSection),
    stateOptions: formatStateOptions(kinds),
  };
}

function formatStateOptions(kinds) {
  const words = new Map();
  // A rule about the values of one state takes only its name, which the text of the page explains.
  for (const [kind, { properties = {}, required = [] }] of kinds)
    for (const [word, field] of Object.entries(properties)) {
      // In the other rules, `fresh` and `per` are names of states.
      const isState = (word === "fresh" && kind !== "eventually") || (word === "per" && kind !== "at-most-one");
      if (field.not !== undefined || isState) continue;
      const known = words.get(word) ?? { field, kinds: [] };
      known.kinds.push(`${code(kind)}${required.includes(word) ? " (required)" : ""}`);
      words.set(word, known);
    }
  return table(
    ["option", "takes", "meaning", "for the rules"],
    [...words].map(([word, { field, kinds: own }]) => [
      code(word),
      { fresh: "boolean", per: "text" }[word] ?? takes(field),
      field.description,
      own.join(", "),
    ]),
  );
}
