import * as fc from "fast-check";
import { expect, it } from "vitest";
import { createStepMatcher, parseCallPattern } from "../../../src/trace/calls/pattern.ts";
import { findLineShape, findMessageShape } from "../../../src/trace/calls/shape.ts";

it.each([
  ['{"term":3,"type":"append","entries":[]}\n', "append"],
  ['{"body":{"Kind":"Vote.Request"}}', "Vote.Request"],
  ['{"t":2,"id":77}', "2"],
  ['{"ping":17}', "ping"],
  ["VOTE 3 n1\r\n", "VOTE"],
  ["17 9f-cafe-07 commit", "commit"],
  ['\0\0\0\x0f{"op":"commit"}', "commit"],
  ['\x0f\0{"op":"commit"}', "commit"],
  ["\0\0\0\x03\x02\0\x07", "0x02"],
  ["\x81\x05hello", "0x81"],
  ["42", ""],
])("the message %j has the shape %j", (bytes, shape) => {
  expect(findMessageShape(bytes)).toBe(shape);
});

it.each([
  ["2026-01-05 10:00:01 raft: 8e9e05 became leader at term 2", "raft became leader at term"],
  ['{"level":"info","ts":17,"msg":"elected leader n2"}', "elected leader"],
  ['time=17 level=INFO msg="lease renewed" node=n1', "lease renewed"],
])("the line %j has the shape %j", (line, shape) => {
  expect(findLineShape(line)).toBe(shape);
});

it("gives any bytes a short shape by which a pattern finds them again", async () => {
  const anyBytes = fc.oneof(fc.string({ unit: "binary-ascii" }), fc.json(), fc.lorem());
  await fc.assert(
    fc.property(anyBytes, fc.constantFrom(findMessageShape, findLineShape), (bytes, findShape) => {
      const kind = `message ${findShape(bytes)}`.trimEnd();
      const matches = createStepMatcher(parseCallPattern(`a -> b ${kind}`)!, (node) => [node]);
      expect(kind.length).toBeLessThan(220);
      expect(matches({ type: "message", from: "a", to: "b", operation: kind, kind })).toBe(true);
    }),
  );
});
