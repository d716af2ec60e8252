import { expect, it } from "vitest";
import { formatToken } from "../../src/text/tokens.ts";

it.each([
  ["7", "7"],
  ["4294967304", "8"],
  ["4294967311", "15"],
  ["8589934593", "1 of epoch 2"],
  ["1767225600000", "1767225600000"],
  ["1767225602345678", "@2.345s"],
  ["1767225540000001", "@-60.000s"],
  ["1799141543597416", "@09:32:23.597"],
  ["v-17", "v-17"],
])("writes the token %s as %s", (token, text) => {
  expect(formatToken(token)).toBe(text);
});
