import { describe, expect, it } from "vitest";
import {
  agree,
  always,
  faultPoint,
  rarely,
  sometimes,
  unreachable,
} from "../../../src/components/assertions/assertions.ts";
import { subscribeToEvents } from "../../../src/ports/defaults/channel-observer.ts";

describe("assertions in production", () => {
  it("never throw, and publish only the broken ones", () => {
    const events: unknown[] = [];
    const unsubscribe = subscribeToEvents((event) => events.push(event));
    always(true, "holds");
    always(0, "is broken", { index: 7 });
    unreachable("is reached");
    sometimes(true, "happens");
    agree("leader", "a");
    agree("leader", "b");
    faultPoint("here");
    unsubscribe();
    expect(rarely("now")).toBe(false);
    expect(events).toEqual([
      { point: "assertion.broken", fields: { kind: "always", message: "is broken", details: { index: 7 } } },
      { point: "assertion.broken", fields: { kind: "unreachable", message: "is reached" } },
    ]);
  });
});
