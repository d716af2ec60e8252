import { unpackColumns, type Column, type PackedColumn } from "./columns.ts";
import type { DiffModel } from "../diff/diff-model.ts";
import type { ClientLane, Messages, Points, ReportModel, Stamps } from "../model/model.ts";
import {
  acknowledgedEnds,
  Arrivals,
  guessKey,
  nextSending,
  wholeMs,
  type DeltaMessages,
  type DeltaMoments,
  type DeltaRun,
  type DeltaStamps,
} from "./delta-coded.ts";
import { fromTables, type Tabled } from "./tables.ts";

/** A model as a block has it. */
type Block = DeltaRun | (Omit<DiffModel, "runs"> & { readonly runs: readonly [DeltaRun, DeltaRun] });

/** The data in the bytes of a block, once they are inflated. */
export function readData(bytes: Uint8Array): unknown {
  const length = new DataView(bytes.buffer, bytes.byteOffset).getUint32(0, true);
  const head = JSON.parse(new TextDecoder().decode(bytes.subarray(4, 4 + length))) as Tabled & {
    readonly columns: readonly PackedColumn[];
  };
  unpackColumns(head.rest, head.columns, bytes.subarray(4 + length));
  return fromTables(head);
}

/** The model in such bytes. */
export function readBlock(bytes: Uint8Array): ReportModel | DiffModel {
  const model = readData(bytes) as Block;
  return "runs" in model
    ? { ...model, runs: [restoreRun(model.runs[0]), restoreRun(model.runs[1])] }
    : restoreRun(model);
}

/** Puts back what {@link squeezeRun} left out. */
export function restoreRun(run: DeltaRun): ReportModel {
  const { messages, source } = restoreMessages(run.messages, run.names.length);
  const { words, texts, left, record: records } = run.points;
  const points = new MomentReader(run.points.moments, words.length, source);
  for (let row = 0; row < words.length; row++) points.read(row, records);
  const { at, place: node, cause: causes } = points;
  const { stamps } = run;
  const clients = run.clients.map((client): ClientLane => {
    const { outcome, status, words, record: calls, call, ends } = client.operations;
    const moments = new MomentReader(ends, outcome.length, source);
    for (let row = 0; row < outcome.length; row++) moments.read(row, calls);
    const begun = Float64Array.from(call, (at, row) => at + nextSending(messages, calls[row] as number));
    const operations = { call: begun, end: moments.at, outcome, status, words, record: calls, cause: moments.cause };
    return { ...client, operations };
  });
  const { isIn, at: acknowledged = acknowledgedEnds(clients).filter((_, place) => isIn?.[place] === 1) } =
    run.acknowledged;
  return {
    ...run,
    messages,
    points: { at, node, words, record: records, cause: causes, texts, left },
    stamps: "points" in stamps ? restoreStamps(stamps, { at, node, record: records }) : stamps,
    clients,
    acknowledged,
  };
}

/** @param lanes  The number of nodes and clients. */
function restoreMessages(coded: DeltaMessages, lanes: number): { messages: Messages; source: Source } {
  const { fate, flags, record, links, to: codedTo, type: codedType, took: tookByLink } = coded;
  const count = record.length;
  const took = new Float64Array(count);
  const to = new Int32Array(count);
  const type = new Int32Array(count);
  const ends = new Float64Array(count);
  const arrivals = new Arrivals(ends);
  const source = { ends, arrivals, lates: new Float64Array(count), to, record };
  const moments = new MomentReader(coded.moments, count, source);
  const { at: sent, place: from, cause } = moments;
  // For each link, the place of its next value in `tookByLink`; −1 until the link is first used.
  const slots = new Int32Array(lanes * lanes).fill(-1);
  const guesses: number[] = [];
  let link = 0;
  let freeSlot = 0;
  for (let row = 0; row < count; row++) {
    const came = moments.read(row, record);
    const sender = from[row] as number;
    const lane = codedTo[row] as number;
    const isBack = lane === 0;
    const receiver = isBack ? (from[came] as number) : lane - 1;
    const key = guessKey(came < 0 ? -1 : (type[came] as number), isBack, sender);
    const told = codedType[row] as number;
    if (told !== 0) guesses[key] = told - 1;
    to[row] = receiver;
    type[row] = guesses[key] as number;
    const way = sender * lanes + receiver;
    let slot = slots[way] as number;
    if (slot < 0) {
      slot = freeSlot;
      freeSlot += links[link++] as number;
    }
    slots[way] = slot + 1;
    const length = tookByLink[slot] as number;
    took[row] = length;
    ends[row] = (sent[row] as number) + length;
    if (fate[row] === -1) arrivals.add(row);
  }
  return { messages: { sent, took, from, to, type, fate, flags, record, cause }, source };
}

function restoreStamps(
  { points, ms, counter, odd, epochMs }: DeltaStamps,
  { at, node, record }: Pick<Points, "at" | "node" | "record">,
): Stamps {
  const of = (column: Column): Float64Array => Float64Array.from(points, (place) => column[place] as number);
  const times = of(at);
  const whole = Float64Array.from(ms, (one, row) => one + wholeMs(times[row] as number));
  return { at: times, node: of(node), ms: whole, counter, record: of(record), odd, epochMs };
}

interface Source {
  readonly ends: Column;
  readonly arrivals: Arrivals;
  readonly lates: Float64Array;
  readonly to: Column;
  readonly record: Column;
}

/** Reads moments by the arrivals they came from. */
class MomentReader {
  readonly at: Float64Array;
  readonly place: Int32Array;
  readonly cause: Int32Array;
  readonly #moments: DeltaMoments;
  readonly #source: Source;
  #last = 0;
  #late = 0;
  #wait = 0;
  #step = 0;

  constructor(moments: DeltaMoments, count: number, source: Source) {
    this.#moments = moments;
    this.#source = source;
    this.at = new Float64Array(count);
    this.place = new Int32Array(count);
    this.cause = new Int32Array(count);
  }

  /** @returns Row of the message whose arrival it came from; −1 when it came from none. */
  read(row: number, records: Column): number {
    const { arrival, late, wait, step, place, back } = this.#moments;
    const { ends, arrivals, lates, to, record } = this.#source;
    const told = arrival[row] as number;
    if (told === 0) {
      const next = this.#step++;
      this.at[row] = (row === 0 ? 0 : (this.at[row - 1] as number)) + (step[next] as number);
      this.place[row] = place[next] as number;
      this.cause[row] = back[next] === 0 ? -1 : (records[row] as number) - (back[next] as number);
      return -1;
    }
    this.#last += (told & 1) === 0 ? -(told >> 1) : told >> 1;
    const came = arrivals.rowAt(this.#last);
    const code = late[this.#late++] as number;
    if (code === 2) lates[came] = wait[this.#wait++] as number;
    this.at[row] = (ends[came] as number) + (code === 0 ? 0 : (lates[came] as number));
    this.place[row] = to[came] as number;
    this.cause[row] = record[came] as number;
    return came;
  }
}
