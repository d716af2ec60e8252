// A suite as a test result. Each of its rows is one case.
import { toolVersion } from "../../lab/run/tool-version.ts";
import type { EndedSuite } from "../../suite/tests.ts";
import { describeChecked } from "../console/checked.ts";
import { adviseOnUpdate } from "../console/suite-lines.ts";
import { listSuiteCases } from "./suite-cases.ts";
import { listPropertyFacts, listRowRules, listTableStorms } from "./suite-facts.ts";
import type { Case, TestResult } from "./test-result.ts";
import { describeTestedTable } from "./tested-system.ts";

export function fromSuite({ result, parts, outcome, table, explained, startedAt, wallMs }: EndedSuite): TestResult {
  const { scenario, path, doubts } = result;
  const cases = listSuiteCases(result, explained);
  const count = (state: Case["state"]): number => cases.filter((judged) => judged.state === state).length;
  const warned = table.rows.filter(({ state }) => state === "warned" || state === "known").length;
  const { text, isGeneric } = describeChecked(result.checked);
  const timelines = new Map(parts.rows.map((row) => [row.result.worst?.seed, row]));
  const rows = table.rows.map((row) => {
    const own = result.rows.find(({ title, target }) => title === row.title && target === row.target);
    const ids = new Set([...(own?.worst?.failureIds ?? []), ...(own?.cost?.fails ?? [])]);
    const isKnown = (id: string): boolean =>
      own?.exitCode === 0 || (own?.known.includes(id) === true && own.worseFailures?.includes(id) !== true);
    // Its result has no timeline if another row shows the same failure. But its shard may have written one.
    const { result: judged, shrunk } = timelines.get(row.run?.seed) ?? {};
    const run = row.run && { ...row.run, report: judged?.report };
    return { ...row, failures: [...ids].map((id) => ({ id, isKnown: isKnown(id) })), run, shrunk };
  });
  const storms = listTableStorms(result, (seed) => timelines.get(seed)?.result.report);
  return {
    kind: "suite",
    scenario,
    file: path === "" ? undefined : path,
    seeds: "suite",
    startedAt,
    wallMs,
    properties: { scenario: path === "" ? scenario : path, outcome, version: toolVersion() },
    cases,
    counts: { passed: count("passed"), failed: count("failed"), inconclusive: count("error"), warned },
    cells: [],
    failures: [],
    notes: doubts.map((message) => {
      return { id: JSON.stringify([path, scenario, message]), verdict: "inconclusive", scenario, message, count: 0 };
    }),
    facts: {
      rules: listRowRules(rows, result.checked),
      properties: listPropertyFacts(result.properties),
      ...storms,
    },
    system: describeTestedTable(result, { table, storms: storms.stormCounts }),
    incidents: {
      table: { ...table, rows },
      checkedOnly: isGeneric ? text : undefined,
      advice: adviseOnUpdate(result),
    },
    doubts,
    notices: result.notices ?? [],
    warnings: [],
    uncovered: [],
  };
}
