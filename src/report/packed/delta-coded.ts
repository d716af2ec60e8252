import type { Column } from "./columns.ts";
import type { ClientLane, Messages, Operations, Points, ReportModel, Stamps } from "../model/model.ts";
import { firstAfter } from "../model/state-at.ts";

/**
 * Times that are coded by their cause. Most events of a node happen when a message arrives, and share its time, node
 * and cause. One small number identifies that arrival.
 */
export interface DeltaMoments {
  /** 0 for no arrival. Otherwise the arrival's index minus that of the previous one, zigzag-coded, plus 1. */
  readonly arrival: Column;
  /** 0: at once. 1: as long after that arrival as the last that came of it later. 2: as {@link wait} says. One a row with an arrival. */
  readonly late: Column;
  readonly wait: Column;
  /** Time since the row before. One a row without an arrival, like the next two. */
  readonly step: Column;
  readonly place: Column;
  /** 0 for none, else how many records back. */
  readonly back: Column;
}

/** Messages without the columns that their causes imply. */
export interface DeltaMessages extends Pick<Messages, "fate" | "flags" | "record"> {
  readonly moments: DeltaMoments;
  /** Link by link, in the order in which they are first used: one link's are like each other. */
  readonly took: Column;
  /** Number of messages on each of those links. */
  readonly links: Column;
  /** 0: back to where what it came from was sent. Else the lane, plus 1. */
  readonly to: Column;
  /** 0: as the last one that came from a message of the same type, or, of its own accord, from the same lane. Else the type, plus 1. */
  readonly type: Column;
}

export interface DeltaPoints extends Pick<Points, "words" | "record" | "texts" | "left"> {
  readonly moments: DeltaMoments;
}

/** Operations without the columns that messages imply: the start time, and the completing message. */
export interface DeltaOperations extends Pick<Operations, "outcome" | "status" | "words" | "record"> {
  /** Since the first message that was sent after it. */
  readonly call: Column;
  readonly ends: DeltaMoments;
}

export interface DeltaClient extends Omit<ClientLane, "operations"> {
  readonly operations: DeltaOperations;
}

/** Stamps of clocks by the points at which they were given out. */
export interface DeltaStamps extends Pick<Stamps, "counter" | "odd" | "epochMs"> {
  /** Places among the points. */
  readonly points: Column;
  /** Minus the whole ms of their moments. */
  readonly ms: Column;
}

/** A run as a page stores it. */
export type DeltaRun = Omit<ReportModel, "messages" | "points" | "stamps" | "clients" | "acknowledged"> & {
  readonly messages: DeltaMessages;
  readonly points: DeltaPoints;
  /** As they were where a point of theirs is not in the page. */
  readonly stamps: Stamps | DeltaStamps;
  readonly clients: readonly DeltaClient[];
  /**
   * A flag for each acknowledged operation, in order of its end; or the column itself, if flags cannot reproduce it.
   */
  readonly acknowledged: { readonly isIn?: Column; readonly at?: Column };
};

/** When the first message after a record was sent; 0 when there is none. */
export function nextSending({ sent, record }: Pick<Messages, "sent" | "record">, after: number): number {
  return sent[firstAfter(record, after)] ?? 0;
}

export function wholeMs(at: number): number {
  return Math.floor(at / 1_000);
}

/** Ends of the operations that were acknowledged, in order. */
export function acknowledgedEnds(clients: readonly ClientLane[]): readonly number[] {
  const ends = clients.flatMap(({ operations: { end, outcome } }) =>
    Array.from(end).filter((_, place) => outcome[place] === 0),
  );
  return ends.sort((a, b) => a - b);
}

/**
 * Key for guessing the type of a message: the type of its cause, and if it answers that message, or otherwise its
 * lane.
 *
 * @param cause  Type of the causing message; −1 for none.
 * @returns a small number from 0 on.
 */
export function guessKey(cause: number, isBack: boolean, lane: number): number {
  return cause < 0 ? 3 * lane : 3 * cause + (isBack ? 1 : 2);
}

/**
 * Delivered messages in order of arrival. Each is added when it is sent. The order is fixed only as far as queries
 * need it, so equal queries give equal answers, and indexes written by one reader are valid for another.
 */
export class Arrivals {
  readonly #at: Float64Array;
  /** The rows whose order is fixed, and their number. */
  readonly #rows: Int32Array;
  #fixed = 0;
  /** Rows that are still to come: a heap, the earliest first. */
  readonly #heap: Int32Array;
  #waiting = 0;

  /** @param at  When each row arrives; read for rows that were added. */
  constructor(at: Float64Array) {
    this.#at = at;
    this.#rows = new Int32Array(at.length);
    this.#heap = new Int32Array(at.length);
  }

  /** Rows must be added in rising order, so that one comes after all others of its moment. */
  add(row: number): void {
    const heap = this.#heap;
    const at = this.#at;
    const time = at[row] as number;
    let place = this.#waiting++;
    while (place > 0) {
      const up = (place - 1) >> 1;
      const parent = heap[up] as number;
      if ((at[parent] as number) <= time) break;
      heap[place] = parent;
      place = up;
    }
    heap[place] = row;
  }

  rowAt(place: number): number {
    while (this.#fixed <= place) this.#next();
    return this.#rows[place] as number;
  }

  #next(): void {
    if (this.#waiting === 0) throw new Error("The data of this page is damaged.");
    const heap = this.#heap;
    const at = this.#at;
    const size = --this.#waiting;
    const last = heap[size] as number;
    this.#rows[this.#fixed++] = heap[0] as number;
    let place = 0;
    for (let down = 1; down < size; down = 2 * place + 1) {
      if (down + 1 < size && isEarlier(at, heap[down + 1] as number, heap[down] as number)) down++;
      if (!isEarlier(at, heap[down] as number, last)) break;
      heap[place] = heap[down] as number;
      place = down;
    }
    heap[place] = last;
  }
}

function isEarlier(at: Float64Array, row: number, other: number): boolean {
  const by = (at[row] as number) - (at[other] as number);
  return by < 0 || (by === 0 && row < other);
}
