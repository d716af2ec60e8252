import { roundNumbers } from "../../data/exact-json.ts";
import { parseDuration } from "../../text/units.ts";
import type { PlainConfig } from "./model.ts";
import type { Path } from "./problems.ts";
import { isRecord } from "../../data/plain.ts";

type PlainObject = Readonly<Record<string, PlainConfig>>;

/**
 * Settings as a program gets them: text that is a duration under key `x`, or a list of such texts, becomes `xMs`, integer ms rounded
 * down; a `{ $number }` becomes a number; everything else stays. So scenarios carry units and components whole milliseconds.
 */
export function programConfig(config: PlainObject): PlainObject {
  const converted: Record<string, PlainConfig> = {};
  for (const [key, value] of Object.entries(roundNumbers(config))) {
    const ms = Array.isArray(value) && value.length > 0 ? allMilliseconds(value) : milliseconds(value);
    if (ms === undefined) converted[key] = isRecord(value) ? programConfig(value) : value;
    else converted[inMilliseconds(key)] = ms;
  }
  return converted;
}

/** Where a value of {@link programConfig} was written. */
export function writtenPath(config: PlainObject, path: Path): Path {
  const [key, ...rest] = path;
  if (typeof key !== "string") return path;
  const own = Object.hasOwn(config, key)
    ? key
    : (Object.keys(config).find((one) => inMilliseconds(one) === key) ?? key);
  const value = config[own];
  return [own, ...(value !== undefined && isRecord(value) ? writtenPath(value, rest) : rest)];
}

/** The key that a duration reaches a program under: `poll` and `pollMs` are both `pollMs`. */
export function inMilliseconds(key: string): string {
  return key.endsWith("Ms") ? key : `${key}Ms`;
}

function milliseconds(value: PlainConfig): number | undefined {
  const micros = typeof value === "string" ? parseDuration(value) : undefined;
  return micros === undefined ? undefined : Math.floor(micros / 1_000);
}

function allMilliseconds(values: readonly PlainConfig[]): number[] | undefined {
  const all = values.map(milliseconds).filter((ms) => ms !== undefined);
  return all.length === values.length ? all : undefined;
}
