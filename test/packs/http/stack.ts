import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { loadFile } from "../../../src/cli/scenario-files.ts";
import { runScenario } from "../../../src/examine/examine.ts";
import type { RunResult } from "../../../src/results/result.ts";
import type { Trace } from "../../../src/trace/trace.ts";

export interface Ran {
  readonly result: RunResult;
  readonly trace: Trace;
  readonly outcome: RunResult["outcome"];
  /** Lines that programs printed. */
  readonly lines: readonly string[];
  /** Outcome and value of each completed operation. */
  readonly operations: readonly Readonly<Record<string, unknown>>[];
  /** Messages of violations, and reasons why the run is not decided. */
  readonly findings: string;
}

/** A server of Node's own `http` on port 3000. The code sees `q`, `s`, `body`, the request's number `n`, and `state`. */
export function server(handler: string, more = ""): string {
  return `const state = {}; let count = 0;
const server = require("node:http").createServer((q, s) => {
  const n = ++count;
  let body = "";
  q.setEncoding("utf8").on("data", (data) => (body += data)).on("end", () => { ${handler} });
}).listen(3000);
${more}`;
}

/** Runs a scenario, given as YAML without its name, beside these files. */
export async function runStack(yaml: string, files: Readonly<Record<string, string>> = {}, seed = "1"): Promise<Ran> {
  const folder = mkdtempSync(join(tmpdir(), "faultline-http-"));
  try {
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
    writeFileSync(join(folder, "case.yaml"), `name: case\n${yaml.trim()}\n`);
    return await runFile(join(folder, "case.yaml"), seed);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

export async function runFile(path: string, seed = "1"): Promise<Ran> {
  const [loaded] = await loadFile(path);
  const { result, trace } = await runScenario(loaded!, { seed, keepTrace: true });
  if (result.error !== undefined) throw new Error(JSON.stringify(result.error));
  const records = [...trace!];
  const verdicts = result.verdicts.filter(({ verdict }) => verdict === "violated" || verdict === "inconclusive");
  return {
    result,
    trace: trace!,
    outcome: result.outcome,
    lines: records.flatMap((one) => (one.kind === "point" && one.name === "stdout" ? String(one.fields["text"]) : [])),
    operations: records.flatMap((one) =>
      one.kind === "complete" ? { outcome: one.outcome, ...(one.value as object) } : [],
    ),
    findings: [
      ...verdicts.map(({ checker, violation, reason }) => `${checker}: ${violation?.message ?? reason}`),
      ...(result.unproven ?? []),
    ].join("\n"),
  };
}

/** One `api` with this handler, and a workload with these steps and further keys. */
export function runSteps(
  handler: string,
  steps: string,
  { keys = "until: 1s", rest = "", more = "" } = {},
): Promise<Ran> {
  const yaml = `nodes: [{ name: api, run: ./api.cjs }]
workload: [{ kind: http, target: "http://api:3000", ${keys}, steps: [${steps}] }]
${rest}`;
  return runStack(yaml, { "api.cjs": server(handler, more) });
}
