import { fitsMasked, MASK } from "../../text/secrets/masks.ts";

/**
 * Puts the secrets back into a stored scenario, from the scenario that it was drawn or shrunk from.
 *
 * @returns The scenario, in which a value stays masked if the original has none that fits.
 */
export function restoreScenario(masked: unknown, original: unknown): unknown {
  return restore(masked, [original]);
}

/** @param originals  The values at the same keys. A shrinker removes items of lists, so there can be several. */
function restore(masked: unknown, originals: readonly unknown[]): unknown {
  if (!JSON.stringify(masked).includes(MASK)) return masked;
  const whole = originals.find((original) => fits(masked, original));
  if (whole !== undefined || !isContainer(masked)) return whole ?? masked;
  const containers = originals.filter(isContainer);
  if (!Array.isArray(masked))
    return Object.fromEntries(
      Object.entries(masked).map(([key, value]) => [
        key,
        restore(
          value,
          containers.map((one) => one[key]),
        ),
      ]),
    );
  const items = containers.flatMap((one) => Object.values(one));
  return masked.map((item, i) => restore(item, [...containers.map((one) => one[i]), ...items]));
}

function fits(masked: unknown, original: unknown): boolean {
  if (isContainer(masked) && isContainer(original)) {
    const own = Object.entries(masked);
    const other = Object.entries(original);
    return (
      own.length === other.length &&
      own.every(([key, value], i) => fits(key, other[i]?.[0]) && fits(value, other[i]?.[1]))
    );
  }
  if (typeof masked !== "string" || typeof original !== "string")
    return masked === original || (masked === MASK && typeof original === "number");
  return fitsMasked(masked, original);
}

function isContainer(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null;
}
