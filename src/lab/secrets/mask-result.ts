import { createHash } from "node:crypto";
import { canonicalJson } from "../../data/plain.ts";
import type { RunResult } from "../../results/result.ts";
import { maskKey, maskTexts, type Secrets } from "../../text/secrets/secrets.ts";
import { maskScenario } from "./scenario-secrets.ts";

/** Fields by which a run is identified and repeated. */
const INPUTS = new Set<string>([
  "tool",
  "scenario",
  "scenarioName",
  "source",
  "shrunkFrom",
  "masked",
  "seed",
  "files",
  "digest",
  "outcome",
] satisfies (keyof RunResult)[]);
/** Fields whose texts are names that programs compare. A password that equals such a name must not change them. */
const NAMES = new Set(["id", "kind", "node", "role", "program", "checker", "verdict", "code", "file", "type"]);

/** Masks everything that a run found. Its scenario stays whole, so that the result can run again. */
export function maskFindings(result: RunResult, secrets: Secrets): RunResult {
  if (secrets.isEmpty) return result;
  const found = Object.entries(result).filter(([key]) => !INPUTS.has(key));
  const mask = (data: unknown, key: string): unknown => {
    if (key === "config" || key === "spec") return maskScenario(data, secrets);
    if (key === "facts") return maskTexts(data, secrets.maskValues);
    if (typeof data === "string") return NAMES.has(key) ? maskKey(data, secrets.maskValues) : secrets.maskValues(data);
    if (typeof data !== "object" || data === null) return data;
    if (Array.isArray(data)) return data.map((item) => mask(item, key));
    return Object.fromEntries(Object.entries(data).map(([name, value]) => [name, mask(value, name)]));
  };
  return { ...result, ...Object.fromEntries(found.map(([key, value]) => [key, mask(value, key)])) };
}

/** Masks a whole result, for a file or a stream. */
export function maskResult(result: RunResult, secrets: Secrets): RunResult {
  if (secrets.isEmpty) return result;
  const shown = maskFindings(result, secrets);
  const scenario = maskScenario(result.scenario, secrets);
  if (canonicalJson(scenario) === canonicalJson(result.scenario)) return shown;
  return { ...shown, scenario, masked: { sha256: hashWholeScenario(result) } };
}

/** SHA-256 of a result's scenario with its secrets. */
export function hashWholeScenario({ scenario, masked }: Pick<RunResult, "scenario" | "masked">): string {
  return masked?.sha256 ?? createHash("sha256").update(canonicalJson(scenario)).digest("hex");
}
