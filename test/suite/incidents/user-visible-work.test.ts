import { expect, it } from "vitest";
import { measureByWork } from "../../../src/results/metrics.ts";
import { keepUserVisibleWork } from "../../../src/suite/incidents/user-visible-work.ts";

it("keeps the steps, and the calls that no client waits for", () => {
  const downtime = measureByWork("us", [
    ["POST /orders", { value: 1 }],
    ["PUT /report to mail", { value: 2, isRare: true }],
    ["BLPOP jobs to redis", { value: 3, isInternal: true }],
    ["POST /charges to pay", { value: 4 }],
  ]);
  const delay = measureByWork("us", [["shop POST /orders → pay POST /charges", { value: 4 }]]);
  const felt = keepUserVisibleWork({ downtime, "extra-delay": delay });
  expect(Object.keys(felt["downtime"]?.byWork ?? {})).toEqual([
    "POST /charges to pay",
    "POST /orders",
    "PUT /report to mail",
  ]);
  expect(felt).toMatchObject({ downtime: { value: 4 }, "extra-delay": delay });
});
