// Every key that the manual lists for a `define…` function goes through the package's entry point, and then through a command.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, it } from "vitest";
import { readApi } from "../../scripts/reference/api.mjs";
import { faultline } from "../e2e/run-cli.ts";

const FOLDER = join(import.meta.dirname, "documented-keys");
const API = readApi(process.cwd()).find(({ name }) => name === "faultline")!.exports;
const SAMPLES = (await import(pathToFileURL(join(FOLDER, "definitions.mjs")).href)) as Record<string, object>;

/** The names in the first column of the first table with this header. */
function listTableKeys(page: string, header: string): string[] {
  const text = readFileSync(join("docs", page), "utf8");
  const [table = ""] = text.slice(text.indexOf(`| ${header} |`)).split("\n\n");
  const cells = table.split("\n").map((row) => row.split(" | ")[0] ?? "");
  return cells.slice(2).flatMap((cell) => Array.from(cell.matchAll(/`(\w+)/g), ([, key = ""]) => key));
}

/** The members of an exported type. */
function listMembers(type: string, { except = [] }: { except?: readonly string[] } = {}): string[] {
  const members = API.find(({ name }) => name === type)!.listMembers();
  return members.map(({ name }) => name).filter((key) => !except.includes(key));
}

const DOCUMENTED = {
  PACK: [...listTableKeys("extend/packs.md", "key of `definePack`"), ...listMembers("Pack", { except: ["leases"] })],
  DECODER: listTableKeys("extend/packs.md", "key"),
  FAULT: listMembers("FaultDefinition"),
  CHECKER: listMembers("Checker", { except: ["name", "invariant"] }),
  PROGRAM: listMembers("Program", { except: ["resolve", "realTls"] }),
  CONFIG: listTableKeys("reference/cli.md", "key | variable"),
  // In code, a scenario builds on another by a spread.
  SCENARIO: listTableKeys("reference/scenario.md", "field | takes").filter((key) => key !== "extends"),
};

function expectSuccess(...args: string[]): string {
  const { code, stdout, stderr } = faultline(FOLDER, args);
  expect(code, stdout + stderr).toBe(0);
  return stdout;
}

it.each(Object.entries(DOCUMENTED))("the sample %s has every documented key", (name, keys) => {
  expect(keys.length).toBeGreaterThan(3);
  expect(keys.filter((key) => !(key in SAMPLES[name]!))).toEqual([]);
});

it("has a sample for every define function", () => {
  const files = ["definitions.mjs", "scenarios.mjs", "keys.config.mjs"];
  const code = files.map((file) => readFileSync(join(FOLDER, file), "utf8")).join("\n");
  const functions = API.map(({ name }) => name).filter((name) => name.startsWith("define"));
  expect(functions).toContain("definePack");
  expect(functions.filter((name) => !code.includes(`${name}(`))).toEqual([]);
});

it("accepts the keys of the config and of a scenario", () => {
  expect(expectSuccess("validate", "--config", "keys.config.mjs")).toContain("with-drawn");
});

it("runs the program, the fault, the rules and the meter of the pack", () => {
  const result = JSON.parse(expectSuccess("run", "beacons.yaml", "--config", "keys.config.mjs", "--json")) as object;
  expect(result).toMatchObject({ seed: "7", metrics: { "role-changes": { value: 1 }, "roles-seen": { value: 1 } } });
});

it("runs the incident of the pack", () => {
  expect(expectSuccess("run", "service.yaml", "--no-report", "--workers", "1")).toContain("api blinks");
});
