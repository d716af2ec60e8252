// A *matrix* lists values for some settings of a scenario. Each combination is a variant, and a sweep gives all the same seeds:
//
//   matrix:                                                  variant                                   its scenario's name
//     nodes[0].config.electionTimeout: [300ms, 1s]           electionTimeout=300ms,cut.for=2s          failover-300ms-2s
//     faults.cut.for: [2s, 4s]                               electionTimeout=300ms,cut.for=4s, …
//
// A loaded scenario keeps its matrix beside its input, so the scenarios that plans and searches derive from it have none.
import type { LoadedScenario, ScenarioInput, ShownSetting, VariantFacts } from "./model.ts";
import { ScenarioError, type Problem } from "./problems.ts";
import { unknownName } from "./unknown-name.ts";
import { checkChoices, formatChoice, readVariations, withChoice, type Variation } from "./variation.ts";

export const VARIANTS_MAX = 256;
const NAME_LENGTH_MAX = 58;

type Check = (input: ScenarioInput) => {
  readonly loaded?: LoadedScenario | undefined;
  readonly problems: readonly Problem[];
};

/** @param input  Without its matrix. */
export function checkMatrix(
  input: ScenarioInput,
  matrix: NonNullable<ScenarioInput["matrix"]>,
  check: Check,
): Problem[] {
  const code = "SCENARIO_MATRIX";
  const { variations, problems } = readVariations(input, matrix, { code, path: ["matrix"] });
  if (problems.length > 0) return problems;
  const count = variations.reduce((product, { choices }) => product * choices.length, 1);
  if (count > VARIANTS_MAX) {
    const got = `${variations.map(({ choices }) => choices.length).join(" × ")} = ${count}`;
    const message = "The matrix has too many combinations. Use fewer values, or compare some settings in another file.";
    return [{ code, path: ["matrix"], message, expected: `at most ${VARIANTS_MAX}`, got }];
  }
  const repeated = variations.flatMap((variation) => findRepetition(variation, variations) ?? []);
  if (repeated.length > 0) return repeated.map((problem) => ({ code, ...problem }));
  // Some values fit only each other, as a lease and an election timeout do. So the others have their first value.
  const first = variations.reduce((changed, other) => withChoice(changed, other, other.choices[0]), input);
  const checkAll = (base: (variation: Variation) => ScenarioInput): Problem[] =>
    variations.flatMap((variation) =>
      checkChoices(base(variation), variation, { base: ["matrix"], check: (one) => check(one).problems }),
    );
  if (check(first).problems.length > 0) {
    const alone = checkAll(() => input);
    if (alone.length > 0) return alone;
  }
  return checkAll((own) =>
    variations.reduce(
      (changed, other) => (other === own ? changed : withChoice(changed, other, other.choices[0])),
      input,
    ),
  );
}

function findRepetition(own: Variation, all: readonly Variation[]): Omit<Problem, "code"> | undefined {
  const path = ["matrix", own.place];
  const twin = all.slice(0, all.indexOf(own)).find((other) => other.path.join() === own.path.join());
  if (twin !== undefined) return { path, message: `"${twin.place}" names the same value.`, expected: "each path once" };
  const texts = own.choices.map(formatChoice);
  const index = texts.findIndex((text, i) => texts.indexOf(text) < i);
  if (index < 0) return undefined;
  return { path: [...path, index], message: `The value ${texts[index]} is listed twice.`, expected: "each value once" };
}

interface Expansion {
  readonly check: Check;
  /** Hides the secrets of a variant in the text of a value. */
  readonly createMask: (input: ScenarioInput) => (text: string) => string;
}

/**
 * The variants of a scenario's matrix, with the last setting changing fastest. A scenario without one stands for itself.
 *
 * @throws {ScenarioError} for a combination whose values do not fit each other.
 */
export function expandMatrix(loaded: LoadedScenario, { check, createMask }: Expansion): LoadedScenario[] {
  const { input: base, matrix, source } = loaded;
  if (matrix === undefined) return [loaded];
  const { variations } = readVariations(base, matrix, { code: "SCENARIO_MATRIX", path: ["matrix"] });
  const combinations = variations.reduce<number[][]>(
    (all, { choices }) => all.flatMap((indexes) => choices.map((_, i) => [...indexes, i])),
    [[]],
  );
  const taken = new Set([base.name]);
  return combinations.map((indexes, number) => {
    const chosen = variations.map((variation, i) => ({ variation, index: indexes[i] as number }));
    const input = chosen.reduce(
      (one, { variation, index }) => withChoice(one, variation, variation.choices[index]),
      base,
    );
    const mask = createMask(input);
    const settings = chosen.map(({ variation, index }) => {
      const text = formatChoice(variation.choices[index]);
      return { name: variation.label, value: mask(text) === text ? text : `${mask(text)} (${index + 1})` };
    });
    const variant = {
      name: nameSettings(settings),
      of: base.name,
      ...(base.about && { about: mask(base.about) }),
      settings,
    };
    const slug = toSlug([base.name, ...settings.map(({ value }) => value.replace(/^-/, "minus-"))].join("-"));
    let name = slug;
    for (let n = number + 1; taken.has(name); n++) name = `${slug}-${n}`;
    taken.add(name);
    const { loaded: checked, problems } = check({ ...input, name });
    if (checked === undefined)
      throw new ScenarioError(problems.map((problem) => blameVariant(problem, variant, loaded)));
    return { ...checked, variant, ...(source && { source: { ...source, variant: variant.name } }) };
  });
}

/** `electionTimeout=300ms,cut.for=2s` */
export function nameSettings(settings: readonly ShownSetting[]): string {
  return settings.map(({ name, value }) => `${name}=${value}`).join(",");
}

function toSlug(text: string): string {
  return text
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, "-")
    .slice(0, NAME_LENGTH_MAX)
    .replace(/-+$/, "");
}

function blameVariant(problem: Problem, { name }: VariantFacts, { source }: LoadedScenario): Problem {
  const message = `The variant ${name} is invalid: ${problem.message}`;
  return { ...problem, path: ["matrix"], message, ...(source && { file: source.path }) };
}

/** @throws {ScenarioError} `VARIANT` if none of the scenarios has that name as a variant. */
export function selectVariant(scenarios: readonly LoadedScenario[], wanted: string): LoadedScenario[] {
  const found = scenarios.filter(({ variant, scenario }) => variant && [variant.name, scenario.name].includes(wanted));
  if (found.length > 0) return found;
  const names = scenarios.flatMap(({ variant }) => variant?.name ?? []);
  const message = names.length === 0 ? "No scenario has the key matrix." : "The matrix has no such variant.";
  throw new ScenarioError({ ...unknownName("VARIANT", [], message, wanted, names, []), file: "--variant" });
}
