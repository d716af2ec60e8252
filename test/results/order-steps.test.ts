import { expect, it } from "vitest";
import { orderSteps } from "../../src/results/account/order-steps.ts";

function joinFirstTwo(secondTime: number) {
  const later = [40, 41, 42, 43, 44, 45, 46].map((seconds) => ({
    time: seconds * 1e6,
    text: "A much longer step than those.",
  }));
  const steps = [{ time: 3e6, text: "n1 is cut off." }, { time: secondTime, text: "n2 is paused." }, ...later];
  return orderSteps(steps.map((step, record) => ({ ...step, record, marks: [] })))[0]!.text;
}

it("names the time of a step that it joins to an earlier one", () => {
  expect(joinFirstTwo(30_672_000)).toBe("n1 is cut off. At 30.672 s: n2 is paused.");
  expect(joinFirstTwo(3_000_200)).toBe("n1 is cut off. n2 is paused.");
});
