// The defaults that we have copied, against those of the running Node.js.
import { globalAgent } from "node:http";
import { expect, it } from "vitest";
import { UNDICI_DEFAULTS } from "../../../../../src/sim/node/api/fetch/undici-defaults.ts";
import { GLOBAL_AGENT } from "../../../../../src/sim/node/api/http/global-agents.ts";

const { binding } = process as unknown as { binding: (name: string) => Readonly<Record<string, string>> };
const undici = binding("natives")["internal/deps/undici/undici"] ?? "";

/** undici exports none of them, and waiting for each would take minutes. So they are read where it applies them. */
function readDefault(option: string): number {
  const name = option === "connectTimeout" ? "timeout" : option;
  const ifAbsent = new RegExp(
    `\\b${name} (?:== null|=== void 0) \\? (\\d\\w*) :|\\b${name} != null \\? ${name} : (\\d\\w*)`,
  );
  const [, first, second] = ifAbsent.exec(undici) ?? [];
  return Number(first ?? second);
}

it("has the defaults of Node's undici", () => {
  const real = Object.keys(UNDICI_DEFAULTS).map((option) => [option, readDefault(option)]);
  expect(UNDICI_DEFAULTS).toEqual(Object.fromEntries(real));
});

it("has the options of Node's global agent", () => {
  expect(Reflect.get(globalAgent, "options")).toMatchObject(GLOBAL_AGENT);
});
