// The names that steps use and keep, as far as the scenario shows them.
import type { Plain } from "../../../data/plain.ts";
import { listPlaceholders } from "../values.ts";

interface Keeping {
  readonly keep?: Readonly<Record<string, Plain>> | undefined;
}

/** Returns the steps that use `{key}`, or a name that such a step kept. */
export function findStepsForKeys<One extends Keeping>(steps: readonly One[]): Set<One> {
  const names = new Set(["key"]);
  const found = new Set<One>();
  for (const step of steps) {
    if (listPlaceholders(step as Plain).some((name) => names.has(name))) found.add(step);
    for (const name of Object.keys(step.keep ?? {})) {
      if (found.has(step)) names.add(name);
      else names.delete(name);
    }
  }
  return found;
}

export function listKeptNames(steps: readonly Keeping[]): string[] {
  return [...new Set(steps.flatMap(({ keep = {} }) => Object.keys(keep)))];
}
