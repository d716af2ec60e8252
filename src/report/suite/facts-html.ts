// The last section of the suite page: folded tables of the rules, the assertions, the storms, the faults and the coverage of each scenario.
import { formatCount, plural } from "../../text/words.ts";
import { escapeHtml } from "../page/escape.ts";
import type { SuiteFact, SuiteModel } from "./suite-model.ts";
import { commandHtml, filterAttributes, iconHtml, LOW_SHARE } from "./suite-parts.ts";
import { describeStorms, sumStorms } from "../../results/storms.ts";

type Table = "rules" | "properties" | "storms" | "faults" | "coverage";

const NAMES_SHOWN = 2;

export function factsHtml(model: SuiteModel): string {
  const folds = [
    foldHtml(model, { table: "rules", title: "Rules", summarize: summarizeRules }),
    foldHtml(model, { table: "properties", title: "Assertions", summarize: summarizeProperties }),
    foldHtml(model, {
      table: "storms",
      title: "Storms",
      summarize: () => summarizeStorms(model),
      about: describeAllStorms(model),
    }),
    foldHtml(model, { table: "faults", title: "Faults", summarize: summarizeFaults }),
    foldHtml(model, { table: "coverage", title: "Coverage", summarize: (facts) => summarizeCoverage(facts, model) }),
  ].join("");
  return folds === "" ? "" : `<section class="card facts" aria-label="Rules, faults and coverage">${folds}</section>`;
}

/** With the file of its scenario, or else that scenario's name. */
type FactOfFile = SuiteFact & { readonly file: string };

interface Fold {
  readonly table: Table;
  readonly title: string;
  /** @returns HTML. */
  readonly summarize: (facts: readonly FactOfFile[]) => string;
  /** Sentences above its table. */
  readonly about?: string;
}

function foldHtml({ scenarios }: SuiteModel, { table, title, summarize, about }: Fold): string {
  const listed = scenarios.filter((scenario) => (scenario[table]?.length ?? 0) > 0);
  if (listed.length === 0) return "";
  const bodies = listed.map(({ name, [table]: facts = [] }) => {
    const head = scenarios.length > 1 ? `<tr><th colspan="2" scope="rowgroup">${escapeHtml(name)}</th></tr>` : "";
    return `<tbody data-group>${head}${facts.map((fact) => factHtml(fact, [name, title])).join("")}</tbody>`;
  });
  const summary = summarize(
    listed.flatMap(({ name, file = name, [table]: facts = [] }) => facts.map((fact) => ({ ...fact, file }))),
  );
  return `<details class="fold" id="${table}"><summary class="row">${iconHtml("next")}<b>${title}</b><span class="dim">${summary}</span></summary>${about === undefined ? "" : `<p class="cause">${escapeHtml(about)}</p>`}<table>${bodies.join("")}</table></details>`;
}

/** @param context  Further words by which the filter finds it. */
function factHtml({ name, kind, text, state, run }: SuiteFact, context: readonly string[]): string {
  const label = `${kind === undefined ? "" : `<span class="dim">${escapeHtml(kind)}</span> `}${escapeHtml(name)}`;
  const filter = filterAttributes([...context, kind ?? "", name, text]);
  const repeat =
    run === undefined ? "" : `<tr class="remarks" ${filter}><td colspan="2">${commandHtml(run.command, run)}</td></tr>`;
  return `<tr ${filter}><td><span class="row">${iconHtml(state)}<span>${label}</span></span></td><td class="${state === "failed" ? "bad" : "dim"}">${escapeHtml(text)}</td></tr>${repeat}`;
}

function summarizeStorms({ scenarios }: SuiteModel): string {
  const all = scenarios.flatMap(({ stormCounts }) => stormCounts ?? []);
  const sum = (key: "storms" | "failed" | "accepted" | "skipped"): number =>
    all.reduce((total, counts) => total + counts[key], 0);
  return [
    plural(sum("storms"), "storm"),
    ...countWords(sum("failed"), "failed").map((text) => `<span class="bad">${text}</span>`),
    ...countWords(sum("accepted"), "failed and accepted"),
    ...countWords(sum("skipped"), "more did not run"),
  ].join(" · ");
}

function describeAllStorms({ scenarios }: SuiteModel): string {
  const totals = sumStorms(scenarios.flatMap(({ stormCounts }) => stormCounts ?? []));
  const listed = scenarios.flatMap(({ storms = [] }) => storms).length;
  return [
    describeStorms(totals),
    ...(totals.servedPercents === undefined ? [] : [LOW_SHARE]),
    ...(listed < totals.storms ? [`The list has only the first ${formatCount(listed)}.`] : []),
  ].join(" ");
}

/** A rule of several scenarios counts once, under the first of these states that it has. */
const RULE_STATES = [
  ["failed", "failed"],
  ["known", "failed and accepted"],
  ["inconclusive", "inconclusive"],
  ["passed", "passed"],
  ["untested", "had nothing to check"],
] as const;

function summarizeRules(facts: readonly SuiteFact[]): string {
  const counted = new Set<string>();
  const parts = RULE_STATES.flatMap(([state, words]) => {
    const before = counted.size;
    for (const fact of facts) if (fact.state === state) counted.add(fact.name);
    const text = `${formatCount(counted.size - before)} ${words}`;
    return counted.size === before ? [] : state === "failed" ? `<span class="bad">${text}</span>` : text;
  });
  return parts.join(" · ");
}

function countWords(count: number, words: string): string[] {
  return count === 0 ? [] : [`${formatCount(count)} ${words}`];
}

function summarizeProperties(facts: readonly SuiteFact[]): string {
  const count = (state: SuiteFact["state"]): number => facts.filter((fact) => fact.state === state).length;
  return [
    ...countWords(count("failed"), "broken").map((text) => `<span class="bad">${text}</span>`),
    ...countWords(count("untested"), "never reached"),
    ...countWords(count("passed"), "held or reached"),
  ].join(" · ");
}

/** The variants of a matrix have the same faults. */
function summarizeFaults(facts: readonly FactOfFile[]): string {
  const faults = [...Map.groupBy(facts, ({ file, name }) => JSON.stringify([file, name])).values()];
  const idle = faults.filter((own) => own.every(({ state }) => state === "untested")).length;
  const weak = faults.filter((own) => own.some(({ state }) => state !== "passed")).length - idle;
  return [
    plural(faults.length, "distinct fault"),
    ...countWords(weak, "had no effect in some runs"),
    ...countWords(idle, "had no effect in any run"),
  ].join(" · ");
}

function summarizeCoverage(listed: readonly SuiteFact[], { progress, scenarios }: SuiteModel): string {
  if (progress !== undefined && progress.total > 0)
    return `${formatCount(progress.reached)} of ${plural(progress.total, "situation")} reached`;
  // The assertions have their own fold, but a count without them would claim too much.
  const assertions = scenarios.flatMap(({ properties = [] }) => properties.filter(({ kind }) => kind !== undefined));
  const facts = [...listed, ...assertions.map(({ name, text, state }) => ({ name, text, state }))];
  // An event that every sweep counts is reached if any scenario had it. The others belong to their scenario.
  const key = ({ kind, name }: SuiteFact, index: number): string | number => (kind === undefined ? name : index);
  const situations = [...Map.groupBy(facts.entries(), ([index, fact]) => key(fact, index)).values()];
  const missed = situations.filter((rows) => rows.every(([, { state }]) => state === "untested"));
  const reached = `${formatCount(situations.length - missed.length)} of ${plural(situations.length, "situation")}${assertions.length === 0 ? "" : " and assertions"} reached`;
  const names = [...new Set(missed.flat().map(([, { name }]) => name))];
  if (names.length === 0) return reached;
  const more = names.length > NAMES_SHOWN ? `; and ${formatCount(names.length - NAMES_SHOWN)} more` : "";
  return `${reached} · never reached: ${escapeHtml(names.slice(0, NAMES_SHOWN).join("; "))}${more}`;
}
