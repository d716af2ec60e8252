import { describe, expect, it } from "vitest";
import { runScenario } from "../../src/runner/run-scenario.ts";
import { createService, PLAN, SERVICES } from "./services.ts";

async function expectNoAlarm(service: (typeof SERVICES)[number], plans: number) {
  for (let seed = 1; seed <= plans; seed++) {
    const { result } = await runScenario({ ...createService(service), plan: PLAN }, { seed, keepTrace: false });
    const failed = result.verdicts.flatMap(({ violation }) => violation?.message ?? []);
    expect({ seed, outcome: result.outcome, failed }).toEqual({ seed, outcome: "holds", failed: [] });
  }
}

describe.each(SERVICES)("the correct service %s", (service) => {
  it("passes 3 random plans", () => expectNoAlarm(service, 3));
  it("passes 200 random plans", { tags: "release", timeout: 1_800_000 }, () => expectNoAlarm(service, 200));
});
