import { expect, it } from "vitest";
import { isComponentLine } from "../../src/trace/component-lines.ts";

it.each([
  ["our component", "src/components/lock/lock-client.ts", true],
  ["our default port", "src/ports/defaults/ports.ts", true],
  ["our component in a run of 0.7.0", ["../faultline/src/system", "components/lock/lock-client.ts"].join("/"), true],
  ["a project's own folder of that name", "../shop/src/components/lock/lock-client.ts", false],
])("isComponentLine judges %s", (_what, file, isOurs) => {
  expect(isComponentLine({ file, line: 1 })).toBe(isOurs);
});
