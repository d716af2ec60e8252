// The package `bson`, which loads at its first use. Bytes are Latin-1 strings, one character a byte.
import { createRequire } from "node:module";
import type { DeserializeOptions } from "bson";
import { onRealMachine } from "../../../../sim/real-processes.ts";

type Bson = typeof import("bson");

/** A document as the package decodes it. */
export type Document = Readonly<Record<string, unknown>>;

/** The documents of a batch stay bytes, since a reader needs few of them. A pattern of the server may be none of JavaScript. */
const READING: DeserializeOptions = {
  bsonRegExp: true,
  validation: { utf8: false },
  fieldsAsRaw: { firstBatch: true, nextBatch: true },
};

let bson: Bson | undefined;

/** The package draws a random number as it loads, which must not be one of a node. */
export function loadBson(): Bson {
  return (bson ??= onRealMachine(() => createRequire(import.meta.url)("./bson-library.cjs") as Bson));
}

/** @throws for bytes that are not a valid document. */
export function parseDocument(bytes: string, options?: DeserializeOptions): Document {
  return loadBson().deserialize(Buffer.from(bytes, "latin1"), { ...READING, ...options });
}

export function encodeDocument(document: Document): string {
  return toBytes(loadBson().serialize(document));
}

/** Encodes a document whose first values are documents that are already encoded. */
export function nestDocuments(parts: Readonly<Record<string, string>>, rest: Document = {}): string {
  const elements = Object.entries(parts).map(([name, bytes]) => `\u0003${name}\0${bytes}`);
  return withLength(elements.join("") + encodeDocument(rest).slice(4));
}

export function toBytes({ buffer, byteOffset, byteLength }: Uint8Array): string {
  return Buffer.from(buffer, byteOffset, byteLength).toString("latin1");
}

export function readInt32(bytes: string, at: number): number {
  const byte = (i: number): number => bytes.charCodeAt(at + i) << (8 * i);
  return byte(0) | byte(1) | byte(2) | byte(3);
}

export function encodeInt32(value: number): string {
  return String.fromCharCode(value & 255, (value >> 8) & 255, (value >> 16) & 255, value >>> 24);
}

/** Puts a length, which counts its own four bytes, before the bytes. */
export function withLength(bytes: string): string {
  return encodeInt32(bytes.length + 4) + bytes;
}

export function isDocument(value: unknown): value is Document {
  return Object.prototype.toString.call(value) === "[object Object]" && !(value instanceof loadBson().BSONValue);
}

/** Any other value counts as an empty document. */
export function asDocument(value: unknown): Document {
  return isDocument(value) ? value : {};
}

/** Any other value counts as an empty list. */
export function asList(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

/** The encoded documents in the reply to a command that opens or continues a cursor. */
export function listBatch({ cursor }: Document): Uint8Array[] {
  const { firstBatch, nextBatch } = asDocument(cursor);
  return asList(firstBatch ?? nextBatch).filter((one) => one instanceof Uint8Array);
}
