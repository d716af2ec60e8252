import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect } from "vitest";
import { parse } from "yaml";
import { loadFile } from "../../../src/cli/scenario-files.ts";
import { runScenario } from "../../../src/examine/examine.ts";
import { faultlineInProcess } from "../../e2e/in-process.ts";
import { testFolder } from "../../e2e/run-cli.ts";

export type Files = Readonly<Record<string, string | Buffer>>;

export function writeFiles(folder: string, files: Files): string {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return folder;
}

/** Returns a function that runs `init` in a new project named shop. */
export function createInit() {
  const root = testFolder().path;
  let count = 0;
  return async (files: Files, args = ["--from", "compose.yaml", "--no-boot"]) => {
    const folder = writeFiles(join(root, `${count++}`, "shop"), files);
    const { code, stdout, stderr } = await faultlineInProcess(folder, ["init", ...args]);
    const names = code === 0 ? readdirSync(join(folder, "scenarios")).sort((a, b) => a.length - b.length) : [];
    const paths = names.filter((name) => name.endsWith(".yaml")).map((name) => join(folder, "scenarios", name));
    const text = paths.length === 0 ? "" : readFileSync(paths[0]!, "utf8");
    const { nodes = [], workload } = (parse(text) ?? {}) as { nodes?: { name: string }[]; workload?: object[] };
    const gaps = stdout.split("\n").flatMap((line) => /^! (.*)/.exec(line)?.[1] ?? []);
    const byName = Object.fromEntries(nodes.map((node) => [node.name, node]));
    return { code, stdout, stderr, folder, paths, text, gaps, workload, nodes: byName };
  };
}

export async function outcomeOf(path: string): Promise<string> {
  const [loaded] = await loadFile(path);
  const { result } = await runScenario(loaded!, { seed: "1" });
  expect(result.counts.ok).toBeGreaterThan(0);
  return result.outcome;
}
