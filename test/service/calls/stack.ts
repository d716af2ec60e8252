import { join } from "node:path";
import { parse } from "yaml";
import { runScenario } from "../../../src/examine/examine.ts";
import type { ScenarioInput } from "../../../src/lab/scenario/model.ts";
import { ScenarioError } from "../../../src/lab/scenario/problems.ts";
import type { RunResult } from "../../../src/results/result.ts";
import type { Trace } from "../../../src/trace/trace.ts";

export interface StackRun {
  readonly result: RunResult;
  readonly trace: Trace;
  /** Printed lines, as `node: text`. */
  readonly lines: string[];
  /** `VERDICT: message or reason` of the rule whose name begins so. */
  verdict(name: string): string;
}

/** Runs a scenario whose `run` files are in `fixtures`. */
export async function runStack(yaml: string, seed = "1"): Promise<StackRun> {
  const written = parse(yaml) as ScenarioInput;
  const nodes = written.nodes.map((group) =>
    group.run === undefined ? group : { ...group, run: join(import.meta.dirname, "fixtures", group.run) },
  );
  const { result, trace } = await runScenario({ ...written, name: "calls", nodes }, { seed, keepTrace: true });
  if (result.error !== undefined) throw new Error(JSON.stringify(result.error));
  if (result.errors !== undefined) throw new Error(JSON.stringify(result.errors));
  const lines = [...trace!].flatMap((record) =>
    record.kind === "point" && record.name === "stdout" ? `${record.node}: ${String(record.fields["text"])}` : [],
  );
  const verdict = (name: string): string => {
    const found = result.verdicts.find(({ checker }) => checker.startsWith(name));
    return `${found?.verdict ?? "absent"}: ${found?.violation?.message ?? found?.reason ?? ""}`;
  };
  return { result, trace: trace!, lines, verdict };
}

/** The problems of an invalid scenario, in one text. */
export async function listProblems(yaml: string): Promise<string> {
  const error: unknown = await runStack(yaml).catch((thrown: unknown) => thrown);
  if (!(error instanceof ScenarioError)) return "";
  return error.problems.map(({ path, message, expected }) => `${path.join(".")}: ${message} ${expected}`).join("\n");
}
