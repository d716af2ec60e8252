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
export interface DeltaOperations extends Pick<Operations, "outcome" | "words" | "record"> {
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
  readonly #at: ArrayLike<number>;
  readonly #rows: number[] = [];
  /** Rows that are still to come: a heap, the earliest first. */
  readonly #heap: number[] = [];

  /** @param at  When each row arrives; read for rows that were added. */
  constructor(at: ArrayLike<number>) {
    this.#at = at;
  }

  add(row: number): void {
    const heap = this.#heap;
    let place = heap.push(row) - 1;
    for (let up = (place - 1) >> 1; place > 0 && this.#isEarlier(row, heap[up] as number); up = (place - 1) >> 1) {
      heap[place] = heap[up] as number;
      place = up;
    }
    heap[place] = row;
  }

  rowAt(place: number): number {
    while (this.#rows.length <= place) this.#next();
    return this.#rows[place] as number;
  }

  #next(): void {
    const heap = this.#heap;
    const first = heap[0];
    const last = heap.pop();
    if (first === undefined || last === undefined) throw new Error("The data of this page is damaged.");
    this.#rows.push(first);
    let place = 0;
    for (let down = 1; down < heap.length; down = 2 * place + 1) {
      if (down + 1 < heap.length && this.#isEarlier(heap[down + 1] as number, heap[down] as number)) down++;
      if (!this.#isEarlier(heap[down] as number, last)) break;
      heap[place] = heap[down] as number;
      place = down;
    }
    if (heap.length > 0) heap[place] = last;
  }

  #isEarlier(a: number, b: number): boolean {
    const by = (this.#at[a] as number) - (this.#at[b] as number);
    return by < 0 || (by === 0 && a < b);
  }
}
