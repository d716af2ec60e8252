// A suite as a test result. Each of its rows is one case.
import { toolVersion } from "../../lab/run/tool-version.ts";
import type { EndedSuite } from "../../suite/tests.ts";
import { describeChecked } from "../console/checked.ts";
import { adviseOnUpdate } from "../console/suite-lines.ts";
import { listSuiteCases } from "./suite-cases.ts";
import type { Case, TestResult } from "./test-result.ts";

export function fromSuite({ result, outcome, table, explained, startedAt, wallMs }: EndedSuite): TestResult {
  const { scenario, path, doubts } = result;
  const cases = listSuiteCases(result, explained);
  const count = (state: Case["state"]): number => cases.filter((judged) => judged.state === state).length;
  const warned = table.rows.filter(({ state }) => state === "warned" || state === "known").length;
  const { text, isGeneric } = describeChecked(result.checked);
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
    incidents: {
      table,
      checkedOnly: isGeneric ? text : undefined,
      advice: adviseOnUpdate(result),
    },
    doubts,
    notices: result.notices ?? [],
    warnings: [],
    uncovered: [],
  };
}
