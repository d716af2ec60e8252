import { describe, expect, it } from "vitest";
import { Reports } from "../../../src/sim/process/reports.ts";

/** @param entries  In the order of their arrival, each as `text@time`. @returns the pairs that contradict each other. */
function judge(kind: string, entries: string): string[] {
  const reports = new Reports();
  return entries.split(" ").flatMap((entry) => {
    const [text = "", time] = entry.split("@");
    const first = reports.add(kind, "key", { node: "n", time: Number(time), text });
    return first === undefined ? [] : `${first.text}@${first.time} ${entry}`;
  });
}

describe("exclusive", () => {
  it.each([
    ["tenures that take turns", "a@1 a@2 b@3 b@4 c@5", []],
    ["an earlier tenure that acts again", "a@1 b@2 c@3 a@4", ["b@2 a@4"]],
    ["an act before the takeover that arrives after it", "a@1 b@3 a@2 b@4", []],
    ["a first act that arrives late", "b@3 a@2 b@4 a@5", ["b@3 a@5"]],
  ])("judges %s", (_, entries, expected) => {
    expect(judge("exclusive", entries)).toEqual(expected);
  });
});

describe("monotonic", () => {
  it.each([
    ["numbers, and not texts", "9@1 10@2 10@3 10.5@4", []],
    ["a number that falls", "1@1 3@2 2@3", ["3@2 2@3"]],
    ["a lower number that arrives late", "3@2 2@1", []],
    ["numbers beyond 53 bits", "9007199254740993@1 9007199254740992@2", ["9007199254740993@1 9007199254740992@2"]],
  ])("judges %s", (_, entries, expected) => {
    expect(judge("monotonic", entries)).toEqual(expected);
  });
});
