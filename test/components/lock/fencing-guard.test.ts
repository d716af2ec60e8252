import { expect, it } from "vitest";
import { FencingGuard, subscribeToEvents } from "../../../src/components/index.ts";

it("admits a token that is not below the highest, in any of its forms", () => {
  const guard = new FencingGuard({ highest: 5 });
  expect([4, "5", 7n, 6, "18446744073709551615", 7].map((token) => guard.admit(token))).toEqual([
    false,
    true,
    true,
    false,
    true,
    false,
  ]);
});

it("keeps the keys apart", () => {
  const guard = new FencingGuard({ highest: { a: "9" } });
  expect([guard.admit(1, "a"), guard.admit(1, "b"), guard.highest("a"), guard.highest("c")]).toEqual([
    false,
    true,
    9n,
    0n,
  ]);
});

it.each([undefined, null, "", " 1", "1e3", -1, 1.5, 2 ** 53, NaN])(
  "refuses %j as a token, and changes nothing",
  (token) => {
    const guard = new FencingGuard({ highest: 0 });
    expect(() => guard.admit(token as never)).toThrow(expect.objectContaining({ code: "FENCING_TOKEN" }));
    expect(guard.highest()).toBe(0n);
  },
);

it("publishes its decisions while there is a subscriber", () => {
  const events: unknown[] = [];
  const unsubscribe = subscribeToEvents((event) => events.push(event));
  const guard = new FencingGuard({ name: "invoices", highest: 0 });
  guard.admit(2);
  guard.admit(1);
  unsubscribe();
  guard.admit(3);
  expect(events).toEqual([
    { point: "token.config", fields: { name: "invoices" } },
    { point: "token.accept", fields: { name: "invoices", key: "", fencing: "2" } },
    { point: "token.reject", fields: { name: "invoices", key: "", fencing: "1", highest: "2" } },
  ]);
});

it("needs the highest token, also from JavaScript", () => {
  expect(new FencingGuard({ highest: null }).highest()).toBe(0n);
  // @ts-expect-error The option highest is missing.
  expect(() => new FencingGuard({ name: "invoices" })).toThrow(/highest.*that the resource has stored/);
  // @ts-expect-error The options are missing.
  expect(() => new FencingGuard()).toThrow(expect.objectContaining({ code: "OPTION_INVALID" }));
});
