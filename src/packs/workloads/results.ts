// Values as drivers return them, turned into those of a history. A store may answer `5` with "5", 5n or a Buffer.
import { shorten } from "../../text/words.ts";

/** A mistake in the user's client. It ends the workload, and leaves the run not decided. */
export class ClientError extends Error {
  override name = "ClientError";
}

const SHOWN_MAX = 120;

export function refuseResult(call: string, returned: unknown, expected: string): never {
  throw new ClientError(`${call} returned ${describeResult(returned)}; expected ${expected}`);
}

/** True for the result of `fetch`. */
export function isResponse(value: unknown): value is { readonly ok: boolean; readonly status: number } {
  const { ok, status, json } = (value ?? {}) as Readonly<Record<string, unknown>>;
  return typeof ok === "boolean" && typeof status === "number" && typeof json === "function";
}

function describeResult(value: unknown): string {
  if (isResponse(value)) return "a Response, and not its content";
  if (typeof value === "function" || typeof value === "symbol") return `a ${typeof value}`;
  if (value === undefined || typeof value === "number") return String(value);
  try {
    const text = JSON.stringify(value, (_, part: unknown) => (typeof part === "bigint" ? Number(part) : part));
    return shorten(text, SHOWN_MAX);
  } catch {
    return "an object that contains itself";
  }
}

/** @returns a number where the value spells one, another text as it is, and `undefined` for anything else. */
export function toScalar(value: unknown): number | string | undefined {
  if (typeof value === "number") return Number.isFinite(value) ? value : undefined;
  if (typeof value === "bigint") return toScalar(value.toString());
  if (value instanceof Uint8Array) return toScalar(Buffer.from(value).toString());
  if (typeof value !== "string") return undefined;
  return /^\s*(0|-?[1-9]\d{0,14})(\.0+)?\s*$/.test(value) ? Number(value) : value;
}

/** True for each way to say that there is no value, such as `Number(null)` or an empty body. No workload writes 0. */
export function isAbsent(value: unknown): boolean {
  const scalar = toScalar(value);
  return (
    value === undefined || value === null || value === false || Number.isNaN(value) || scalar === 0 || scalar === ""
  );
}

/** A value that was written, or null. */
export function parseValue(call: string, returned: unknown): number | string | null {
  if (isAbsent(returned)) return null;
  return toScalar(returned) ?? refuseResult(call, returned, "the number that was stored, or null if there is none");
}

/** A list of written values: an array, a Set, JSON text, or a text with commas or spaces between them. */
export function toList(value: unknown): (number | string)[] | undefined {
  if (value === undefined || value === null) return [];
  const scalar = toScalar(value);
  if (scalar !== undefined) return toList(`${scalar}`.split(/[\s,"[\]{}]+/).filter((part) => part !== ""));
  if (!Array.isArray(value) && !(value instanceof Set)) return undefined;
  const items = [...(value as Iterable<unknown>)].map(toScalar);
  return items.every((item) => item !== undefined) ? items : undefined;
}

/** Drivers report a condition as a boolean, or as the number of changed rows. */
export function parseBoolean(call: string, returned: unknown, expected: string): boolean {
  if (returned === true || returned === 1) return true;
  return returned === false || returned === 0 ? false : refuseResult(call, returned, expected);
}
