import { describe, expect, it } from "vitest";
import { PublishedEvents } from "../../../../src/sim/node/api/published.ts";

/** @returns the forms that were reported as expected, and the number of recorded events. */
function publish(events: readonly unknown[], channel = "faultline") {
  const expected: unknown[] = [];
  let recorded = 0;
  const published = new PublishedEvents({
    state: () => recorded++,
    point: (name, fields) => (name === "event.unreadable" ? expected.push(fields?.["expected"]) : recorded++),
  });
  for (const event of events) published.record(channel, event);
  return { expected, recorded };
}

const CLOSED = { state: "breaker>bank", value: "closed" };
const CALL = { point: "breaker.call", fields: { name: "bank", id: 1 } };
const SETTINGS = { name: "bank", recoveryTimeoutMs: 1_000, halfOpenCallsMax: 1 };

describe("an event that no rule can read is reported with the expected form", () => {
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
    expect(publish(events).expected).toEqual([expect.stringContaining(form)]);
  });

  it("once, and is recorded each time", () => {
    const event = { state: "lock>mail", value: "acquired" };
    expect(publish([event, event])).toEqual({ expected: ['value to be "held", "waiting" or "free"'], recorded: 2 });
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
    expect(publish(events)).toEqual({ expected: [], recorded: events.length });
  });

  it("any value on the channel of a state", () => {
    expect(publish(["taken"], "faultline:lock")).toEqual({ expected: [], recorded: 1 });
  });
});
