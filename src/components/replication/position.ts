import { assert, FaultlineError } from "../../ports/errors.ts";
import type { Plain } from "../../ports/transport.ts";

/**
 * Where a database stands: how many transactions it has, and the name of the history that they are.
 *
 * `checksum` is a chain: each transaction's is made of the one before it and of all that the transaction says. Two databases at one
 * position have the same history, as two repositories at one commit have. It says nothing of bits that rot in the state itself.
 */
export interface Position {
  /** Number of the last transaction, from 1; 0 before the first. Unsigned, 64 bits. */
  readonly txid: bigint;
  /** Unsigned, 64 bits; 0 before the first transaction. */
  readonly checksum: bigint;
}

/** The position of an empty database, before its first transaction. Every history begins with it. */
export const START: Position = { txid: 0n, checksum: 0n };

const TXID_MAX = 0xffff_ffff_ffff_ffffn;

/**
 * Converts between 64 bits and two words of 32. Positions are written and read several times for each transaction, and
 * a bigint's own conversions from and to text cost several times as much.
 */
const bits = new DataView(new ArrayBuffer(8));
const DIGITS = Array.from("0123456789abcdef", (digit) => digit.charCodeAt(0));
/** Scratch space, like `bits`: no call reads what an earlier one left. */
const numberUnits = new Array<number>(16).fill(0);
const positionUnits = new Array<number>(33).fill("/".charCodeAt(0));

/** Sixteen hex digits. */
export function hex16(value: bigint): string {
  writeDigits(numberUnits, 0, value);
  return String.fromCharCode(...numberUnits);
}

/** Writes a transaction id and its checksum as `%016x/%016x`, as LiteFS does. */
export function formatPosition({ txid, checksum }: Position): string {
  writeDigits(positionUnits, 0, txid);
  writeDigits(positionUnits, 17, checksum);
  return String.fromCharCode(...positionUnits);
}

function writeDigits(units: number[], at: number, value: bigint): void {
  bits.setBigUint64(0, value);
  for (let i = 0; i < 8; i++) {
    const byte = bits.getUint8(i);
    units[at + 2 * i] = DIGITS[byte >> 4] as number;
    units[at + 2 * i + 1] = DIGITS[byte & 15] as number;
  }
}

/** Reads 16 hex digits in lower case; `undefined` for anything else. */
export function readHex16(text: string, at = 0): bigint | undefined {
  for (let i = 0; i < 8; i++) {
    const byte = (digitOf(text.charCodeAt(at + 2 * i)) << 4) | digitOf(text.charCodeAt(at + 2 * i + 1));
    if (byte < 0) return undefined;
    bits.setUint8(i, byte);
  }
  return bits.getBigUint64(0);
}

/** −1 for a unit outside `0-9a-f`. */
function digitOf(unit: number): number {
  if (unit >= 0x30 && unit <= 0x39) return unit - 0x30;
  return unit >= 0x61 && unit <= 0x66 ? unit - 0x61 + 10 : -1;
}

/** Reads what {@link formatPosition} wrote. @throws {FaultlineError} `REPLICATION_POSITION` */
export function parsePosition(text: string): Position {
  // A damaged message can have anything in this place.
  const isShaped = typeof text === "string" && text.length === 33 && text[16] === "/";
  const txid = isShaped ? readHex16(text) : undefined;
  const checksum = isShaped ? readHex16(text, 17) : undefined;
  if (txid === undefined || checksum === undefined)
    throw new FaultlineError(
      "REPLICATION_POSITION",
      `a position is 16 hex digits, "/" and 16 hex digits; got "${text}".`,
      { text },
    );
  return { txid, checksum };
}

/** True if both have the same transaction id and the same checksum, and so the same history. */
export function isSamePosition(a: Position, b: Position): boolean {
  return a.txid === b.txid && a.checksum === b.checksum;
}

/** The position after a transaction that was made at `pre`. */
export function nextPosition(pre: Position, epoch: number, changes: Plain): Position {
  assert(pre.txid < TXID_MAX, "transaction numbers fit into 64 bits");
  const checksum = hash64(`${formatPosition(pre)}/${String(epoch)}/${JSON.stringify(changes)}`);
  return { txid: pre.txid + 1n, checksum };
}

/** Two multiplicative lanes over the UTF-16 units, mixed as murmur3 does: no two histories share it by accident, but a forger could. */
function hash64(text: string): bigint {
  let high = 0xdeadbeef;
  let low = 0x41c6ce57;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    high = Math.imul(high ^ unit, 2_654_435_761);
    low = Math.imul(low ^ unit, 1_597_334_677);
  }
  high = Math.imul(high ^ (high >>> 16), 2_246_822_507) ^ Math.imul(low ^ (low >>> 13), 3_266_489_909);
  low = Math.imul(low ^ (low >>> 16), 2_246_822_507) ^ Math.imul(high ^ (high >>> 13), 3_266_489_909);
  bits.setInt32(0, high);
  bits.setInt32(4, low);
  return bits.getBigUint64(0);
}
