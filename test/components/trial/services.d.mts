import type { ScenarioInput } from "../../../src/lab/scenario/model.ts";

export const SERVICES: Readonly<Record<string, { readonly misuses: readonly string[] }>>;
export function createScenario(service: string, misuse?: string): ScenarioInput;
