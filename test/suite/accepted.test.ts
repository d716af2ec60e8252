import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { formatAccepted, parseAccepted } from "../../src/suite/accepted-file.ts";
import { compareCosts } from "../../src/suite/compare.ts";
import { createRange } from "../../src/suite/ranges.ts";
import { describeFaults } from "../../src/suite/conditions.ts";
import { findRenames } from "../../src/suite/renames.ts";
import { incidentsSchema } from "../../src/lab/scenario/suite-schema.ts";
import { aimTiming } from "../../src/suite/incidents/timings.ts";

const VERSION_1 = `# Accepted results, written by faultline run --update. Commit this file.
# Each metric is [least, typical, most] over the timings of its row.

version: 1
rows:
  api is killed:
    length: 5s
    load: http 2/s, 1 client, GET
    metrics:
      downtime: [5s, 5.09s, 5.52s]
      unserved: [10, 10.2, 11]

  written faults:
    faults: reset at 2s
    fails:
      - "no-uncaught-exception: api -> tax GET /rate"
    metrics: {}
`;
const cost = (seconds: number[], more = {}) => ({
  fails: [],
  metrics: {
    downtime: createRange(
      seconds.map((value) => value * 1e6),
      "us",
    ),
  },
  ...more,
});

describe("the file of accepted results", () => {
  it.each([VERSION_1, VERSION_1.replaceAll("\n", "\r\n"), VERSION_1.trimEnd()])(
    "keeps all of version 1 when it is written again (%#)",
    (text) => {
      const rows = parseAccepted(text, "a");
      expect(rows.get("api is killed")).toMatchObject({ length: 5e6, metrics: { unserved: { typical: 10.2 } } });
      expect(parseAccepted(formatAccepted(rows), "a")).toEqual(parseAccepted(VERSION_1, "a"));
    },
  );

  it("keeps any valid name and any id as text", async () => {
    const text = fc.oneof(
      fc.string({ minLength: 1, unit: "grapheme" }),
      fc.constantFrom("007", "1.0", "null", "fails", "a: b #c", "<<", "__proto__"),
    );
    await fc.assert(
      fc.property(
        text.filter((name) => incidentsSchema.safeParse({ add: [{ name, faults: [{}] }] }).success),
        text,
        (name, id) => {
          const rows = new Map([[name, cost([1, 2], { fails: [id] })]]);
          const read = [...parseAccepted(formatAccepted(rows), "a")].map(([key, { rough: _, ...row }]) => [key, row]);
          expect(read).toEqual([...rows]);
        },
      ),
      { seed: 1 },
    );
  });

  it.each([
    [VERSION_1.replace("    length", "<<<<<<< HEAD\n    length"), /a:7:1[^]*merge conflict/],
    [VERSION_1.replace("version: 1", "version: 3"), /later release/],
    [VERSION_1.replace("version: 1", 'version: "1"'), /without quotes[^]*Expected 1; got "1"\.$/],
    [VERSION_1.replace("5.09s", "9s"), /a:10:[^]*damaged[^]*three rising/],
    ["", /damaged/],
  ])("names what is wrong with it (%#)", (text, message) => {
    expect(() => parseAccepted(text, "a")).toThrow(message);
  });

  it("has no other error, however it is damaged", async () => {
    await fc.assert(
      fc.property(fc.nat(VERSION_1.length), fc.nat(20), fc.string(), (at, length, text) => {
        try {
          return parseAccepted(VERSION_1.slice(0, at) + text + VERSION_1.slice(at + length), "a") instanceof Map;
        } catch (error) {
          return (error as { code?: string }).code === "ACCEPTED_FILE";
        }
      }),
      { seed: 1, numRuns: 200 },
    );
  });
});

it.each([
  ["less than a second more", cost([1, 1, 1]), cost([1.9, 1.9, 1.9]), {}, "same"],
  ["less than a tenth more", cost([40, 40, 40]), cost([43, 43, 43]), {}, "same"],
  ["one odd timing", cost([5, 5, 5, 5]), cost([5, 5, 5, 35]), {}, "same"],
  ["more timings that hit a job", cost([0, 0, 0, 30]), cost([0, 30, 30, 30]), {}, "same"],
  ["a longer lease", cost([0, 0, 30, 30]), cost([0, 0, 90, 90]), {}, "worse"],
  ["a slower recovery", cost([2, 2, 3]), cost([10, 10, 11]), {}, "worse"],
  ["a quicker one", cost([10, 10, 11]), cost([2, 2, 3]), {}, "better"],
  ["a wide margin", cost([2]), cost([10]), { downtime: "9s" }, "same"],
  ["a narrow margin", cost([0.3]), cost([0.6]), { downtime: "50%" }, "worse"],
  ["another load", cost([2], { load: "a" }), cost([10], { load: "b" }), {}, "incomparable"],
  ["a second failure", cost([2], { fails: ["a"] }), cost([2], { fails: ["a", "b"] }), {}, "worse"],
  ["a known failure that costs more", cost([2], { fails: ["a"] }), cost([9], { fails: ["a"] }), {}, "worse"],
])("compares a row with %s", (_, old, now, own, change) => {
  expect(compareCosts(old, now, { own, requestRate: 1 }).change).toBe(change);
});

describe("the shape of a flap", () => {
  const flap = (shape: string, at = "10s") =>
    describeFaults([
      { kind: "reset", at: "1s" },
      { kind: "flap", shape: { shape, nodes: ["leader"] }, at },
    ]);
  const compare = (old: string, now: string) =>
    compareCosts(cost([2], { faults: old }), cost([10], { faults: now }), { own: {}, requestRate: 1 }).change;

  it("is a condition of its row", () => {
    expect(flap("isolate")).toBe("reset at 1s; flap isolate at 10s");
    expect(compare(flap("isolate"), flap("one-way"))).toBe("incomparable");
  });

  it("is not compared with a file of version 0.10.0, which lacks it", () => {
    const old = "reset at 1s; flap [object Object] at 10s";
    expect(compare(old, flap("one-way"))).toBe("worse");
    expect(compare(old, flap("one-way", "11s"))).toBe("incomparable");
  });
});

it("recognises a renamed node only if no other one fits", () => {
  const accepted = new Map([["cache is down", cost([1])]]);
  const rows = ["redis", "db"].map((target) => ({ name: `${target} is down`, target }));
  expect([...findRenames(accepted, rows.slice(0, 1), ["redis"])]).toEqual([["cache", "redis"]]);
  expect([...findRenames(accepted, rows, ["redis", "db"])]).toEqual([]);
});

it("spreads the timings over a job that is longer than the gaps between its calls", () => {
  const rhythm = { work: [{ gapMax: 3e6, type: "write" }], window: [0, 40e6] };
  const delays = [1, 2, 3, 4, 5, 6, 7, 8].map(
    (timing) => aimTiming({ sites: [] } as never, timing, rhythm as never).delay / 1e6,
  );
  expect(new Set(delays.map((delay) => Math.floor(delay / 3))).size).toBe(4);
  expect(new Set(delays.map((delay) => Math.floor(delay % 3))).size).toBe(3);
});
