import type { ScenarioInput } from "../../src/index.ts";

type Families = Readonly<Record<string, readonly string[]>>;

export const UNEVEN_FAMILIES: Families;

export function draw(
  set: string,
  index: number,
  families?: Families,
): { readonly family: string; readonly scenario: ScenarioInput; readonly config: { readonly arrival: string } };
