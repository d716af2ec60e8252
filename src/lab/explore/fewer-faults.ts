import * as fc from "fast-check";
import { knownNames } from "../catalog/known-names.ts";
import type { LoadedScenario } from "../scenario/model.ts";
import { checkScenario } from "../scenario/validate.ts";

/** Origin of a value: generated, with the inner arbitrary's context; or shrunk by removing faults. */
type Context = { readonly drawn: unknown } | "fewer";

/**
 * Wraps an arbitrary of scenarios. After its own shrinking, whole faults are removed one at a time, because a plan
 * arbitrary keeps its mandatory faults.
 */
export class FewerFaults extends fc.Arbitrary<LoadedScenario> {
  readonly #plans: fc.Arbitrary<LoadedScenario>;

  constructor(plans: fc.Arbitrary<LoadedScenario>) {
    super();
    this.#plans = plans;
  }

  override generate(random: fc.Random, bias: number | undefined): fc.Value<LoadedScenario> {
    return asDrawn(this.#plans.generate(random, bias));
  }

  override canShrinkWithoutContext(_value: unknown): _value is LoadedScenario {
    return false;
  }

  override shrink(value: LoadedScenario, context: Context): fc.Stream<fc.Value<LoadedScenario>> {
    const fewer = fc.stream(withoutOne(value));
    return context === "fewer" ? fewer : this.#plans.shrink(value, context.drawn).map(asDrawn).join(fewer);
  }
}

function asDrawn(value: fc.Value<LoadedScenario>): fc.Value<LoadedScenario> {
  return new fc.Value(value.value, { drawn: value.context } satisfies Context);
}

function* withoutOne(loaded: LoadedScenario): IterableIterator<fc.Value<LoadedScenario>> {
  const { input, source } = loaded;
  const faults = input.faults ?? [];
  for (const out of faults) {
    // An expectation about a removed fault is invalid.
    const checked = checkScenario({ ...input, faults: faults.filter((fault) => fault !== out) }, knownNames());
    if (checked.loaded === undefined) continue;
    yield new fc.Value(
      source === undefined ? checked.loaded : { ...checked.loaded, source },
      "fewer" satisfies Context,
    );
  }
}
