import { describe, expect, it } from "vitest";
import { runScenario } from "../../src/runner/run-scenario.ts";
import { faultline, testFolder } from "../e2e/run-cli.ts";
import { createService, MISUSES, PLAN, SERVICES } from "./services.ts";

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

it("does not take the renewals of a lease for the writes that wait beside them at a paused store", async () => {
  const faults = [
    { kind: "pause", node: "store", at: "1952ms", for: "5800ms" },
    { kind: "partition", shape: "isolate", node: "w2", at: "5600ms", for: "2400ms" },
  ] as const;
  const { result } = await runScenario({ ...createService("own-election"), faults: [...faults] }, { seed: 170 });
  expect(result.verdicts.find(({ checker }) => checker === "no-stale-token")).toMatchObject({ verdict: "holds" });
});

describe("explore, with the built-in rules alone", () => {
  const folder = testFolder();
  const visible = MISUSES.filter(({ rule }) => rule !== undefined);
  it.each(visible)("finds $misuse", { tags: "release", timeout: 900_000 }, ({ service, misuse, rule }) => {
    const explore = misuse === "no-epochs" ? { allow: ["data-loss"] } : {};
    const scenario = { ...createService(service, { misuse, isRedisReal: false }), name: misuse, explore };
    const file = folder.write(`${misuse}.json`, JSON.stringify(scenario));
    const { code, stdout } = faultline(folder.path, ["explore", file, "--bail", "--shrink-for", "1s"]);
    expect([code, stdout]).toEqual([1, expect.stringContaining(`${rule} failed`)]);
  });
});
