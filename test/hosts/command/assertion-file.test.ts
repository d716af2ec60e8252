import { describe, expect, it } from "vitest";
import { AssertionFile } from "../../../src/hosts/command/assertion-file.ts";
import type { Assertion } from "../../../src/sim/process/assertion-log.ts";

const line = (fields: object) => `${JSON.stringify({ antithesis_assert: { message: "m", ...fields } })}\n`;

function open() {
  const assertions: Assertion[] = [];
  return { assertions, file: new AssertionFile((assertion) => assertions.push(assertion)) };
}

describe("the file of assertions", () => {
  it.each([
    [{ assert_type: "always", condition: false }, "always", false],
    [{ assert_type: "sometimes", condition: true }, "sometimes", true],
    [{ assert_type: "reachability", must_hit: true, condition: true }, "sometimes", true],
    [{ assert_type: "reachability", must_hit: false, condition: true }, "unreachable", false],
  ])("reads %j", (fields, kind, isTrue) => {
    const { file, assertions } = open();
    expect(file.write(1, line(fields))).toBeUndefined();
    expect(assertions).toMatchObject([{ kind, name: "m", isTrue }]);
  });

  it("joins the lines of each open file apart", () => {
    const { file, assertions } = open();
    const [first = "", second = ""] = ["a", "b"].map((message) =>
      line({ assert_type: "always", condition: true, message }),
    );
    for (const [opened, bytes] of [
      [1, first.slice(0, 30)],
      [2, second.slice(0, 20)],
      [2, second.slice(20)],
      [1, first.slice(30, -1)],
    ] as const)
      expect(file.write(opened, bytes)).toBeUndefined();
    expect(assertions.map(({ name }) => name)).toEqual(["b", "a"]);
  });

  it("passes over the other lines of an SDK, and keeps all digits of a number", () => {
    const { file, assertions } = open();
    const message = "Go application under test compiled with CGO enabled";
    file.write(1, line({ assert_type: "always", condition: false, message }));
    file.write(
      1,
      `{"antithesis_sdk":{}}\n\n{"faultline_report":{"kind":"monotonic","key":"k","value":9007199254740993}}\n`,
    );
    expect(assertions.map(({ written }) => written?.content)).toEqual([{ text: "9007199254740993" }]);
  });

  it.each([
    ["always true\n", "it is no JSON"],
    ["[1]\n", "expected object"],
    [line({ assert_type: "always" }), "antithesis_assert.condition: expected true or false"],
    [line({ assert_type: "always", condition: "false" }), "antithesis_assert.condition"],
    [line({ assert_type: "never", condition: true }), "antithesis_assert.assert_type"],
    [`{"assert_type":"always"}\n`, "belong under the key antithesis_assert"],
    [`{"faultline_report":{"kind":"agree","key":"k"}}\n`, "faultline_report.value"],
  ])("refuses %j", (text, words) => {
    expect(open().file.write(1, text)).toContain(words);
  });
});
