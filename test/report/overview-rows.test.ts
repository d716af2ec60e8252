import { expect, it } from "vitest";
import { buildModel } from "../../src/report/model/build-model.ts";
import { bandsOf } from "../../src/report/model/state-at.ts";
import { listOverviewRows, type OverviewRow } from "../../src/report/picture/overview-rows.ts";
import { TraceWriter } from "../../src/trace/trace-writer.ts";
import type { Trace } from "../../src/trace/trace.ts";
import { syntheticRun } from "./synthetic.ts";

/** The rows of a cluster whose leader is n7. */
function listRows(count: number): OverviewRow[] {
  const ids = Array.from({ length: count }, (_, node) => `n${node + 1}`);
  const writer = new TraceWriter({ keep: true });
  for (const id of ids) writer.state(0, id, "role", id === "n7" ? "leader" : "follower");
  const nodes = ids.map((id) => ({ id, program: "own", role: "node" as const, config: {} }));
  const result = { ...syntheticRun({ seconds: 1 }).result, nodes, faults: [], story: [], verdicts: [] };
  return listOverviewRows(buildModel(result, writer.trace as Trace));
}

it("gives each of twelve nodes a row of the overview", () => {
  expect(listRows(12)).toHaveLength(12);
});

it("folds the followers of a larger cluster into one row", () => {
  const rows = listRows(50).map(({ lane }) => `${lane.id}: ${bandsOf(lane)[0]?.words ?? ""}`);
  expect(rows).toEqual(["n7: leader", "49 nodes: 49 followers"]);
});
