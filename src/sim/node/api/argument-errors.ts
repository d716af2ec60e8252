// Errors for invalid arguments, with the codes and texts of Node.js. Calls that could reach the real machine are never
// passed to Node.js for validation.

import { inspect } from "node:util";

const INT32_MAX = 2_147_483_647;

/** Adds the code as Node.js does: as a property, and in the error's text. */
export function withCode<Known extends Error>(error: Known, code: string): Known {
  const toString = (): string => `${error.name} [${code}]: ${error.message}`;
  Object.defineProperty(error, "toString", { value: toString, writable: true, configurable: true });
  return Object.assign(error, { code });
}

const kindOf = (name: string): string => (name.includes(".") ? "property" : "argument");

function describe(value: unknown): string {
  if (value === null || value === undefined) return String(value);
  if (typeof value === "function") return `function ${value.name}`;
  if (typeof value === "object") {
    const name = (value.constructor as { name?: string } | undefined)?.name;
    return name === undefined ? inspect(value, { depth: -1 }) : `an instance of ${name}`;
  }
  const text = inspect(value);
  return `type ${typeof value} (${text.length > 28 ? `${text.slice(0, 25)}...` : text})`;
}

/** @param expected  Such as `of type number` or `an instance of Array`. */
export function invalidType(name: string, expected: string, value: unknown): TypeError {
  const message = `The "${name}" ${kindOf(name)} must be ${expected}. Received ${describe(value)}`;
  return withCode(new TypeError(message), "ERR_INVALID_ARG_TYPE");
}

export function invalidValue(name: string, value: unknown, reason = "is invalid"): TypeError {
  const message = `The ${kindOf(name)} '${name}' ${reason}. Received ${inspect(value).slice(0, 128)}`;
  return withCode(new TypeError(message), "ERR_INVALID_ARG_VALUE");
}

export function outOfRange(name: string, range: string, value: number | bigint): RangeError {
  const isLarge = (typeof value === "bigint" || Number.isInteger(value)) && Math.abs(Number(value)) > 4_294_967_296;
  const digits = isLarge ? String(value).replace(/\B(?=(?:\d{3})+$)/g, "_") : String(value);
  const message = `The value of "${name}" is out of range. It must be ${range}. Received ${digits}`;
  return withCode(new RangeError(typeof value === "bigint" ? `${message}n` : message), "ERR_OUT_OF_RANGE");
}

export function parseInteger(name: string, value: unknown, { min = 0, max = INT32_MAX } = {}): number {
  if (typeof value !== "number") throw invalidType(name, "of type number", value);
  if (!Number.isInteger(value)) throw outOfRange(name, "an integer", value);
  if (value < min || value > max) throw outOfRange(name, `>= ${min} && <= ${max}`, value);
  return value;
}

export function parseBoolean(name: string, value: unknown): boolean {
  if (typeof value !== "boolean") throw invalidType(name, "of type boolean", value);
  return value;
}

export function parseString(name: string, value: unknown): string {
  if (typeof value !== "string") throw invalidType(name, "of type string", value);
  return value;
}

export function parseFunction(name: string, value: unknown): (...args: readonly unknown[]) => unknown {
  if (typeof value !== "function") throw invalidType(name, "of type function", value);
  return value as (...args: readonly unknown[]) => unknown;
}

export function parseObject(name: string, value: unknown): Readonly<Record<string, unknown>> {
  if (typeof value !== "object" || value === null || Array.isArray(value))
    throw invalidType(name, "of type object", value);
  return value as Readonly<Record<string, unknown>>;
}
