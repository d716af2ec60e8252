import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { HttpCallReader } from "../../../src/packs/http/call-reader.ts";
import { compareCosts } from "../../../src/suite/compare.ts";
import { createRange } from "../../../src/suite/ranges.ts";
import { findId, isDistinctive, listDistinctive, listIdWords } from "../../../src/trace/calls/id-words.ts";
import { listJsonPaths, readJsonPath } from "../../../src/trace/calls/json-path.ts";

const UUID = "3f2504e0-4f89-41d3-9a0c-0305e82c3301";
const BODY = '{"items":[{"id":"a"},{"id":12345678901234567891},{}],"n":null}';

describe("distinctive ids", () => {
  it.each([
    [`{"order":"o${UUID.toUpperCase()}"}`, [UUID]],
    ["Mail Ann@example.com.", ["ann@example.com"]],
    ["/files/ord_17.pdf INV-2026-3", ["ord_17", "INV-2026-3"]],
    ["507f1f77bcf86cd799439011", ["507f1f77bcf86cd799439011"]],
    ["17 o2 1.5 1767225600000 2026-01-01T00:00:00Z 20260101T000000Z in_progress", []],
  ])("of %s", (text, ids) => {
    expect(listDistinctive(text)).toEqual(ids);
  });

  it("are all the distinctive words of a text with a digit", async () => {
    const part = fc.constantFrom(..."_-.+@ :/é7".split(""), "ord", "Ab", "x.io", "507f1f77", "bcf86cd7", UUID);
    await fc.assert(
      fc.property(fc.string({ unit: part, maxLength: 20 }), (start) => {
        const text = `${start} 1`;
        expect(listDistinctive(text)).toEqual(listIdWords(text).filter(isDistinctive));
      }),
      { numRuns: 1_000 },
    );
  });

  it("stand for the value that has them", () => {
    expect(["order:ord_17", "007", "ord_1 ord_2"].map(findId)).toEqual(["ord_17", "007", "ord_1 ord_2"]);
  });
});

describe("a path in JSON", () => {
  it("selects each element, and keeps long numbers as text", () => {
    expect(readJsonPath(BODY, ".items[*].id")).toEqual(["a", "12345678901234567891", undefined]);
    expect(listJsonPaths(BODY)).toEqual([".items[*].id"]);
  });

  it.each(["json.items[0].id", "json.items.0.id", "path.1"])("names a part of a request as %s", (name) => {
    const text = `POST /orders/a HTTP/1.1\r\nContent-Length: ${BODY.length}\r\n\r\n${BODY}`;
    expect(new HttpCallReader().readRequests(text)[0]?.field?.(name)).toBe("a");
  });
});

describe("accepted counts", () => {
  const cost = (values?: number[]) => ({ fails: [], metrics: values ? { lost: createRange(values, "count") } : {} });
  const NONE = [0, 0, 0, 0];

  it.each([
    ["the first unit that any row loses", NONE, [0, 0, 0, 1], ["lost"], "worse"],
    ["a rare loss that another row has too", NONE, [0, 0, 0, 1], [], "same"],
    ["a loss at most timings", NONE, [0, 1, 1, 1], [], "worse"],
    ["ten lost orders in place of one", [0, 1, 1, 1], [0, 4, 6, 10], [], "worse"],
    ["one more at every timing", [1, 1, 1, 1], [2, 2, 2, 2], [], "worse"],
    ["one more at some timings", [0, 0, 1, 1], [0, 1, 1, 2], [], "same"],
    ["a loss that has ended", [1, 1, 1, 1], NONE, [], "better"],
    ["a file without the metric", undefined, [9, 9, 9, 9], ["lost"], "same"],
  ])("%s", (_, accepted, now, neverSeen, change) => {
    expect(compareCosts(cost(accepted), cost(now), { own: {}, requestRate: 5, neverSeen }).change).toBe(change);
  });
});
