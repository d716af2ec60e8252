import { join } from "node:path";
import { expect } from "vitest";
import { buildRequestLog, type RequestLog, type RequestStep } from "../../../src/explain/request-log.ts";
import { runScenario } from "../../../src/examine/examine.ts";
import type { ScenarioInput } from "../../../src/lab/scenario/model.ts";

export const fixture = (name: string): string => join(import.meta.dirname, "fixtures", name);

export const CACHE = { name: "cache", program: "redis" };
export const PAY = {
  name: "pay",
  program: "http-stub",
  config: { port: [80, 443], routes: { "POST /charges/:id": { json: {}, takes: "5ms" } } },
};

/** Runs a scenario without and with origins, and checks that the digests agree. */
export async function explain(scenario: object) {
  const input = { name: "origins", duration: "3s", ...scenario } as ScenarioInput;
  const plain = await runScenario(input, { seed: "1" });
  const { result, trace } = await runScenario(input, { seed: "1", keepTrace: true, notesOrigins: true });
  expect([result.error, result.errors]).toEqual([undefined, undefined]);
  expect(result.digest).toBe(plain.result.digest);
  const origins = trace!.origins!;
  const readLine = ({ stack: [top] }: Pick<RequestStep, "stack">) =>
    top && origins.sources[top.file]!.split("\n")[top.line - 1]!;
  return { result, origins, readLine, log: buildRequestLog({ result, trace: trace! }) };
}

export function describeStep(step: RequestStep): string {
  return step.type === "call"
    ? step.call.request.operation
    : `${step.point.name} ${Object.values(step.point.fields).join(" ")}`;
}

/**
 * Fixtures write `r7_label` into each step: the id of its request, and a word that also stands in its line.
 *
 * @returns the number of steps for each label and verdict.
 */
export function grade({ log, readLine }: { log: RequestLog; readLine: (step: RequestStep) => string | undefined }) {
  const counts: Record<string, number> = {};
  for (const step of [...log.calls, ...log.points]) {
    const [, id, label] = /\b(r\d+)_([a-z]+)/i.exec(describeStep(step)) ?? [];
    if (label === undefined) continue;
    const line = readLine(step);
    const ofRequest =
      step.request === undefined ? " no request" : step.request.name.endsWith(`/${id}`) ? "" : " WRONG request";
    const ofLine = line === undefined ? " no line" : line.includes(`_${label}`) ? "" : ` WRONG line ${line}`;
    const verdict = label + ofRequest + ofLine;
    counts[verdict] = (counts[verdict] ?? 0) + 1;
  }
  return counts;
}

export const allRight = (labels: string, count = 20) =>
  Object.fromEntries(labels.split(" ").map((label) => [label, count]));

/** Twenty requests at once to `api`. */
export const BURST = { name: "user", run: fixture("burst.mjs"), after: "api" };
