import { expect, it } from "vitest";
import { describeChange } from "../../src/report/diff/diff-change.ts";
import type { TraceRecord } from "../../src/trace/record.ts";

const send = (id: number, message: object) =>
  ({ id, cause: id - 1, time: 5, kind: "sent", node: "a", to: "b", type: "tcp", message }) as unknown as TraceRecord;

it("names the fields in which two records differ, and not their places in their runs", () => {
  const first = send(7, { seq: 12, bytes: "hset", port: 80 });
  expect(describeChange(first, send(9, { seq: 40, bytes: "hset" }))).toEqual([
    "seq 12, port 80",
    "seq 40, port absent",
  ]);
});

it("quotes long values from where they differ", () => {
  const [a, b] = ["1", "2"].map((end) => send(1, { bytes: `${"x".repeat(500)}${end}` }));
  expect(describeChange(a!, b!)).toEqual([`bytes …${"x".repeat(12)}1"`, `bytes …${"x".repeat(12)}2"`]);
});
