import type { ScenarioInput } from "../../src/index.ts";

export function draw(set: string, index: number): { readonly family: string; readonly scenario: ScenarioInput };
