import { describe, expect, it } from "vitest";
import { lineReader, type Observe } from "../../../../src/sim/node/loader/observe.ts";
import { silentObserver } from "../../../../src/ports/observer.ts";
import type { NodeEnv } from "../../../../src/ports/node.ts";

/** States that lines give, as `key=value` and their fields. */
function statesOf(observe: Observe, ...lines: string[]): string[] {
  const states: string[] = [];
  const state = (key: string, value: string, fields?: object): void => {
    states.push(`${key}=${value}${fields === undefined ? "" : ` ${JSON.stringify(fields)}`}`);
  };
  const read = lineReader(observe);
  for (const line of lines) read("stdout", line, { observer: { ...silentObserver, state } } as unknown as NodeEnv);
  return states;
}

describe("observe", () => {
  it.each<[string, Observe, string, string[]]>([
    ["a value in the name", { "lock=held": "^holds the lock" }, "holds the lock of a", ["lock=held"]],
    ["a value in the first group", { role: "I am (leader|follower)" }, "n1: I am leader", ["role=leader"]],
    ["a value in the group called so", { role: "(\\w+) is (?<role>\\w+)" }, "n1 is leader", ["role=leader"]],
    [
      "fields in named groups",
      { "role=leader": "leads term (?<term>\\d+)(?: of (?<group>\\w+))?" },
      "leads term 3",
      ['role=leader {"term":"3"}'],
    ],
    [
      "one of a family of states",
      { "lock>{job}=held": "^got (?<job>\\S+) with (?<token>\\d+)" },
      "got job-7 with 5",
      ['lock>job-7=held {"token":"5"}'],
    ],
    ["any of several patterns", { "lock=free": ["^gives", "^lost"] }, "lost it", ["lock=free"]],
    ["a pattern of code with its flags", { "lock=held": /^HOLDS/gi }, "holds the lock", ["lock=held"]],
    ["a line in colour", { "lock=held": "^holds" }, "\u001b[32mholds\u001b[39m the lock", ["lock=held"]],
    ["the message of a line of JSON", { "lock=held": "^holds" }, '{"level":30,"msg":"holds the lock"}', ["lock=held"]],
    ["the whole line of JSON", { "lock=held": '"level":30' }, '{"level":30,"message":"holds"}', ["lock=held"]],
    ["a field of a line of JSON", { role: { json: "node.role" } }, '{"node":{"role":"leader"}}', ["role=leader"]],
    ["a field of JSON in a name", { "lock>{job}=held": "^holds" }, '{"job":7,"msg":"holds"}', ["lock>7=held"]],
  ])("reads %s", (_, observe, line, states) => {
    expect(statesOf(observe, line)).toEqual(states);
  });

  it.each<[string, Observe, string]>([
    ["another line", { "lock=held": "^holds" }, "nobody holds it"],
    ["a group that took no part", { role: "^I (?:am (\\w+)|do not know)" }, "I do not know"],
    ["a name that the line does not fill in", { "lock>{job}=held": "^holds" }, "holds"],
    ["a field that is not there, or no value", { role: { json: "role" } }, '{"role":{"name":"leader"}}'],
    ["what only begins like JSON", { role: { json: "role" } }, "{ role"],
  ])("says nothing at %s", (_, observe, line) => {
    expect(statesOf(observe, line)).toEqual([]);
  });

  it("takes every state of a line, in the order of the patterns", () => {
    const observe = { role: "is (\\w+)", "writable=yes": "leader", "writable=no": "follower" };
    expect(statesOf(observe, "is leader", "is follower")).toEqual([
      "role=leader",
      "writable=yes",
      "role=follower",
      "writable=no",
    ]);
  });
});
