import { mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll } from "vitest";
import { loadFile } from "../../../src/cli/scenario-files.ts";
import { runScenario } from "../../../src/examine/examine.ts";
import type { LoadedScenario } from "../../../src/lab/scenario/model.ts";
import type { RunResult } from "../../../src/results/result.ts";

export interface Ran {
  readonly result: RunResult;
  /** `node: text` for each printed line. */
  readonly lines: string[];
  /** Times of each node's starts, ms. */
  readonly starts: Record<string, number[]>;
  readonly story: string[];
  /** Messages of violations, reasons of undecided rules, and what the run left unproven. */
  readonly findings: string;
}

/** A user's folder with these files, and functions that load or run a scenario in it, given without its name. */
export function project(files: Readonly<Record<string, string | Uint8Array>>) {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "faultline-stack-")));
  afterAll(() => rmSync(folder, { recursive: true }));
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);

  async function load(yaml: string): Promise<LoadedScenario> {
    const path = join(folder, "case.yaml");
    const indent = /^\n( *)/.exec(yaml)?.[1] ?? "";
    writeFileSync(path, `name: case\n${yaml.replaceAll(`\n${indent}`, "\n").trim()}\n`);
    return (await loadFile(path))[0] as LoadedScenario;
  }

  async function run(yaml: string, seed = "1"): Promise<Ran> {
    const lines: string[] = [];
    const starts: Ran["starts"] = {};
    const { result } = await runScenario(await load(yaml), {
      seed,
      listeners: [
        {
          triggers: ["point:stdout", "state:process"],
          on(record) {
            if (record.kind === "point") lines.push(`${record.node}: ${String(record.fields["text"])}`);
            if (record.kind === "state" && record.value === "up")
              (starts[record.node] ??= []).push(record.time / 1_000);
          },
        },
      ],
    });
    const ofRules = result.verdicts.flatMap(({ verdict, reason = "", violation }) =>
      verdict === "inconclusive" ? reason : (violation?.message ?? []),
    );
    const findings = [...ofRules, ...(result.unproven ?? [])].join("\n");
    return { result, lines, starts, story: result.story.map(({ text }) => text), findings };
  }

  return { load, run };
}

/** Listens on port 80 after `DELAY` ms, and answers with its name. */
export const SERVER = `
  import { createServer } from "node:http";
  import { hostname } from "node:os";
  await new Promise((resolve) => setTimeout(resolve, Number(process.env.DELAY ?? 0)));
  createServer((_, response) => response.setHeader("connection", "close").end(hostname())).listen(80);`;
