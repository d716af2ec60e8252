// The settings that a scenario varies. `plan.vary` draws a value of each for every seed, and `matrix.ts` tries all combinations.
import type { ScenarioInput } from "./model.ts";
import { integersOf } from "./plan-schema.ts";
import { pathText, valueAt, type Path, type Problem } from "./problems.ts";
import { nameEntry, resolvePath, splitPath } from "./value-paths.ts";
import { isMap, withEnvMap } from "./variants.ts";

/** Plain data of a scenario as written. */
type Data = { readonly [key: string]: unknown } | readonly unknown[];

/** One place of a scenario, with its values. */
export interface Variation {
  /** As written: `nodes[0].config.detector`. */
  readonly place: string;
  readonly path: Path;
  /** A short name for reports: `detector`, or `cut.for`. */
  readonly label: string;
  readonly choices: readonly unknown[];
  /** True if the choices were written as a range. */
  readonly isRange: boolean;
}

type Written = Readonly<Record<string, string | readonly unknown[]>>;

/** The variations in their written order, and the problems of those whose paths lead nowhere. */
export function readVariations(
  input: ScenarioInput,
  written: Written,
  { code, path: base }: Pick<Problem, "code" | "path">,
): { readonly variations: Variation[]; readonly problems: Problem[] } {
  const variations: Variation[] = [];
  const problems: Problem[] = [];
  for (const [place, values] of Object.entries(written)) {
    const path = resolvePath(input, place);
    const isRange = typeof values === "string";
    const choices = isRange ? (integersOf(values) ?? []) : values;
    if ("message" in path) problems.push({ code, path: [...base, place], ...path });
    else variations.push({ place, path, label: labelPath(input, path), choices, isRange });
  }
  const isShared = (own: Variation): boolean => variations.some((other) => other !== own && other.label === own.label);
  return { variations: variations.map((own) => (isShared(own) ? { ...own, label: own.place } : own)), problems };
}

/** A setting or a variable says enough by itself. A key such as `for` needs the name of its entry. */
function labelPath(input: ScenarioInput, path: Path): string {
  const [list = "", index, key, ...rest] = path;
  if (typeof index !== "number" || key === undefined) return pathText(path);
  if ((key === "config" || key === "env") && rest.length > 0) return pathText(rest);
  const name = nameEntry(valueAt(input, [list, index]));
  return name === "" ? pathText(path) : pathText([name, key, ...rest]);
}

const PLAN = { code: "SCENARIO_PLAN", path: ["plan", "vary"] };
const ofPlans = new WeakMap<ScenarioInput, readonly Variation[]>();

/** Variations of a scenario's plan, in their written order. */
export function variationsOf(input: ScenarioInput): readonly Variation[] {
  const variations = ofPlans.get(input) ?? readVariations(input, input.plan?.vary ?? {}, PLAN).variations;
  ofPlans.set(input, variations);
  return variations;
}

/** A value as one line of text. */
export function formatChoice(choice: unknown): string {
  if (choice === undefined || choice === null) return "default";
  if (typeof choice === "string") return /^[^\p{C}]+$/u.test(choice) ? choice : JSON.stringify(choice);
  if (Array.isArray(choice)) return `[${choice.map(formatChoice).join(" ")}]`;
  if (!isMap(choice)) return JSON.stringify(choice);
  const entries = Object.entries(choice).map(([key, value]) => `${formatChoice(key)}:${formatChoice(value)}`);
  return entries.length === 0 ? "default" : `{${entries.join(" ")}}`;
}

/** The scenario with one of a variation's values in its place. Settings are put over those that are there, `null` leaves one out. */
export function withChoice(input: ScenarioInput, { path }: Variation, choice: unknown): ScenarioInput {
  if (choice === null && valueAt(input, path.slice(0, -1)) === undefined) return input;
  return replaced(input, path, choice) as ScenarioInput;
}

/** The scenario as written, without what its plan varies. */
export function withoutVariations(input: ScenarioInput): ScenarioInput {
  if (input.plan?.vary === undefined) return input;
  const { vary: _, ...plan } = input.plan;
  return { ...input, plan };
}

type Check = (input: ScenarioInput) => readonly Problem[];

/** Finds the invalid variations of a plan: missing paths, and values that do not fit the rest of the scenario. */
export function checkVariations(input: ScenarioInput, check: Check): readonly Problem[] {
  const { variations, problems } = readVariations(input, input.plan?.vary ?? {}, PLAN);
  const plain = withoutVariations(input);
  return [...problems, ...variations.flatMap((own) => checkChoices(plain, own, { base: PLAN.path, check }))];
}

/** @param options.base  Where the variations are written. */
export function checkChoices(
  input: ScenarioInput,
  variation: Variation,
  { base, check }: { readonly base: Path; readonly check: Check },
): Problem[] {
  const { place, path, choices, isRange } = variation;
  const here = [...base, place];
  const problems: Problem[] = [];
  // Of a range the ends say enough.
  for (const [i, choice] of (isRange ? [choices[0], choices.at(-1)] : choices).entries()) {
    const all = check(withChoice(input, variation, choice));
    const typo = all.find(
      ({ code, path: at }) => code === "SCENARIO_UNKNOWN_KEY" && at.every((key, n) => key === path[n]),
    );
    if (typo !== undefined) {
      const nearest = typo.nearest && pathText(splitPath(place).with(typo.path.length - 1, typo.nearest));
      return [{ ...typo, path: here, message: `The scenario has no value "${place}": ${typo.message}`, nearest }];
    }
    const [problem] = all;
    if (problem === undefined) continue;
    const message = `Invalid value ${JSON.stringify(choice)} for "${place}": ${problem.message}`;
    problems.push({ ...problem, path: isRange ? here : [...here, i], message });
  }
  return problems;
}

function replaced(written: unknown, path: Path, choice: unknown): unknown {
  const [key, ...rest] = path;
  const data = key === "env" && isMap(written) ? withEnvMap(written) : written;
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
