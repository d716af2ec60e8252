import { describe, expect, it } from "vitest";
import { PublishedEvents } from "../../../../src/sim/node/api/published.ts";

/** @returns what is expected in place of the last event, and the number of recorded events. */
function publish(events: readonly unknown[], channel = "faultline") {
  let recorded = 0;
  const count = (): void => {
    recorded++;
  };
  const published = new PublishedEvents({ state: count, point: count });
  const expected = events.map((event) => published.record(channel, event)?.expected).at(-1);
  return { expected, recorded };
}

const CLOSED = { state: "breaker>bank", value: "closed" };
const CALL = { point: "breaker.call", fields: { name: "bank", id: 1 } };
const SETTINGS = { name: "bank", recoveryTimeoutMs: 1_000, halfOpenCallsMax: 1 };

describe("an event that no rule can read is refused with the expected form", () => {
  it.each<[string, unknown[]]>([
    ["{ state, value, fields }", ["held"]],
    ["{ state, value, fields }", [null]],
    ["{ state, value, fields }", [{ name: "lock>mail", value: "held" }]],
    ['"held", "waiting" or "free"', [{ state: "lock>mail", value: "acquired" }]],
    ['"held", "waiting" or "free"', [{ state: "lock>mail", value: null }]],
    ['the state "lock>mail"', [{ state: "lock:mail", value: "held" }]],
    ['the state "lock>mail"', [{ state: "Lock>mail", value: "held" }]],
    ['the state "lock>NAME"', [{ state: "lock", value: "held", fields: { name: "mail" } }]],
    ['the state "lock>NAME"', [{ point: "lock.acquired", fields: { key: "mail" } }]],
    ["fields.leftMs to be a number", [{ state: "lock>mail", value: "held", fields: { leftMs: "500" } }]],
    ['"closed", "open" or "half-open"', [{ state: "breaker>bank", value: "HALF_OPEN" }]],
    ['the state "breaker>bank"', [{ state: "breaker.bank", value: "open" }]],
    ['"breaker.result"', [{ point: "breaker.success", fields: { name: "bank" } }]],
    ["fields.recoveryTimeoutMs", [{ point: "breaker.config", fields: { name: "bank" } }]],
    ["fields.failureThreshold", [{ point: "breaker.config", fields: { ...SETTINGS, mode: "consecutive" } }]],
    ["fields.id to be an integer", [CLOSED, { point: "breaker.call", fields: { name: "bank", id: "a-b" } }]],
    ["fields.id to be an integer", [CLOSED, { point: "breaker.call", name: "bank", id: 1 }]],
    ['fields.name to be "bank"', [CLOSED, { point: "breaker.call", fields: { id: 1 } }]],
    ['fields.name to be "bank"', [CLOSED, { point: "breaker.refuse", fields: { name: "Bank" } }]],
    ['"success", "failure"', [CLOSED, CALL, { point: "breaker.result", fields: { ...CALL.fields, result: "ok" } }]],
    ['"breaker.call"', [CLOSED, { point: "breaker.result", fields: { ...CALL.fields, result: "success" } }]],
    ["fields.fencing", [{ point: "token.accept", fields: { fencing: 7 } }]],
    ['"open", "fencing"', [{ state: "fence>orders", value: "closed" }]],
    ["a string, a number or a boolean", [{ state: "phase" }]],
  ])("%s for %j", (form, events) => {
    expect(publish(events)).toEqual({ expected: expect.stringContaining(form) as string, recorded: events.length - 1 });
  });
});

describe("is recorded", () => {
  it.each<[string, unknown[]]>([
    ["a lock without fields", [{ state: "lock>a>b", value: "held" }]],
    [
      "a breaker without a name",
      [
        { state: "breaker", value: "closed" },
        { point: "breaker.call", fields: { id: 1 } },
      ],
    ],
    ["a call before the breaker's first state", [CALL]],
    ["a state of the program's own", [{ state: "locked", value: true }]],
    ["a point of the program's own", [{ point: "order.paid", fields: { id: "a-b" } }]],
  ])("%s", (_, events) => {
    expect(publish(events)).toEqual({ expected: undefined, recorded: events.length });
  });

  it("any value on the channel of a state", () => {
    expect(publish(["taken"], "faultline:lock")).toEqual({ expected: undefined, recorded: 1 });
  });
});
