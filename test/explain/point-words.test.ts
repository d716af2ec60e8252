import { expect, it } from "vitest";
import { describePointEvent } from "../../src/explain/cluster/point-words.ts";
import { locks } from "../../src/packs/component-rules/lock/pack.ts";

it("gives an event of a component a sentence", () => {
  expect(
    describePointEvent({ name: "lock.grant", fields: { key: "billing", token: "a", fencing: "7" } }, [locks]),
  ).toBe('grants the lock "billing" with fencing token 7');
});

it.each(["invoice.sent", "lock.grant", "constructor"])("only names the event %s, which has no known fields", (name) => {
  expect(describePointEvent({ name, fields: {} }, [locks])).toBe(`reports the event "${name}"`);
});

it("uses the sentence of a script's step", () => {
  expect(describePointEvent({ name: "script.step", fields: { text: "The script sleeps for 2s." } }, [])).toBe(
    "sleeps for 2s",
  );
});
