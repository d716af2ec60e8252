import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { checkHistory } from "../../src/history/check-history.ts";
import type { ClientOperation, Datum } from "../../src/history/client-operation.ts";
import { checkConvergence } from "../../src/history/models/convergence.ts";

type Step = readonly [f: string, value: Datum, more?: Partial<ClientOperation>];

const UNKNOWN = { outcome: "info" } as const;
const FINAL = { isFinal: true };

/** One operation after the other. */
function inTurn(...steps: readonly Step[]): ClientOperation[] {
  return steps.map(([f, value, more], i) => ({
    process: `c${i}`,
    f,
    value,
    outcome: "ok",
    call: 2 * i,
    return: 2 * i + 1,
    ...more,
  }));
}

const listCited = (history: readonly ClientOperation[]): string[] =>
  checkHistory(history).anomalies[0]!.operations.map(({ f, value }) => `${f} ${JSON.stringify(value)}`);

describe("a value that comes back", () => {
  const twice: Step[] = [
    ["write", 7, UNKNOWN],
    ["read", 7],
    ["read", 7],
    ["write", 76],
    ["read", 7],
    ["read", 7],
  ];

  it("took effect twice, with every operation on it", () => {
    expect(checkHistory(inTurn(...twice)).anomalies[0]).toMatchObject({ kind: "took-effect-twice", culprit: 4 });
    expect(listCited(inTurn(...twice))).toEqual(["write 7", "read 7", "read 7", "write 76", "read 7", "read 7"]);
  });

  it("is stale if others still read the newer one, and has the read that shows its write to be older", () => {
    const history = inTurn(...twice, ["read", 76]);
    expect(checkHistory(history).anomalies[0]?.kind).toBe("stale-read");
    expect(listCited(history)).toEqual(["write 7", "read 7", "write 76", "read 7"]);
  });

  it("is stale if its write had been acknowledged", () => {
    expect(checkHistory(inTurn(["write", 7], ...twice.slice(1))).anomalies[0]?.kind).toBe("stale-read");
  });

  it("is a lost write in the end, unless its write may have come last", () => {
    const end: Step[] = [
      ["write", 76],
      ["read", 7, FINAL],
    ];
    expect(checkConvergence(inTurn(["write", 7, UNKNOWN], ...end)).verdict).toBe("holds");
    expect(checkConvergence(inTurn(["write", 7, UNKNOWN], ["read", 7], ...end)).anomalies[0]?.kind).toBe("lost-write");
  });
});

it.each([{}, FINAL])("finds an element that was read and is gone in a read with %j", (last) => {
  const history = inTurn(["add", 1], ["add", 2, UNKNOWN], ["read", [1, 2]], ["read", [1], last]);
  expect(checkHistory(history).anomalies[0]?.kind).toBe("lost-write");
});

it("does not pass a queue whose losses only unknown dequeues explain", () => {
  const judge = (outcome: "info" | "fail") =>
    checkHistory(inTurn(["enqueue", 1], ["dequeue", null, { outcome }], ["dequeue", null, FINAL]));
  expect(judge("info")).toMatchObject({ verdict: "inconclusive", reason: expect.stringContaining("isDefinite") });
  expect(judge("fail").verdict).toBe("violated");
});

it("states the sums behind a wrong counter", () => {
  const [anomaly] = checkHistory(inTurn(["add", 2], ["add", 3], ["add", 1, UNKNOWN], ["read", 9])).anomalies;
  expect(anomaly?.tally).toBe("2 acknowledged adds come to 5, and 1 other that may have taken effect to 1");
});

const small = fc.integer({ min: 0, max: 3 });
const MODELS = {
  register: fc.oneof(
    fc.tuple(fc.constantFrom("read", "write"), small),
    fc.tuple(fc.constant("cas"), fc.tuple(small, small)),
  ),
  set: fc.oneof(
    fc.tuple(fc.constantFrom("add", "remove"), small),
    fc.tuple(fc.constant("read"), fc.uniqueArray(small)),
  ),
  counter: fc.tuple(fc.constantFrom("add", "add", "read"), small),
  queue: fc.oneof(
    fc.tuple(fc.constantFrom("enqueue", "dequeue"), small),
    fc.tuple(fc.constant("drain"), fc.array(small)),
  ),
  lock: fc.tuple(fc.constantFrom("acquire", "release"), fc.option(small)),
  mutex: fc.tuple(fc.constantFrom("acquire", "release"), fc.constant(null)),
} as const;

it.each(Object.entries(MODELS))(
  "every witness of a random history of a %s breaks the rule alone",
  async (name, request) => {
    const model = name as keyof typeof MODELS;
    const outcome = fc.constantFrom("ok", "ok", "ok", "info", "fail");
    const operations = fc.array(fc.tuple(request as fc.Arbitrary<[string, Datum]>, outcome, small, small), {
      maxLength: 12,
    });
    const holds = fc.property(operations, (drawn) => {
      const history = drawn.map(([[f, value], outcome, length, client], i): ClientOperation => {
        return { process: `c${client}`, f, value, outcome, call: 100 * i, return: 100 * (i + length) + i + 1 };
      });
      for (const { operations: cited } of checkHistory(history, { model }).anomalies)
        expect(checkHistory(cited, { model }).verdict).toBe("violated");
    });
    await fc.assert(holds, { numRuns: 150 });
  },
);
