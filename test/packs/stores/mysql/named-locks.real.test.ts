import { describe, expect, it } from "vitest";
import { createPausedHolder, createWorkers, run } from "../../../components/other-locks/scenarios.ts";
import { HAS_MARIADB } from "./database.ts";

describe.runIf(HAS_MARIADB)("GET_LOCK", () => {
  it("has a holder that a fault can name, and whose pause excuses its waiters", async () => {
    const { result, failed } = await run(createPausedHolder("get-lock", "mariadb"));
    expect(result.faults[0]?.groups).toEqual([["rival"]]);
    expect(JSON.stringify(result.story)).toContain("503");
    expect(failed).toEqual([]);
    expect(result.outcome).toBe("holds");
  });

  it("must be released on its own connection", async () => {
    expect((await run(createWorkers("get-lock-by-pool", { store: "mariadb" }))).failed).toContain("lock-ownership");
  });
});
