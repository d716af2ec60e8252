import { KEEPS_RUNNING, VOLATILE_CLOCKS } from "../assumptions.ts";
import type { Micros, PointRecord, TraceRecord } from "../../../../trace/record.ts";
import { defineChecker, type CheckerContext, type CheckerFold } from "../../../../lab/checkers/checker.ts";
import { clockOf, compareGiven, givenStamp, nameStamp, type GivenStamp, HLC_RECORDS } from "../hlc-view.ts";
import { textOf } from "../../../../lab/checkers/views/fields.ts";

/** 12 lower-case hex digits of ms, 4 of the counter, a dash, the node. */
const TEXT = /^([0-9a-f]{12})([0-9a-f]{4})-(.+)$/;

/**
 * Every text is read back and compared with its stamp, and its order with that of the stamp before it in the run. Texts of one
 * width have one order, so neighbours suffice.
 */
export const hlcEncoding = defineChecker("hlc-encoding", {
  invariant: "I33",
  unexercised: "no hlc used",
  title: "Encoded stamps are unique and sortable",
  headline: "A stamp was repeated, or its text sorts wrongly",
  rule: "No timestamp is issued twice, and no two nodes have clocks of the same name.",
  details: ["Written as text, timestamps can be read back unchanged, and sort in the same order."],
  assumptions: [KEEPS_RUNNING],
  needs: HLC_RECORDS,
  live: "safety",
  triggers: ["point:hlc", "point:hlc.open", "state:process"],
  create: (context) => new HlcEncoding(context),
});

class HlcEncoding implements CheckerFold {
  readonly #context: CheckerContext;
  readonly #volatile;
  /** The time of each text. */
  readonly #texts = new Map<string, Micros>();
  /** The start of each running clock, by its name. */
  readonly #running = new Map<string, PointRecord>();
  #previous: { readonly stamp: GivenStamp; readonly text: string } | undefined;

  constructor(context: CheckerContext) {
    this.#context = context;
    this.#volatile = context.views.of(VOLATILE_CLOCKS);
  }

  on(record: TraceRecord): void {
    if (record.kind === "point" && record.name === "hlc") this.#onStamp(record);
    else if (record.kind === "point") this.#onOpen(record);
    else if (record.kind === "state" && record.value === "down")
      for (const [name, { node }] of this.#running) if (node === record.node) this.#running.delete(name);
  }

  #onOpen(record: PointRecord): void {
    const { id, node, time } = record;
    const name = clockOf(record);
    const other = this.#running.get(name);
    this.#running.set(name, record);
    if (other === undefined || other.node === node) return;
    this.#context.violated({
      record: id,
      time,
      nodes: [other.node, node],
      message: `${node} and ${other.node} both have a clock named "${name}", so they can make the same stamp`,
      expected: "a nodeId that differs on each node, or none",
      observed: `"${name}" twice`,
      related: [other.id],
    });
  }

  #onStamp(record: PointRecord): void {
    const stamp = givenStamp(record);
    const text = textOf(record.fields["stamp"]);
    const givenAt = this.#texts.get(text);
    const isOwn = stamp.clock === record.node || this.#running.get(stamp.clock)?.node === record.node;
    const repeated = givenAt === undefined ? undefined : "the same text was issued before";
    const problem = misread(stamp, text) ?? (isOwn ? repeated : "it names another node");
    const before = this.#previous;
    const isMixed =
      before !== undefined && Math.sign(compareGiven(before.stamp, stamp)) !== byteOrder(before.text, text);
    this.#texts.set(text, record.time);
    this.#previous = { stamp, text };
    this.#context.judged();
    if (problem === undefined && !isMixed) return;
    const violation = {
      record: record.id,
      time: record.time,
      nodes: [record.node],
      message: `${record.node} wrote its stamp ${nameStamp(stamp)} as "${text}": ${problem ?? `it does not sort as it should against "${before?.text ?? ""}"`}`,
      expected: "12 hex digits of ms, 4 of the counter, a dash and the name of the clock, once in the run",
      observed: text,
      ...(before === undefined ? {} : { related: [before.stamp.record] }),
    };
    this.#context.violated(violation, ...(givenAt === undefined ? [] : this.#volatile.expose(record, givenAt)));
  }
}

/** Describes an invalid stamp text; `undefined` for a valid one. */
function misread(stamp: GivenStamp, text: string): string | undefined {
  const match = TEXT.exec(text);
  if (match === null) return "not a text that sorts";
  if (Number.parseInt(match[1] as string, 16) !== stamp.ms) return "it reads back as another ms";
  return Number.parseInt(match[2] as string, 16) === stamp.counter ? undefined : "it reads back as another counter";
}

function byteOrder(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
