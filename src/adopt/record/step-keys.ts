// The keys of a step, as a scenario writes them.
import type { Plain } from "../../data/plain.ts";

export type Keys = Readonly<Record<string, Plain>>;

/** Changes each text in a value. The listener also receives the key that the text stands under. */
export function mapTexts(value: Plain, change: (text: string, key: string) => Plain, key = ""): Plain {
  if (typeof value === "string") return change(value, key);
  if (Array.isArray(value)) return (value as readonly Plain[]).map((item) => mapTexts(item, change, key));
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, mapTexts(part, change, name)]));
}
