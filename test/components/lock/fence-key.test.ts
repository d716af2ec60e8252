import { expect, it } from "vitest";
import { fenceKey, slotOf } from "../../../src/components/lock/lock-keys.ts";

const KEYS = ["job", "a{b}c", "{", "x}y", "}{", "{}job"];

it.each(["", "app:", "{app}:", "app{", "{}", "a}b{"])(
  "a fence has the slot of its lock behind the prefix %j",
  (prefix) => {
    for (const key of KEYS) expect([key, slotOf(prefix + fenceKey(key, prefix))]).toEqual([key, slotOf(prefix + key)]);
  },
);

it("a fence keeps its name where there are no slots, and where the usual one fits", () => {
  expect([fenceKey("job"), fenceKey("a{b}c"), fenceKey("job", "")]).toEqual([
    "fence:{job}",
    "fence:a{b}c",
    "fence:{job}",
  ]);
});
