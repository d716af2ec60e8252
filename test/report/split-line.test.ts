import { expect, it } from "vitest";
import { splitAround, type Point } from "../../src/report/page/split-line.ts";

const BOXES = [
  { left: 10, right: 30, top: 40, height: 10 },
  { left: 0, right: 25, top: 10, height: 10 },
  { left: 15, right: 25, top: 15, height: 10 },
];

const split = (from: Point, to: Point): string[] =>
  splitAround(from, to, BOXES).map((piece) => piece.map((point) => point.map(Math.round).join()).join(" "));

it("leaves a gap for each box in the way of a line, in both directions", () => {
  expect(split([20, 0], [20, 60])).toEqual(["20,0 20,10", "20,25 20,40", "20,50 20,60"]);
  expect(split([20, 45], [20, 0])).toEqual(["20,40 20,25", "20,10 20,0"]);
});

it("keeps a slanted line whole that only passes the corner of a box", () => {
  expect(split([20, 60], [50, 40])).toEqual(["20,60 50,40"]);
});

it("leaves nothing of a line inside a box", () => {
  expect(split([12, 45], [28, 45])).toEqual([]);
});
