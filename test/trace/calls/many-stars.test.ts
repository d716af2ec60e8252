import { expect, it } from "vitest";
import { createCallMatcher } from "../../../src/trace/calls/pattern.ts";

const matches = (operation: string, text: string): boolean =>
  createCallMatcher({ from: "*", to: "*", operation }, (node) => [node])("api", "db", text);

it("a pattern with a star for each of many values is decided at once", () => {
  const insert = (value: string, end: string) => `INSERT INTO t VALUES ${`(${value}, ${value}), `.repeat(100)}${end}`;
  expect(matches(insert("*", "(*) RETURNING id"), insert("1", "(1) RETURNING id"))).toBe(true);
  expect(matches(insert("*", "(*) RETURNING id"), insert("1", "(1) RETURNING name"))).toBe(false);
});

it.each([
  ["GET *a*1b", "GET /aa/1b1b", true],
  ["GET */:id*x", "GET /a/7x", true],
  ["GET *b*a", "GET /ab", false],
])("%s against %s is %s", (pattern, text, expected) => {
  expect(matches(pattern, text)).toBe(expected);
});
