/*
 * Columns of integers inside plain data, packed into bytes and back: what a report holds most of, and JSON holds worst.
 */

/** Any column of integers, by whatever array it is held. */
export type Column = ArrayLike<number>;

/** Where a packed column belongs, and how its bytes are read. */
export interface PackedColumn {
  readonly path: readonly (string | number)[];
  readonly count: number;
  /** Store each value as the difference from its predecessor. */
  readonly isDelta: boolean;
  /**
   * Store the low bytes of all values together, before their remaining bytes. The low bytes are random and the others
   * are not, so each part compresses better.
   */
  readonly isSplit: boolean;
  /** Bytes of a value once unpacked: 8 for doubles that hold integers. */
  readonly width: 1 | 2 | 4 | 8;
}

/** A list in which each text stands once, so that a column can name its place. */
export class TextList {
  readonly texts: string[] = [];
  readonly #places = new Map<string, number>();

  placeOf(text: string): number {
    let place = this.#places.get(text);
    if (place === undefined) this.#places.set(text, (place = this.texts.push(text) - 1));
    return place;
  }
}

/** Shorter ones stay as they are: their description would be longer. */
const PACKED_MIN = 16;
/** Columns of more bytes a value than this are split. */
const SPLIT_MIN = 1.5;
/** Differences as large as values hide what values have in common. */
const DELTA_MAX = 0.8;

/** Plain data without its columns, their descriptions in order, and their bytes one after the other. */
export interface Packed {
  readonly rest: unknown;
  readonly columns: readonly PackedColumn[];
  readonly bytes: Uint8Array;
}

/** Takes the columns out of plain data; equal data gives equal bytes. */
export function packColumns(data: unknown): Packed {
  const columns: PackedColumn[] = [];
  const out = new ByteWriter();
  const walk = (value: unknown, path: readonly (string | number)[]): unknown => {
    if (isColumn(value)) {
      columns.push({ path, ...packOne(value, out) });
      return null;
    }
    if (ArrayBuffer.isView(value)) return Array.from(value as unknown as ArrayLike<number>);
    if (Array.isArray(value)) return value.map((item, index) => walk(item, [...path, index]));
    if (value === null || typeof value !== "object") return value;
    return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, walk(item, [...path, key])]));
  };
  const rest = walk(data, []);
  return { rest, columns, bytes: out.bytes() };
}

/** Puts the columns back, as typed arrays, into the data they came from. */
export function unpackColumns(rest: unknown, columns: readonly PackedColumn[], bytes: Uint8Array): void {
  let at = 0;
  for (const packed of columns) {
    const { path, count, width } = packed;
    const column = emptyColumn(count, width);
    const isSmall = column instanceof Int8Array && !packed.isDelta && !packed.isSplit;
    at = isSmall ? readSmallColumn(column, bytes, at) : readColumn(column, packed, { bytes, start: at });
    let host = rest as Record<string | number, unknown>;
    for (const step of path.slice(0, -1)) host = host[step] as Record<string | number, unknown>;
    host[path[path.length - 1] as string | number] = column;
  }
}

type TypedColumn = Int8Array | Int16Array | Int32Array | Float64Array;

/** Fills a column. @returns the place after its last byte. */
function readColumn(
  column: TypedColumn,
  { count, isDelta, isSplit }: PackedColumn,
  { bytes, start }: { readonly bytes: Uint8Array; readonly start: number },
): number {
  let at = isSplit ? start + count : start;
  let before = 0;
  for (let index = 0; index < count; index++) {
    // The sign is the lowest bit of the first byte. A remainder of the whole value, which may exceed 32 bits, is several times slower.
    const first = bytes[isSplit ? start + index : at++] as number;
    let value = (isSplit ? first : first & 127) >> 1;
    for (let scale = isSplit ? 128 : 64, hasMore = isSplit || first >= 128; hasMore; scale *= 128) {
      const byte = bytes[at++] as number;
      value += (byte & 127) * scale;
      hasMore = byte >= 128;
    }
    const signed = (first & 1) === 0 ? value : -value - 1;
    column[index] = before = isDelta ? before + signed : signed;
  }
  return at;
}

/** The same for plain values that fit in a byte, which are most of a large page. One type of array keeps the loop fast. */
function readSmallColumn(column: Int8Array, bytes: Uint8Array, start: number): number {
  let at = start;
  for (let index = 0; index < column.length; index++) {
    let zigzag = bytes[at++] as number;
    if (zigzag >= 128) zigzag = (zigzag & 127) | ((bytes[at++] as number) << 7);
    column[index] = (zigzag >> 1) ^ -(zigzag & 1);
  }
  return at;
}

function emptyColumn(count: number, width: PackedColumn["width"]): TypedColumn {
  if (width === 1) return new Int8Array(count);
  if (width === 2) return new Int16Array(count);
  return width === 4 ? new Int32Array(count) : new Float64Array(count);
}

function isColumn(value: unknown): value is Column {
  if (ArrayBuffer.isView(value)) return (value as unknown as Column).length >= PACKED_MIN;
  return Array.isArray(value) && value.length >= PACKED_MIN && value.every((item) => Number.isSafeInteger(item));
}

function packOne(column: Column, out: ByteWriter): Omit<PackedColumn, "path"> {
  const { length: count } = column;
  let plain = 0;
  let delta = 0;
  let largest = 0;
  for (let index = 0; index < count; index++) {
    const value = column[index] as number;
    plain += sizeOf(value);
    delta += sizeOf(value - (index === 0 ? 0 : (column[index - 1] as number)));
    largest = Math.max(largest, value < 0 ? -value - 1 : value);
  }
  const isDelta = delta < plain * DELTA_MAX;
  const isSplit = (isDelta ? delta : plain) > count * SPLIT_MIN;
  const zigzag = (index: number): number => {
    const value = (column[index] as number) - (isDelta && index > 0 ? (column[index - 1] as number) : 0);
    return value < 0 ? -2 * value - 1 : 2 * value;
  };
  if (isSplit) for (let index = 0; index < count; index++) out.byte(zigzag(index) % 256);
  for (let index = 0; index < count; index++) out.write(isSplit ? Math.floor(zigzag(index) / 256) : zigzag(index));
  return { count, isDelta, isSplit, width: largest < 128 ? 1 : largest < 32_768 ? 2 : largest < 2_147_483_648 ? 4 : 8 };
}

/** Bytes an integer takes, seven bits in each. */
function sizeOf(value: number): number {
  let size = 1;
  for (let rest = value < 0 ? -2 * value - 1 : 2 * value; rest >= 128; rest = Math.floor(rest / 128)) size++;
  return size;
}

class ByteWriter {
  #bytes = new Uint8Array(65_536);
  #length = 0;

  /** @param value  An integer from 0 on, seven bits a byte. */
  write(value: number): void {
    let rest = value;
    for (; rest >= 128; rest = Math.floor(rest / 128)) this.byte((rest % 128) + 128);
    this.byte(rest);
  }

  byte(value: number): void {
    if (this.#length === this.#bytes.length) {
      const wider = new Uint8Array(this.#bytes.length * 2);
      wider.set(this.#bytes);
      this.#bytes = wider;
    }
    this.#bytes[this.#length++] = value;
  }

  bytes(): Uint8Array {
    return this.#bytes.slice(0, this.#length);
  }
}
