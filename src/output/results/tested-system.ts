// What a table, a sweep or a search has tested, in the one shape that the page shows.
import { addFacts } from "../../suite/hits.ts";
import type { IncidentTable, TestedSystem } from "../../report/suite/suite-model.ts";
import { findPropertyState, type Property } from "../../results/properties.ts";
import { describeStorms, type StormTotals } from "../../results/storms.ts";
import { joinLinks, type SystemShape } from "../../results/system.ts";
import type { SweptScenario } from "../../search/sweep/plan.ts";
import { addStatistics, sortRows, type RunStatistics } from "../../search/sweep/statistics.ts";
import type { SuiteResult } from "../../suite/suite.ts";
import { listWords, plural, sentence } from "../../text/words.ts";
import { describeChecked, listSearchedRules, type Checked } from "../console/checked.ts";
import { listClusterFacts } from "../console/cluster-report.ts";
import { describeLearned, describeUnchecked } from "../console/rule-lines.ts";
import { listLearned } from "../console/sweep-report.ts";
import { listFacts } from "../page-facts.ts";

export function describeTestedTable(
  { scenario, system, hits, rows, properties, checked }: SuiteResult,
  { table, storms }: { readonly table: IncidentTable; readonly storms: StormTotals | undefined },
): TestedSystem {
  return {
    name: scenario,
    runs: rows.reduce((sum, { ran }) => sum + ran, 0),
    shape: system,
    hits,
    facts: system?.facts ?? [],
    gaps: [...(system?.unjudged ?? []), ...listTableGaps(table), ...listGeneric(describeChecked(checked))],
    unreached: listNeverReached(properties),
    storms: storms && describeStorms(storms),
  };
}

export interface SweptVariant {
  readonly swept: SweptScenario;
  readonly statistics: RunStatistics;
  readonly table: IncidentTable | undefined;
}

/** @param variants  One scenario, or all variants of its matrix. */
export function describeTestedSweep(name: string, variants: readonly SweptVariant[]): TestedSystem {
  const [{ swept, table }] = variants as [SweptVariant];
  const tally = variants.map(({ statistics }) => statistics).reduce((a, b) => addStatistics(a, b));
  const systems = variants.flatMap(
    ({ swept, statistics: { system, facts = [] } }) => swept.system ?? (system && addFacts(system, facts)) ?? [],
  );
  const { facts = [], unjudged = [] } = systems[0] ?? {};
  const learned = sortRows(tally.learned ?? {}).flatMap(([rule]) =>
    listLearned(tally, rule).map((fact) => sentence(describeLearned(rule, fact))),
  );
  const unchecked = sortRows(tally.unchecked ?? {}).map(([rule, { note }]) => sentence(describeUnchecked(rule, note)));
  const checked = describeChecked(listSearchedRules(tally), Object.keys(tally.expects).length);
  const ofScenario = sortRows(tally.sometimes).flatMap(([name, runs]) => (runs === 0 ? { name } : []));
  return {
    name,
    runs: tally.runs,
    shape: joinShapes(systems),
    hits: tally.hits,
    facts: [...listClusterFacts(swept), ...facts, ...learned],
    gaps: [...unjudged, ...listTableGaps(table), ...unchecked, ...describeIdleRules(tally), ...listGeneric(checked)],
    unreached: [...listNeverReached(tally.properties), ...ofScenario],
    storms: tally.storms && describeStorms(tally.storms),
  };
}

/** A matrix may vary the number of nodes. */
function joinShapes(shapes: readonly SystemShape[]): SystemShape | undefined {
  if (shapes.length === 0) return undefined;
  const byName = Map.groupBy(
    shapes.flatMap(({ groups }) => groups),
    ({ name }) => name,
  );
  return {
    groups: [...byName.values()].map((same) => same.reduce((a, b) => (b.nodes.length > a.nodes.length ? b : a))),
    links: joinLinks(shapes.flatMap(({ links }) => links)),
  };
}

function listTableGaps(table: IncidentTable | undefined): string[] {
  const { rows = [], untried = [], gaps = [] } = table ?? {};
  const count = rows.filter(({ state }) => state === "untested").length + untried.length;
  const untested = `${plural(count, "incident was", "incidents were")} not tested. The filter "Untested" lists each with its reason.`;
  return count === 0 ? [...gaps] : [untested, ...gaps];
}

function describeIdleRules(tally: RunStatistics): string[] {
  const idle = listFacts(tally).rules.flatMap(({ name, state }) => (state === "untested" ? name : []));
  return idle.length === 0
    ? []
    : [`${plural(idle.length, "rule")} had nothing to check. No run exercised ${listWords(idle)}.`];
}

function listGeneric({ isGeneric, text }: Checked): string[] {
  return isGeneric ? [text] : [];
}

function listNeverReached(properties: readonly Property[] = []): TestedSystem["unreached"] {
  return properties.filter((property) => !property.isForeign && findPropertyState(property) === "never reached");
}
