// A read before the lock that chooses its row, and so has other conditions than the write.
import { join } from "node:path";
import { expect, it } from "vitest";
import { runScenario } from "../../src/index.ts";

const init =
  "CREATE TABLE addresses (id int PRIMARY KEY, host text); INSERT INTO addresses SELECT generate_series(1, 50)";

it.each([
  ["early", [expect.stringContaining('It got the lock "addresses" only after that read')]],
  ["guarded", []],
  ["locked", []],
])("a free row that is chosen %s", async (mode, violations) => {
  const nodes = [
    { name: "db", program: "postgres", config: { init } },
    { name: "app", run: join(import.meta.dirname, "postgres/addresses.mjs"), args: [mode], count: 2, after: "db" },
  ];
  const workload = [
    {
      kind: "http",
      target: "http://app",
      clients: 4,
      rate: "200/s",
      rounds: 3,
      steps: [{ request: "POST /hosts/{n}" }],
    },
  ];
  const { result } = await runScenario({ name: mode, nodes, workload }, { seed: 1 });
  expect(result.verdicts.flatMap(({ violation }) => violation?.message ?? [])).toEqual(violations);
  expect(result.verdicts.flatMap((verdict) => verdict.warnings ?? [])).toEqual([]);
});
