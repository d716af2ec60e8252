// Columns, rows and parameters. A value in the binary format of prepared statements becomes the text that a query would carry.
import type { Column, ColumnKind, Values } from "../../sql/values.ts";
import { COMMAND, PayloadReader, readInteger } from "./packets.ts";
import { decodeUtf8 } from "../../../../data/utf8.ts";

const FLOAT = 4;
const DOUBLE = 5;
const NULL = 6;
const DATE = 10;
const TIME = 11;
const JSON_TYPE = 245;
/** Sizes of the integer types, YEAR among them. */
const INTEGER_SIZES: Readonly<Record<number, number>> = { 1: 1, 2: 2, 13: 2, 3: 4, 9: 4, 8: 8 };
const MOMENTS = [7, DATE, 12];
const FRACTIONS = [0, FLOAT, DOUBLE, 246];
/** A flag of an execution: the number of its parameters follows, and each has a name. */
const HAS_ATTRIBUTES = 0x8;
/** A flag of MariaDB's bulk execution. */
const HAS_TYPES = 0x80;

export interface ValueType {
  readonly type: number;
  readonly isUnsigned: boolean;
}

export interface Field extends Column, ValueType {}

export function parseField(payload: string): Field {
  const reader = new PayloadReader(payload);
  for (let i = 0; i < 4; i++) reader.counted();
  const name = decodeUtf8(reader.counted());
  reader.counted();
  // MariaDB keeps JSON as text, and may name the format before the fixed fields at the end.
  const isJson = reader.bytes().slice(0, -13).endsWith("json");
  const type = payload.charCodeAt(payload.length - 6);
  const isUnsigned = (payload.charCodeAt(payload.length - 5) & 0x20) !== 0;
  return { name, type, isUnsigned, kind: isJson ? "json" : findKind(type) };
}

function findKind(type: number): ColumnKind {
  if (type in INTEGER_SIZES) return "integer";
  return FRACTIONS.includes(type) ? "number" : type === JSON_TYPE ? "json" : "text";
}

export function parseTextRow(payload: string, fields: readonly Field[]): (string | null)[] {
  const reader = new PayloadReader(payload);
  return fields.map(() => reader.value());
}

export function parseBinaryRow(payload: string, fields: readonly Field[]): (string | null)[] {
  const reader = new PayloadReader(payload, 1);
  const nulls = reader.bytes((fields.length + 9) >> 3);
  return fields.map((field, i) => (hasBit(nulls, i + 2) ? null : readValue(reader, field)));
}

/** The parameters of one prepared statement. An execution may leave out their types, and values that it has sent ahead. */
export class Parameters {
  readonly #count: number;
  readonly #ahead = new Map<number, string>();
  #types: readonly ValueType[] = [];

  constructor(count: number) {
    this.#count = count;
  }

  /** Receives COM_STMT_SEND_LONG_DATA. */
  addLongData(payload: string): void {
    const index = readInteger(payload, 5, 2);
    this.#ahead.set(index, (this.#ahead.get(index) ?? "") + payload.slice(7));
  }

  /** Reads the values of an execution; of a bulk execution, the first set. */
  read(payload: string): Values {
    const reader = new PayloadReader(payload, 5);
    if (payload.charCodeAt(0) === COMMAND.bulkExecute) {
      if (reader.integer(2) & HAS_TYPES) this.#types = readTypes(reader, this.#count, false);
      return this.#types.map((type) => (reader.integer(1) === 0 ? readValue(reader, type) : null));
    }
    const hasAttributes = (reader.integer(5) & HAS_ATTRIBUTES) !== 0;
    const count = Math.min(hasAttributes ? reader.count() : this.#count, payload.length * 8);
    const nulls = reader.bytes((count + 7) >> 3);
    if (reader.integer(1) === 1) this.#types = readTypes(reader, count, hasAttributes);
    const values = this.#types
      .slice(0, this.#count)
      .map((type, i) => this.#ahead.get(i) ?? (hasBit(nulls, i) ? null : readValue(reader, type)));
    this.#ahead.clear();
    return values;
  }
}

/** Returns the text of COM_QUERY. Attributes precede it only for MySQL, and begin with bytes that no statement has. */
export function parseQuery(payload: string): string {
  const reader = new PayloadReader(payload, 1);
  const count = payload.charCodeAt(2) === 1 ? reader.integer(2) & 0xff : 0;
  if (count > 0) {
    const nulls = reader.bytes((count + 7) >> 3);
    reader.integer(1); // The flag that says whether types follow.
    readTypes(reader, count, true).forEach((type, i) => hasBit(nulls, i) || readValue(reader, type));
  }
  return decodeUtf8(reader.bytes());
}

function readTypes(reader: PayloadReader, count: number, hasNames: boolean): ValueType[] {
  return Array.from({ length: Math.min(count, reader.remaining) }, () => {
    const type = reader.integer(1);
    const flags = reader.integer(1);
    if (hasNames) reader.counted();
    return { type, isUnsigned: flags >= 0x80 };
  });
}

function hasBit(bitmap: string, index: number): boolean {
  return ((bitmap.charCodeAt(index >> 3) >> (index & 7)) & 1) === 1;
}

function readValue(reader: PayloadReader, { type, isUnsigned }: ValueType): string | null {
  const take = (size: number): Buffer => Buffer.from(reader.bytes(size).padEnd(8, "\0"), "latin1");
  const size = INTEGER_SIZES[type];
  if (size !== undefined) {
    const bits = take(size).readBigUInt64LE();
    return `${isUnsigned ? bits : BigInt.asIntN(size * 8, bits)}`;
  }
  if (type === NULL) return null;
  if (type === DOUBLE) return `${take(8).readDoubleLE()}`;
  if (type === FLOAT) return `${Number(take(4).readFloatLE().toPrecision(6))}`;
  const bytes = reader.counted();
  if (type !== TIME && !MOMENTS.includes(type)) return bytes;
  const parts = new PayloadReader(bytes);
  if (type === TIME) return (parts.integer(1) === 1 ? "-" : "") + formatTime(parts, parts.integer(4));
  const day = `${pad(parts.integer(2), 4)}-${pad(parts.integer(1), 2)}-${pad(parts.integer(1), 2)}`;
  return type === DATE ? day : `${day} ${formatTime(parts, 0)}`;
}

function formatTime(parts: PayloadReader, days: number): string {
  const time = [days * 24 + parts.integer(1), parts.integer(1), parts.integer(1)].map((part) => pad(part, 2)).join(":");
  const micros = parts.integer(4);
  return micros === 0 ? time : `${time}.${pad(micros, 6)}`;
}

function pad(value: number, digits: number): string {
  return `${value}`.padStart(digits, "0");
}
