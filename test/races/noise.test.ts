import { describe, expect, it } from "vitest";
import { createLocationMatcher, Noise, type NoisyLocations, writeValue } from "../../src/races/noise.ts";
import { pinRound } from "../../src/packs/http/list/pin.ts";

const NOW = Date.parse("2026-01-01T00:00:10Z");
const KNOWN = "5d1f0c1e-8d4c-4f7b-9a55-0c6a3f7e2b11";
const createContext = (wallMs: number) => ({
  wallMs,
  issuedIds: new Set(["70010001"]),
  isKnown: (text: string) => text === KNOWN,
});
const write = (value: unknown, locations: Partial<NoisyLocations> = {}) =>
  writeValue(value as never, "t", new Noise(locations).createWriter(createContext(NOW)));

describe("the text of a value", () => {
  it.each([
    "0b0e7c55-1111-4222-8333-444455556666",
    "x00000000000000000000000",
    "Bearer eyJhbGciOi.eyJzdWIiOjF9.c2ln",
    "2026-01-01T00:00:09.123+00:00",
    "1767000000",
    "70010002",
  ])("keeps %s, whatever it looks like", (text) => {
    expect(write(text)).toBe(text);
  });

  it("masks an id that a store has just given out", () => {
    expect(write("order:70010001")).toBe("order:<new>");
  });

  it.each([
    ["2026-01-01T00:00:09.123+00:00", "<now>"],
    ["2026-01-31 00:00:02+00", "<now + 30d>"],
    ["Thu, 01 Jan 2026 00:15:00 GMT", "<now>"],
    [NOW - 7 * 86_400_000, "<now - 7d>"],
    [4915112345678, "4915112345678"],
  ])("in a location that follows the clock, for %s is %s", (value, text) => {
    expect(write(value, { times: ["t"] })).toBe(text);
  });

  it("masks a random location, unless its value was there before", () => {
    expect(write({ code: 4711, owner: KNOWN, total: 5 }, { random: ["t.code", "t.owner"] })).toBe(
      `{code: <new>, owner: ${KNOWN}, total: 5}`,
    );
  });

  it("keeps the order of a list, unless that varied", () => {
    expect(write('{"b":[2,1],"a":null}')).toBe("{a: null, b: [2, 1]}");
    expect(write({ b: [2, 1] }, { unordered: ["t.b"] })).toBe("{b: [1, 2]}");
  });

  it("gives an item with a new id no position", () => {
    expect(write([3, 70010001, 2])).toBe("[3, 2, <new>]");
  });
});

describe("the noise of two equal runs", () => {
  const LATER = NOW + 65 * 86_400_000;
  const sample = (wallMs: number, value: unknown, stored: unknown = {}) => ({
    context: createContext(wallMs),
    values: [["t", value as never] as const],
    stored: [["t", stored as never] as const],
  });
  const learn = (first: ReturnType<typeof sample>, second: ReturnType<typeof sample>) => {
    const noise = new Noise();
    noise.learn(first, second);
    return noise.locations;
  };

  it("is what differs, sorted by the way in which it does", () => {
    const same = { total: 5, fixed: "2026-05-01T10:00:00Z", rota: ["a", "b"] };
    const first = sample(NOW, { ...same, code: 1, at: NOW, tags: ["a", "b"] });
    const second = sample(LATER, { ...same, code: 2, at: LATER, tags: ["b", "a"] });
    expect(learn(first, second)).toEqual({ random: ["t.code"], times: ["t.at"], unordered: ["t.tags"] });
  });

  it("takes stored values only for a location that the requests did not write", () => {
    const first = sample(NOW, { total: 5 }, { total: 1, seenAt: NOW });
    const second = sample(LATER, { total: 5 }, { total: 2, seenAt: LATER });
    expect(learn(first, second)).toEqual({ random: [], times: ["t.seenAt"], unordered: [] });
  });

  it("does not take other items for another order", () => {
    expect(learn(sample(NOW, ["a"]), sample(LATER, ["a", "a"])).unordered).toEqual([]);
  });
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
