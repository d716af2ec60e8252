import type { Column } from "../packed/columns.ts";
import type { ReportModel } from "../model/model.ts";
import { firstAfter } from "../model/state-at.ts";
import { isHeartbeat } from "../words.ts";

const BLOCK = 256;

/** Rows of messages in order of sending, of which a window is found without looking at the others. */
export class RowList {
  readonly rows: Int32Array;
  readonly #model: ReportModel;
  /** The latest end in each block: a message may be long on its way. */
  readonly #ends: Float64Array;
  readonly #sent: Float64Array;

  constructor(model: ReportModel, rows: Int32Array) {
    this.#model = model;
    this.rows = rows;
    const { sent, took } = model.messages;
    this.#ends = new Float64Array(Math.ceil(rows.length / BLOCK));
    this.#sent = new Float64Array(rows.length);
    for (let place = 0; place < rows.length; place++) {
      const row = rows[place] as number;
      const end = (sent[row] as number) + (took[row] as number);
      const block = place >> 8;
      if (end > (this.#ends[block] as number)) this.#ends[block] = end;
      this.#sent[place] = sent[row] as number;
    }
  }

  /** Places of the rows sent in a window: from the first to the one behind the last. */
  placesIn(from: number, to: number): { readonly first: number; readonly end: number } {
    return { first: firstAfter(this.#sent, from - 1), end: firstAfter(this.#sent, to) };
  }

  countIn(from: number, to: number): number {
    const { first, end } = this.placesIn(from, to);
    return end - first;
  }

  /** Place of the first row that was sent after a moment. */
  firstAfter(at: number): number {
    return firstAfter(this.#sent, at);
  }

  /** Calls back for every row that touches the window, in order of sending. */
  eachIn(from: number, to: number, call: (row: number) => void): void {
    const { first, end } = this.placesIn(from, to);
    const { sent, took } = this.#model.messages;
    for (let block = 0; block * BLOCK < first; block++) {
      if ((this.#ends[block] as number) < from) continue;
      for (let place = block * BLOCK; place < Math.min(first, (block + 1) * BLOCK); place++) {
        const row = this.rows[place] as number;
        if ((sent[row] as number) + (took[row] as number) >= from) call(row);
      }
    }
    for (let place = first; place < end; place++) call(this.rows[place] as number);
  }

  rowsIn(from: number, to: number): number[] {
    const rows: number[] = [];
    this.eachIn(from, to, (row) => rows.push(row));
    return rows;
  }
}

/** Which messages a list has. `regular` are all but the heartbeats, and `key` are those on which the story or a role depends. */
export type MessageSet = "all" | "regular";
type ListName = MessageSet | "all dropped" | "regular dropped" | "key";

/** Finds messages by time, sender and fate, whatever the number of messages in the run. Each list is made when it is first needed. */
export class MessageIndex {
  readonly #model: ReportModel;
  readonly #lists = new Map<string, RowList>();
  readonly #isHeartbeat: readonly boolean[];

  constructor(model: ReportModel) {
    this.#model = model;
    this.#isHeartbeat = model.messageTypes.map(isHeartbeat);
  }

  get hasHeartbeats(): boolean {
    return this.#isHeartbeat.includes(true);
  }

  list(set: ListName): RowList {
    const { type, fate, flags } = this.#model.messages;
    const isRegular = (row: number): boolean => this.#isHeartbeat[type[row] as number] !== true;
    const tests: Record<ListName, (row: number) => boolean> = {
      all: () => true,
      regular: isRegular,
      "all dropped": (row) => (fate[row] as number) >= 0,
      "regular dropped": (row) => (fate[row] as number) >= 0 && isRegular(row),
      key: (row) => ((flags[row] as number) & 1) !== 0 && isRegular(row),
    };
    return this.#filter(set, tests[set]);
  }

  ofType(wanted: number): RowList {
    const { type } = this.#model.messages;
    return this.#filter(`type ${wanted}`, (row) => type[row] === wanted);
  }

  /** @param senders  The members of a lane, as indexes in the names of the model. */
  sentBy(set: ListName, senders: readonly number[]): RowList {
    const name = `${set} ${senders.join()}`;
    const known = this.#lists.get(name);
    if (known !== undefined) return known;
    const { from } = this.#model.messages;
    const isSender = new Uint8Array(this.#model.names.length);
    for (const sender of senders) isSender[sender] = 1;
    return this.#filter(name, (row) => isSender[from[row] as number] === 1, this.list(set).rows);
  }

  #filter(name: string, isKept: (row: number) => boolean, among?: Int32Array): RowList {
    const known = this.#lists.get(name);
    if (known !== undefined) return known;
    const kept = new Int32Array(among?.length ?? this.#model.messages.sent.length);
    let count = 0;
    for (let place = 0; place < kept.length; place++) {
      const row = among === undefined ? place : (among[place] as number);
      if (isKept(row)) kept[count++] = row;
    }
    const list = new RowList(this.#model, kept.slice(0, count));
    this.#lists.set(name, list);
    return list;
  }
}

/** Place of a record in a rising column of records; −1 when it is not there. */
export function placeOfRecord(records: Column, record: number): number {
  const place = firstAfter(records, record - 1);
  return records[place] === record ? place : -1;
}
