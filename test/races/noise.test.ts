import { describe, expect, it } from "vitest";
import { createMask, createLocationMatcher, findNoise, writeValue } from "../../src/races/noise.ts";
import { pinRound } from "../../src/packs/http/list/pin.ts";

const NOW = Date.parse("2026-01-01T00:00:10Z");
const KNOWN = "5d1f0c1e-8d4c-4f7b-9a55-0c6a3f7e2b11";
const write = (value: unknown, noise: string[] = []) =>
  writeValue(value as never, "t", {
    leaf: createMask(
      { wallMs: NOW, issuedIds: new Set(["70010001"]), isKnown: (text) => text === KNOWN },
      new Set(noise),
    ),
  });

describe("the text of a value", () => {
  it.each([
    ["0b0e7c55-1111-4222-8333-444455556666", "<new>"],
    [KNOWN, KNOWN],
    ["order:70010001", "order:<new>"],
    [70010002, "70010002"],
    ["Bearer eyJhbGciOi.eyJzdWIiOjF9.c2ln", "Bearer <new>"],
    ["2026-01-01T00:00:09.123+00:00", "<now>"],
    ["2026-01-31 00:00:02+00", "<now + 30d>"],
    ["Thu, 01 Jan 2026 00:15:00 GMT", "<now>"],
    [NOW - 7 * 86_400_000, "<now - 7d>"],
    [4915112345678, "4915112345678"],
    ['{"b":[2,1],"a":null}', "{a: null, b: [1, 2]}"],
  ])("for %s is %s", (value, text) => {
    expect(write(value)).toBe(text);
  });

  it("masks a learned place, unless its value was there before", () => {
    expect(write({ code: 4711, owner: KNOWN, total: 5 }, ["t.code", "t.owner"])).toBe(
      `{code: <new>, owner: ${KNOWN}, total: 5}`,
    );
  });
});

it("noise is what differs between two runs, other than by their clocks", () => {
  const sample = (wallMs: number, code: number) => ({
    wallMs,
    values: [["t", { code, total: 5, at: wallMs, fixed: "2026-05-01T10:00:00Z" }] as const],
  });
  expect(findNoise(sample(NOW, 1), sample(NOW + 65 * 86_400_000, 2))).toEqual(["t.code"]);
});

it("an entry of ignore covers the parts of its place, in any letter case", () => {
  const matches = createLocationMatcher(["Users.settings", "rate:*", "POST /orders/:id/pay"]);
  const places = ["users.settings.theme", "users.settings_version", "rate:*:*", "POST /orders/{order}/pay", "users"];
  expect(places.map(matches)).toEqual([true, false, true, true, false]);
});

it("a pinned read of a history may still find nothing", () => {
  const [step] = pinRound([{ request: "GET /values/a", as: { read: "a", value: "text" } }]).steps;
  expect(step).toEqual({ request: "GET /values/a", expect: ["2xx", 404, 410] });
});

it("a pinned round has fixed values, and a later round only new unique ones", () => {
  const { steps, renew } = pinRound([
    {
      request: "POST /orders",
      keep: { order: "{uuid}", token: "json.token" },
      json: { id: "{order}", n: { between: [1, 1e6] } },
    },
    { request: "GET /orders/{order}?page={n}", headers: { authorization: "{token}" } },
  ]);
  const [first, later] = [steps[0], renew(0, 1)].map((step) => step!["json"] as { id: string; n: number });
  expect(steps[1]).toEqual({ request: `GET /orders/${first!.id}?page=1`, headers: { authorization: "{token}" } });
  expect([later!.n === first!.n, later!.id === first!.id]).toEqual([true, false]);
});
