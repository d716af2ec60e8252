import type { SqlParameter } from "../../ports/sql-engine.ts";
import type { Plain } from "../../ports/transport.ts";

/** Parameters that JSON has no type for: digits of an integer, bytes in hexadecimal. */
type Tagged = { readonly integer: string } | { readonly blob: string };

/** A parameter as it is replicated. */
export function plainParameter(value: SqlParameter): Plain {
  if (typeof value === "bigint") return { integer: String(value) };
  if (value instanceof Uint8Array) return { blob: hexOf(value) };
  return value;
}

/** Reads what {@link plainParameter} wrote. */
export function sqlParameter(value: Plain): SqlParameter {
  if (typeof value !== "object" || value === null) return value;
  const tagged = value as Tagged;
  return "integer" in tagged ? BigInt(tagged.integer) : bytesOf(tagged.blob);
}

/** Why a value cannot be replicated as a parameter; `undefined` when it can. */
export function parameterRefusal(value: unknown): string | undefined {
  if (value === null || typeof value === "boolean") return undefined;
  if (typeof value === "number") return Number.isFinite(value) ? undefined : `${String(value)} is no parameter`;
  if (typeof value === "string")
    return value.includes("\0") ? "a text with a character U+0000 is no parameter: send it as bytes" : undefined;
  const { integer, blob } = (value ?? {}) as Partial<Record<string, unknown>>;
  if (
    typeof integer === "string" &&
    /^-?\d{1,19}$/.test(integer) &&
    BigInt.asIntN(64, BigInt(integer)) === BigInt(integer)
  )
    return undefined;
  if (typeof blob === "string" && blob.length % 2 === 0 && !/[^\da-f]/.test(blob)) return undefined;
  return `a parameter is text, a number, a bigint, a boolean, bytes or null; got ${typeof value}`;
}

function hexOf(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("hex");
}

function bytesOf(hex: string): Uint8Array {
  return new Uint8Array(Buffer.from(hex, "hex"));
}
