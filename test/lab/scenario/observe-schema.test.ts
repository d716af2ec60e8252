import { describe, expect, it } from "vitest";
import { observedStates, observeSchema } from "../../../src/lab/scenario/observe-schema.ts";

describe("observe of a scenario", () => {
  it("knows which states its patterns can give", () => {
    const observe = {
      "lock=held": "^holds",
      "lock=free": ["^gives", "^lost"],
      role: "is (leader|follower)$",
      phase: "^(\\w+) is in (?<phase>first|second) gear",
      "job>{id}=taken": "^takes (?<id>.*)",
      user: "user (.*)",
      level: { json: "level" },
    };
    expect(observeSchema.parse(observe)).toEqual(observe);
    expect(observedStates(observe)).toEqual({
      lock: ["held", "free"],
      role: ["leader", "follower"],
      phase: ["first", "second"],
      "job>": ["taken"],
      user: "any",
      level: "any",
    });
  });

  it.each([
    [{ "lock=held": "^holds (the" }, "a regular expression: Unterminated group"],
    [
      { role: "^I am leader" },
      'a group that holds the value, such as "is (leader|follower)", or "role=VALUE" as its name',
    ],
    [{ role: "(.*)" }, "a pattern that does not match every line"],
    [{ "the role": "is (.+)" }, 'the name of a state, such as role, or one with its value, such as "lock=held"'],
    [{ "process=down": "^bye" }, 'another name: the simulator records "process" of every node'],
    [{ "role=leader": { json: "role" } }, "only role as its name, because the field has the value"],
    [{ role: 5 }, "a pattern, a list of them, { json: FIELD }, { variable: PATH } or { expression: CODE }"],
  ])("refuses %o, and says why", (observe, reason) => {
    const { error } = observeSchema.safeParse(observe);
    expect(error?.issues.map(({ path, message }) => [path, message])).toEqual([[Object.keys(observe), reason]]);
  });
});
