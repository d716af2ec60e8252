import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { resolveProxyConfig } from "../../src/components/proxy/proxy-config.ts";
import { resolveHaNodeConfig } from "../../src/programs/ha-node/config.ts";
import { parseDuration } from "../../src/text/units.ts";
import { MAX_OFFSET_MS_DEFAULT, resolvePosAdapterConfig } from "../../src/programs/pos-adapter/config.ts";
import { CAPACITY_DEFAULT } from "../../src/components/receipts/receipt-command.ts";
import { raftConfig } from "../../src/components/raft/raft-config.ts";
import { toLoadedScenario } from "../../src/examine/run-spec.ts";
import { PACKAGED_PAGES } from "./packaged-pages.ts";

/** Defaults that dist/reference/programs.md states for a program, by setting, as the program gets them. */
function statedDefaults(program: string): Map<string, unknown> {
  const page = PACKAGED_PAGES["dist/reference/programs.md"]!;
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
  {
    program: "pos-adapter",
    prefix: "",
    // The lease is stated as a share of the election timeout.
    resolved: {
      ...resolvePosAdapterConfig({}),
      leaseMs: "",
      capacity: CAPACITY_DEFAULT,
      maxOffsetMs: MAX_OFFSET_MS_DEFAULT,
    },
    compared: 17,
  },
  { program: "ha-node", prefix: "", resolved: { windowMax: raftConfig().windowMax }, compared: 1 },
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

it("the JSON Schema has the number of keys that each workload gets", () => {
  const [description = ""] =
    /Number of keys that the clients share.*/.exec(readFileSync("schema/scenario.json", "utf8")) ?? [];
  for (const kind of ["register", "bank", "set", "log", "list-append"]) {
    const workload = [{ kind, client: "examples/workloads/postgres.js" }];
    const { scenario } = toLoadedScenario({ name: kind, nodes: [{ program: "redis" }], workload });
    expect(description).toMatch(new RegExp(`\\b${scenario.workload[0]?.keys} for [^;]*\`${kind}\``));
  }
});
