import type { ScenarioInput } from "./model.ts";
import { integersOf } from "./plan-schema.ts";
import { pathText, valueAt, type Path, type Problem } from "./problems.ts";

/** Plain data of a scenario as written. */
type Data = { readonly [key: string]: unknown } | readonly unknown[];

/** One place of a scenario that its plan varies, with the values from which one is drawn. */
export interface Variation {
  /** As written: `nodes[0].config.detector`. */
  readonly place: string;
  readonly path: Path;
  readonly choices: readonly unknown[];
}

/** Paths that a variation must not change: the scenario's identity and the variations themselves. */
const FIXED = /^(name|\$schema|found|drawn|plan\.vary)\b/;

/** Variations of a scenario's plan, in their written order. */
export function variationsOf({ plan }: ScenarioInput): readonly Variation[] {
  return Object.entries(plan?.vary ?? {}).map(([place, values]) => ({
    place,
    path: pathOf(place),
    choices: typeof values === "string" ? (integersOf(values) ?? []) : values,
  }));
}

/** The scenario with one of a variation's values in its place. Settings are put over those that are there, `null` leaves one out. */
export function withChoice(input: ScenarioInput, { path }: Variation, choice: unknown): ScenarioInput {
  return replaced(input, path, choice) as ScenarioInput;
}

/** The scenario as written, without what its plan varies. */
export function withoutVariations(input: ScenarioInput): ScenarioInput {
  if (input.plan?.vary === undefined) return input;
  const { vary: _, ...plan } = input.plan;
  return { ...input, plan };
}

/** Finds invalid variations: missing paths, and values that do not fit the rest of the scenario. */
export function checkVariations(
  input: ScenarioInput,
  check: (one: ScenarioInput) => readonly Problem[],
): readonly Problem[] {
  const plain = withoutVariations(input);
  return variationsOf(input).flatMap((variation): readonly Problem[] => {
    const { place, path, choices } = variation;
    const here: Path = ["plan", "vary", place];
    const parent = path.slice(0, -1);
    if (path.length === 0 || pathText(path) !== place || FIXED.test(place) || !isData(valueAt(input, parent))) {
      const message = `The plan varies "${place}", which the scenario does not contain.`;
      const expected = "the path of a value, such as nodes[0].count or network.loss";
      return [{ code: "SCENARIO_PLAN", path: here, message, expected }];
    }
    // Of a range the ends say enough.
    const tried = typeof input.plan?.vary?.[place] === "string" ? [choices[0], choices.at(-1)] : choices;
    return tried.flatMap((choice, i) => {
      const [problem] = check(withChoice(plain, variation, choice));
      if (problem === undefined) return [];
      const message = `Invalid value ${JSON.stringify(choice)} for "${place}": ${problem.message}`;
      return [{ ...problem, path: choices === tried ? [...here, i] : here, message }];
    });
  });
}

function pathOf(place: string): Path {
  return [...place.matchAll(/\[(\d+)\]|([^.[\]]+)/g)].map(([, index, key]) =>
    index === undefined ? (key as string) : Number(index),
  );
}

function replaced(data: unknown, path: Path, choice: unknown): unknown {
  const [key, ...rest] = path;
  if (key === undefined) return merged(data, choice);
  const value = replaced(valueAt(data, [key]), rest, choice);
  if (Array.isArray(data)) return data.with(Number(key), value);
  return without({ ...(data as Readonly<Record<string, unknown>>), [key]: value });
}

/** Settings in settings, however deep; anything else takes the place of what was there. */
function merged(data: unknown, over: unknown): unknown {
  if (!isSettings(over)) return over;
  const before = isSettings(data) ? data : {};
  const changed = Object.entries(over).map(([key, value]) => [key, merged(before[key], value)]);
  return without({ ...before, ...(Object.fromEntries(changed) as Readonly<Record<string, unknown>>) });
}

function without(settings: Readonly<Record<string, unknown>>): object {
  // A spread keeps the code that the data carries.
  const kept = { ...settings };
  for (const key of Object.keys(kept)) if (kept[key] === null) Reflect.deleteProperty(kept, key);
  return kept;
}

function isData(value: unknown): value is Data {
  return typeof value === "object" && value !== null;
}
function isSettings(value: unknown): value is Readonly<Record<string, unknown>> {
  return isData(value) && !Array.isArray(value);
}
