import { expect, it } from "vitest";
import { PROGRAMS } from "../../packs/stores/mysql/database.ts";
import { LOAD, tryRemedy } from "./play.ts";

const ACCOUNT = { user: "app", password: "app", database: "shop", init: "CREATE TABLE visits (n int)" };
const SLOW_LOAD = [{ ...LOAD[0], rate: "12/min", until: "20s" }];

it.each([
  ["postgres", "postgres", "client.release(error)"],
  // MySQL has the same remedy, and `real-servers.real.test.ts` shows its error.
  ...PROGRAMS.slice(0, 1).map((program) => [program, "mysql", "connection.destroy()"]),
])("a pool keeps its read-only connections to %s, unless it follows the remedy", async (program, driver, remedy) => {
  const more = { workload: SLOW_LOAD, env: { URL: `${driver}://app:app@db/shop` } };
  const { verdicts, advice } = await tryRemedy(
    "db fails over",
    `read-only ${driver}`,
    { program, config: ACCOUNT },
    more,
  );
  expect(verdicts).toEqual(["failed", "passed"]);
  expect(advice).toContain(remedy);
});
