import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { resolveProxyConfig } from "../../src/system/components/proxy/proxy-config.ts";
import { resolveHaNodeConfig } from "../../src/system/programs/ha-node/config.ts";
import { parseDuration } from "../../src/trace/units.ts";

/** Defaults that docs/reference/programs.md states for a program, by setting, as the program gets them. */
function statedDefaults(program: string): Map<string, unknown> {
  const page = readFileSync("docs/reference/programs.md", "utf8");
  const section = page.split("\n## ").find((one) => one.startsWith(`Program \`${program}\``)) ?? "";
  const rows = section.matchAll(/^\| `([\w.]+)` \| (.+?) \| (.+?) \| /gm);
  return new Map(
    [...rows].map(([, setting = "", takes = "", text = ""]) => {
      const microseconds = takes === "duration" ? parseDuration(text) : undefined;
      return microseconds === undefined ? [setting, valueOf(text)] : [`${setting}Ms`, microseconds / 1_000];
    }),
  );
}

function valueOf(text: string): unknown {
  const number = Number(text.replaceAll(",", ""));
  if (!Number.isNaN(number)) return number;
  return text === "true" || text === "false" ? text === "true" : text;
}

it.each([
  { program: "ha-node", prefix: "", resolved: resolveHaNodeConfig({}), compared: 16 },
  { program: "ha-node", prefix: "halt.", resolved: resolveHaNodeConfig({ halt: {} }).halt, compared: 4 },
  { program: "ryw-proxy", prefix: "proxy.", resolved: resolveProxyConfig({}), compared: 7 },
])("the defaults of $program $prefix are those of the code", ({ program, prefix, resolved, compared }) => {
  const stated = statedDefaults(program);
  const defaults = Object.entries(resolved ?? {}).filter(
    ([key, value]) => stated.has(prefix + key) && value !== "" && value !== 0 && typeof value !== "object",
  );
  expect(defaults.length).toBeGreaterThanOrEqual(compared);
  expect(Object.fromEntries(defaults.map(([key]) => [key, stated.get(prefix + key)]))).toEqual(
    Object.fromEntries(defaults),
  );
});
