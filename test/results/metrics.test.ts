import { expect, it } from "vitest";
import { isMetricDefinition, METRIC_UNITS } from "../../src/results/metrics.ts";

it("gives a project's metric any name but those of the built-in metrics", () => {
  const names = [...Object.keys(METRIC_UNITS), "queue-age"];
  expect(names.filter((name) => isMetricDefinition(name, { unit: "us", title: "Own" }))).toEqual(["queue-age"]);
});
