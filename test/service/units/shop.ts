import { join } from "node:path";
import { runScenario, type ScenarioInput } from "../../../src/index.ts";

export const ERRORS = { kind: "stub-errors", at: "4s", for: "2s" };
export const NO_ANSWER = { ...ERRORS, kind: "stub-no-answer" };
export const CHARGED = { from: "shop POST /orders", id: "answer.json.id", call: "pay POST /charges" };

/** 20 orders, of which 4 come during the usual fault. */
export function createShop(mode: string, more: object = {}): ScenarioInput {
  return {
    name: "shop",
    nodes: [
      {
        name: "pay",
        program: "http-stub",
        config: { routes: { "POST /charges": { idempotencyKey: "Idempotency-Key" } } },
      },
      { name: "store", program: "redis" },
      { name: "mail", program: "smtp-stub" },
      { name: "shop", run: join(import.meta.dirname, "shop.cjs"), args: mode.split(" ") },
    ],
    workload: [
      {
        kind: "http",
        target: "http://shop",
        clients: 1,
        rate: "2/s",
        until: "10s",
        steps: [{ request: "POST /orders" }],
      },
    ],
    faults: [ERRORS],
    ...more,
  } as ScenarioInput;
}

export async function runShop(mode: string, more: object = {}) {
  const { result } = await runScenario(createShop(mode, more), { seed: "1" });
  const found = result.verdicts.find(({ checker }) => checker.startsWith("leads-to"));
  const { lost, repeated } = result.metrics ?? {};
  return {
    result,
    verdict: `${found?.verdict}: ${found?.violation?.message ?? found?.reason ?? ""}`,
    steps: found?.violation?.steps?.map(({ text }) => text).join("\n"),
    counts: { lost: lost?.value, repeated: repeated?.value },
  };
}
