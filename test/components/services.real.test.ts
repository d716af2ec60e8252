import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import type { ScenarioInput } from "../../src/lab/scenario/model.ts";
import { runScenario } from "../../src/examine/examine.ts";
import { createMisuse, createService, MISUSES, PLAN, SERVICES } from "./services.ts";
import { longCount } from "../long-count.ts";

const PLANS = longCount({ release: 10, full: 200 });

async function expectNoAlarm(service: (typeof SERVICES)[number], plans: number) {
  for (let seed = 1; seed <= plans; seed++) {
    const { result } = await runScenario({ ...createService(service), plan: PLAN }, { seed, keepTrace: false });
    const failed = result.verdicts.flatMap(({ violation }) => violation?.message ?? []);
    expect({ seed, outcome: result.outcome, failed }).toEqual({ seed, outcome: "holds", failed: [] });
  }
}

describe.each(SERVICES)("the correct service %s", (service) => {
  it("passes a random plan", () => expectNoAlarm(service, 1));
  it(`passes ${PLANS} random plans`, { timeout: 1_800_000 }, () => expectNoAlarm(service, PLANS));
});

it("does not take the renewals of a lease for the writes that wait beside them at a paused store", async () => {
  const faults = [
    { kind: "pause", node: "store", at: "1952ms", for: "5800ms" },
    { kind: "partition", shape: "isolate", node: "w2", at: "5600ms", for: "2400ms" },
  ] as const;
  const { result } = await runScenario({ ...createService("own-election"), faults: [...faults] }, { seed: 170 });
  expect(result.verdicts.find(({ checker }) => checker === "no-stale-token")).toMatchObject({ verdict: "holds" });
});

type Finding = Pick<ScenarioInput, "duration" | "faults"> & { seed: string };

// `npm run bench:planted -- misuses` makes the searches that found them.
describe("the saved finding of a misuse", () => {
  const findings = JSON.parse(readFileSync("test/components/misuse-findings.json", "utf8")) as Record<string, Finding>;
  it.each(MISUSES.filter(({ rule }) => rule !== undefined))("$misuse fails $rule", async (row) => {
    const { seed, ...finding } = findings[row.misuse]!;
    const { result } = await runScenario({ ...createMisuse(row), ...finding }, { seed, keepTrace: false });
    expect(result.verdicts.find(({ checker }) => checker === row.rule)?.verdict).toBe("violated");
  });
});
