import { describe, expect, it } from "vitest";
import { buildModel } from "../../src/report/model/build-model.ts";
import { MessageIndex } from "../../src/report/viewer/message-index.ts";
import { bigRun } from "./big-run.ts";
import { syntheticRun } from "./synthetic.ts";

const { result, trace } = syntheticRun({ hasDetector: true, seconds: 20 });
const model = buildModel(result, trace);
const index = new MessageIndex(model);
const { sent, took, from, type, fate } = model.messages;
const rows = Array.from(sent, (_, row) => row);

describe("messages by time", () => {
  it("are found in any window as looking at each of them finds them", () => {
    for (const [a, b] of [
      [0, 20_000_000],
      [9_999_000, 10_001_000],
      [10_500_000, 10_700_000],
      [19_990_000, 20_000_000],
    ] as const) {
      const touching = rows.filter((row) => sent[row]! <= b && sent[row]! + took[row]! >= a);
      expect(index.list("all").rowsIn(a, b)).toEqual(touching);
      expect(index.list("all dropped").rowsIn(a, b)).toEqual(touching.filter((row) => fate[row]! >= 0));
    }
  });

  it("are listed for each lane, with and without heartbeats", () => {
    const isRegular = (row: number): boolean => !/heartbeat|^detector/.test(model.messageTypes[type[row]!]!.name);
    const own = rows.filter((row) => from[row] === 0 || from[row] === 2);
    expect(Array.from(index.sentBy("all", [0, 2]).rows)).toEqual(own);
    expect(Array.from(index.sentBy("regular", [0, 2]).rows)).toEqual(own.filter(isRegular));
    expect(own.filter(isRegular).length).toBeLessThan(own.length);
  });
});

describe("a run with more messages than a page has room for", () => {
  it("keeps those around the fault, and says how many are left out", () => {
    const big = bigRun(4_000);
    const whole = buildModel(big.result, big.trace);
    const cut = buildModel(big.result, big.trace, { messagesMax: 1_500 });
    expect(whole.left).toEqual({ messages: 0, radius: -1, stamps: 0 });
    const kept = cut.messages.sent.length;
    expect(kept).toBeLessThanOrEqual(1_500);
    expect(kept).toBeGreaterThan(500);
    expect(kept + cut.left.messages).toBe(whole.messages.sent.length);
    const start = whole.faults[0]?.from as number;
    for (const at of Array.from(cut.messages.sent)) expect(Math.abs(at - start)).toBeLessThanOrEqual(cut.left.radius);
  });
});
