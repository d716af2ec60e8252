import { FaultlineError } from "../../ports/errors.ts";
import { nodeId, type NodeId } from "../../ports/node-id.ts";

/** Largest physical part: 48 bits, the year 10889. */
export const STAMP_MS_MAX = 0xffff_ffff_ffff;
export const STAMP_COUNTER_MAX = 0xffff;

const MS_DIGITS = 12;
const COUNTER_DIGITS = 4;
const TEXT = /^[0-9a-f]{16}-[a-z][a-z0-9-]{0,31}$/;
const NODE = /^[a-z][a-z0-9-]{0,31}$/;

/** A timestamp of a hybrid logical clock: a physical time, a logical counter, and the node that issued it. */
export interface HlcStamp {
  /** Integer ms since the Unix epoch, 0…{@link STAMP_MS_MAX}. */
  readonly ms: number;
  /** Order within one `ms`, integer 0…{@link STAMP_COUNTER_MAX}. */
  readonly counter: number;
  readonly nodeId: NodeId;
}

/**
 * Orders timestamps by `ms`, then `counter`, then `nodeId` by code unit. The result is negative if `a` comes first, and
 * 0 only for equal timestamps.
 */
export function compareStamps(a: HlcStamp, b: HlcStamp): number {
  if (a.ms !== b.ms) return a.ms < b.ms ? -1 : 1;
  if (a.counter !== b.counter) return a.counter < b.counter ? -1 : 1;
  return a.nodeId < b.nodeId ? -1 : a.nodeId > b.nodeId ? 1 : 0;
}

/**
 * Writes a timestamp as text: 12 hex digits of ms, 4 of the counter, `-` and the node. The texts sort by their bytes,
 * as in SQLite's `BINARY` collation, in the order of {@link compareStamps}.
 *
 * @throws {HlcStampError} for a part out of its range.
 */
export function encodeStamp(stamp: HlcStamp): string {
  checkStamp(stamp);
  const ms = stamp.ms.toString(16).padStart(MS_DIGITS, "0");
  const counter = stamp.counter.toString(16).padStart(COUNTER_DIGITS, "0");
  return `${ms}${counter}-${stamp.nodeId}`;
}

/**
 * Parses the text that {@link encodeStamp} writes, and rejects any other.
 *
 * @throws {HlcStampError}
 */
export function decodeStamp(text: string): HlcStamp {
  if (!TEXT.test(text)) {
    throw new HlcStampError(`"${text}" is not a stamp; one reads like "017c3f5a8e40000a-n1".`, { text });
  }
  return Object.freeze({
    ms: Number.parseInt(text.slice(0, MS_DIGITS), 16),
    counter: Number.parseInt(text.slice(MS_DIGITS, MS_DIGITS + COUNTER_DIGITS), 16),
    nodeId: nodeId(text.slice(MS_DIGITS + COUNTER_DIGITS + 1)),
  });
}

/** @throws {HlcStampError} for a stamp that {@link encodeStamp} could not write. */
export function checkStamp(stamp: HlcStamp): void {
  const { ms, counter } = stamp;
  if (!Number.isSafeInteger(ms) || ms < 0 || ms > STAMP_MS_MAX) {
    throw new HlcStampError(`ms of a stamp is an integer of 48 bits; got ${String(ms)}.`, { ...stamp });
  }
  if (!Number.isSafeInteger(counter) || counter < 0 || counter > STAMP_COUNTER_MAX) {
    throw new HlcStampError(`the counter of a stamp is an integer of 16 bits; got ${String(counter)}.`, { ...stamp });
  }
  if (!NODE.test(stamp.nodeId)) {
    throw new HlcStampError(
      `invalid name "${stamp.nodeId}" of a clock; expected a lower-case letter, and then at most 31 lower-case letters, digits or hyphens.`,
      { ...stamp },
    );
  }
}

/** Thrown for a value or a text that is not a valid timestamp. */
export class HlcStampError extends FaultlineError {
  static override readonly className: string = "HlcStampError";
  constructor(message: string, facts: Readonly<Record<string, unknown>>) {
    super("HLC_STAMP", message, facts);
  }
}

/** Thrown if a received timestamp lies too far in the future. The receiving clock is unchanged. */
export class HlcOffsetError extends FaultlineError {
  static override readonly className: string = "HlcOffsetError";
  constructor(facts: { remote: string; aheadMs: number; maxOffsetMs: number }) {
    super(
      "HLC_OFFSET",
      `stamp ${facts.remote} is ${String(facts.aheadMs)} ms ahead of this node's clock; at most ${String(facts.maxOffsetMs)} ms are believed. One of the two clocks is wrong.`,
      facts,
    );
  }
}

/**
 * Thrown if the counter of one millisecond is used up, and the clock may not run further ahead of the wall clock. The
 * counter never wraps.
 */
export class HlcOverflowError extends FaultlineError {
  static override readonly className: string = "HlcOverflowError";
  constructor(facts: { ms: number; counter: number; referenceMs: number; maxOffsetMs: number }) {
    super(
      "HLC_OVERFLOW",
      `no stamp follows (${String(facts.ms)}, ${String(facts.counter)}) within ${String(facts.maxOffsetMs)} ms of physical time ${String(facts.referenceMs)}. Wait for physical time.`,
      facts,
    );
  }
}

/**
 * Thrown if a timestamp would exceed the upper bound on disk, so that a restart might issue it again. Nothing has
 * changed. The bound is being renewed, so the call can be repeated, as the `WhenDurable` methods do.
 */
export class HlcBoundError extends FaultlineError {
  static override readonly className: string = "HlcBoundError";
  constructor(facts: { ms: number; boundMs: number }) {
    super(
      "HLC_BOUND",
      `a stamp of ${String(facts.ms)} ms is not below the durable bound ${String(facts.boundMs)} ms. Repeat once the bound is renewed.`,
      facts,
    );
  }
}
