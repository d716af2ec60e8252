import type { Plain } from "../../../data/plain.ts";

// The caller reads the field itself, because a shared function would need a slow lookup by name.

/** A field's integer; −1 when it is missing or something else. */
export function intOf(value: Plain | undefined): number {
  return typeof value === "number" ? value : -1;
}

/** A field's text; `""` when it is missing or something else. */
export function textOf(value: Plain | undefined): string {
  return typeof value === "string" ? value : "";
}

/** One entry of a node's configuration. */
export function configEntry(config: unknown, key: string): unknown {
  return typeof config === "object" && config !== null ? (config as Readonly<Record<string, unknown>>)[key] : undefined;
}
