import { expect, it } from "vitest";
import { listBeliefs } from "../../../src/output/console/belief-lines.ts";

function printTable(value: string): string {
  const beliefs = { time: 0, nodes: ["n1"], rows: [{ name: "token", values: [value], odd: [] }], changes: [] };
  return listBeliefs({ beliefs }).lines.join("\n");
}

it("explains the label of a masked value, if the table has one", () => {
  expect(printTable("‹1›")).toContain("‹…› is masked");
  expect(printTable("7")).not.toContain("is masked");
});
