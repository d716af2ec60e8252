import { expect, it } from "vitest";
import type { Failure } from "../../../src/examine/failure/failure.ts";
import { chooseFinding, type SearchFinding } from "../../../src/search/sweep/shrink-failures.ts";

const FAILURES = [
  { seed: "mixed", family: "mixed", disruptions: ["restart", "silence"] },
  { seed: "cut", family: "partitions", disruptions: ["silence"] },
].map((own, place) => ({ ...own, place, fingerprint: "rule", harshness: "other", records: 1 }) as unknown as Failure);

it.each([
  { when: "has fewer faults", faults: [2, 1], cause: ["silence"], chosen: "cut", shrunk: 2 },
  { when: "has no fewer faults", faults: [2, 2], cause: ["silence"], chosen: "mixed", shrunk: 2 },
  { when: "cannot have fewer", faults: [1, 1], cause: ["silence"], chosen: "mixed", shrunk: 1 },
  { when: "may show another bug", faults: [2, 1], cause: ["restart", "silence"], chosen: "mixed", shrunk: 1 },
])("chooses $chosen for a cluster whose milder run $when", async ({ faults, cause, chosen, shrunk }) => {
  const tried: Failure[] = [];
  const finding = await chooseFinding(FAILURES, "rule", (failure) => {
    tried.push(failure);
    const input = { faults: Array.from({ length: faults[failure.place]! }, () => ({ kind: "partition", at: "1s" })) };
    const found = { failure, family: failure.family, input, state: { causes: [cause] } };
    return Promise.resolve(found as unknown as SearchFinding);
  });
  expect(finding?.failure.seed).toBe(chosen);
  expect(tried).toHaveLength(shrunk);
});
