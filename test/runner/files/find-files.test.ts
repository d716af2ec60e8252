import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { afterAll, afterEach, describe, expect, it, vi } from "vitest";
import { findFiles } from "../../../src/runner/files/find-files.ts";
import { loadScenarios } from "../../../src/cli/scenario-files.ts";
import { withSlashes } from "../../../src/text/paths.ts";

const root = mkdtempSync(join(tmpdir(), "faultline-find-"));
afterAll(() => {
  rmSync(root, { recursive: true });
});
afterEach(() => {
  vi.restoreAllMocks();
});

let folders = 0;

/** A folder with these files. */
function folderOf(files: Readonly<Record<string, string>>): string {
  const folder = join(root, String(folders++));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

const GOOD = "name: good\nnodes: [{ program: ha-node, count: 3 }]\nduration: 1s\n";
const COMPOSE = "name: shop\nservices: { redis: { image: redis } }\nnetworks: { back: {} }\n";

describe("files of a folder", () => {
  it("are taken whatever the case of their ending", () => {
    const folder = folderOf({ "a.YAML": GOOD, "b.Json": '{ "nodes": [] }', "C.TS": "export default {};" });
    const names = findFiles([folder]).scenarios.map((file) => relative(folder, file));
    expect(names).toEqual(["C.TS", "a.YAML", "b.Json"]);
  });

  it("are read in the encoding that they have; one that cannot be read is left to whoever says why", () => {
    const folder = folderOf({ "wide.yaml": GOOD, "old.yaml": GOOD });
    writeFileSync(join(folder, "wide.yaml"), `\uFEFF${GOOD}`, "utf16le");
    writeFileSync(join(folder, "old.yaml"), `# Z\u00FCrich\n${GOOD}`, "latin1");
    expect(findFiles([folder]).scenarios.map((file) => relative(folder, file))).toEqual(["old.yaml", "wide.yaml"]);
  });

  it("that are about something else stop nobody, and are named in one line", async () => {
    const folder = folderOf({
      "good.yaml": GOOD,
      "docker-compose.yml": COMPOSE,
      "chart.yaml": "{{- if .Values.on }}\nkind: Pod\n{{- end }}\n",
      "helper.ts": 'throw new Error("Nobody may run this.");',
      "good.test.ts": 'throw new Error("Nor this.");\nexport default 1;',
      "make.ts": "export default function make(): number {\n  return 1;\n}",
      "faultline.config.yaml": "seeds: 1..5\n",
    });
    const written = vi.spyOn(process.stderr, "write").mockReturnValue(true);
    const loaded = await loadScenarios([folder]);
    expect(loaded.map(({ scenario }) => scenario.name)).toEqual(["good"]);
    const others = ["chart.yaml", "docker-compose.yml", "good.test.ts", "helper.ts", "make.ts"];
    const names = others.map((name) => withSlashes(relative(".", join(folder, name)))).join(", ");
    expect(written.mock.calls).toEqual([[`Skipped files without scenarios: ${names}\n`]]);
  });

  it.each([
    ["timeline.html", "result.json"],
    ["index.html", "suite.json"],
  ])("beside the %s of a report are refused with one error", async (page, result) => {
    const folder = folderOf({ [result]: '{ "nodes": [{}] }', [page]: "" });
    await expect(loadScenarios([folder])).rejects.toThrow(/^[^\n]*The folder is a report\.[^\n]*\n[^\n]*$/);
  });

  it("that export their scenario by a name are not skipped", async () => {
    const named = `import { defineScenario } from "faultline";
      export const scenario = defineScenario({ name: "named", nodes: [{ program: "ha-node" }], duration: "1s" });`;
    const loaded = await loadScenarios([folderOf({ "good.yaml": GOOD, "named.ts": named })]);
    expect(loaded.map(({ scenario }) => scenario.name)).toEqual(["good", "named"]);
  });

  it.each([
    [`nodes: ${"[".repeat(20_000)}${"]".repeat(20_000)}`, "nested too deeply"],
    [`${GOOD}workload: [{ kind: kv, rate: 100000000/s }]`, "a rate of at most 1000000"],
  ])("that exceed a limit name it: %#", async (text, expected) => {
    await expect(loadScenarios([folderOf({ "big.yaml": text })])).rejects.toThrow(expected);
  });

  it("that are scenarios, and wrong, are still told", async () => {
    const bad = { "good.yaml": GOOD, "bad.yaml": "nodes: [\n", "list.ts": "export default [];" };
    const error: unknown = await loadScenarios([folderOf(bad)]).catch((thrown: unknown) => thrown);
    expect(String(error)).toMatch(/bad\.yaml.*SCENARIO_SYNTAX[^]*list\.ts SCENARIO_CODE: .* an empty list/);
  });

  it("are told where somebody names them, or where there is nothing else", async () => {
    const folder = folderOf({ "docker-compose.yml": COMPOSE, "more/make.ts": "export default () => 1;" });
    await expect(loadScenarios([join(folder, "docker-compose.yml")])).rejects.toThrow("SCENARIO_UNKNOWN_KEY");
    await expect(loadScenarios([folder])).rejects.toThrow("make.ts SCENARIO_CODE");
    rmSync(join(folder, "more"), { recursive: true });
    await expect(loadScenarios([folder])).rejects.toThrow("SCENARIO_NOT_FOUND: The folder contains no scenario.");
  });

  it("find this package and its other doors wherever they lie", async () => {
    const text = `import { defineScenario } from "faultline";
import { receiptId } from "faultline/components/receipts";
import * as programs from "faultline/programs";
const about = [typeof receiptId, Object.keys(programs).length > 0].join();
export default defineScenario({ name: "far", about, nodes: [{ program: "ha-node" }], duration: "1s" });`;
    // The test runner makes its first copy of them for each process, which may take long.
    await Promise.all([import("../../../src/components/receipts/index.ts"), import("../../../src/programs/index.ts")]);
    const [loaded] = await loadScenarios([join(folderOf({ "far.ts": text }), "far.ts")]);
    expect(loaded?.scenario.about).toMatch(/^\w+,true$/);
  });
});

it("suggests the scenario beside a misspelt one, and names no line of the missing file", () => {
  const folder = folderOf({ "five-components.yaml": GOOD, "five-componentz.yaml": COMPOSE });
  expect(() => findFiles([join(folder, "five-componentz.yml")])).toThrow(
    /five-componentz\.yml SCENARIO_NOT_FOUND.*\n.*Did you mean ".*five-components\.yaml"\?/,
  );
});
