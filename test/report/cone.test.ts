import { describe, expect, it } from "vitest";
import { buildModel } from "../../src/report/model/build-model.ts";
import { coneOf, timeOfRecord } from "../../src/report/viewer/cone.ts";
import { EventOrder, stepIn } from "../../src/report/viewer/order.ts";
import { syntheticRun } from "./synthetic.ts";

const { result, trace } = syntheticRun({ seconds: 20 });
const model = buildModel(result, trace);
const { messages, messageTypes } = model;
const nameOf = (row: number): string => messageTypes[messages.type[row] as number]?.name ?? "";
const elected = model.nodes
  .flatMap((lane) => lane.states.flatMap(({ bands }) => bands))
  .find((band) => band.words === "leader, term 2");

describe("causes and effects", () => {
  it("of an election are the vote that made the majority and its answer, and what the voters became", () => {
    const cone = coneOf(model, elected?.record ?? -1, model.endTime);
    expect(cone.rows.map(nameOf)).toEqual(["raft.vote", "raft.vote-reply"]);
    expect([...cone.records].filter((id) => id < (elected?.record ?? -1))).toHaveLength(2);
  });

  it("of a question are its answer and the states it led to, and no more than are in sight", () => {
    const record = coneOf(model, elected?.record ?? -1, model.endTime).rows.map(
      (row) => messages.record[row],
    )[0] as number;
    const after = coneOf(model, record, model.endTime);
    expect(after.records.has(elected?.record ?? -1)).toBe(true);
    const countEffects = ({ records }: typeof after): number => [...records].filter((id) => id > record).length;
    expect(countEffects(after)).toBeGreaterThan(1);
    expect(countEffects(coneOf(model, record, timeOfRecord(model, record) ?? 0))).toBe(0);
  });
});

describe("the axis by order of events", () => {
  const order = new EventOrder(model);
  it("has the same place for a moment and back", () => {
    for (const time of [0, 1, 9_999_999, 10_560_000, 19_999_999])
      expect(Math.abs(order.time(order.rank(time)) - time)).toBeLessThan(0.01);
  });

  it("puts events one apart, whatever the time between them", () => {
    const gaps = new Set<number>();
    let at = 10_500_000;
    for (let steps = 0; steps < 30; steps++) {
      const next = stepIn(order.times, at, 1) as number;
      expect(order.rank(next)).toBe(Math.floor(order.rank(at)) + 1);
      expect(stepIn(order.times, next + 0.5, -1)).toBe(next);
      gaps.add(next - at);
      at = next;
    }
    expect(gaps.size).toBeGreaterThan(5);
  });
});
