import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { join } from "node:path";
import type { TestContext } from "vitest";
import { probeLiveSupport } from "../../../src/hosts/live/probe.ts";
import type { ScenarioInput } from "../../../src/lab/scenario/model.ts";
import { runScenario } from "../../../src/examine/examine.ts";
import type { TraceRecord } from "../../../src/trace/record.ts";
import type { RunResult } from "../../../src/results/result.ts";

export const ROOT = join(import.meta.dirname, "../../..");
export const STORE = join(ROOT, "test/packs/workloads/store");

/** Skips a test, with the reason, on a machine that cannot run it. */
export async function requireLiveSupport({ skip }: TestContext, { withPowerLoss = false } = {}): Promise<void> {
  const { obstacle, powerLossNeeds } = await probeLiveSupport();
  if (obstacle !== undefined) skip(obstacle);
  if (withPowerLoss && powerLossNeeds !== undefined) skip(`A power loss needs ${powerLossNeeds}.`);
}

/** Runs a scenario live. @returns also the lines that each node printed. */
export async function runLive(scenario: object): Promise<{ result: RunResult; printed: Record<string, string[]> }> {
  const printed: Record<string, string[]> = {};
  const on = (record: TraceRecord): void => {
    if (record.kind === "point") (printed[record.node] ??= []).push(String(record.fields["text"]));
  };
  const listeners = [{ triggers: ["point:stdout", "point:stderr"], on }];
  const { result } = await runScenario({ name: "live", ...scenario } as ScenarioInput, {
    seed: 1,
    live: true,
    listeners,
  });
  return { result, printed };
}

/** Processes come and go while /proc is read. */
function readOrEmpty(read: () => string): string {
  try {
    return read();
  } catch {
    return "";
  }
}

function listPids(): string[] {
  return readdirSync("/proc").filter((name) => /^\d+$/.test(name));
}

export function listDescendants(ancestor: number): number[] {
  const parents = listPids().map((pid) => {
    const status = readOrEmpty(() => readFileSync(`/proc/${pid}/status`, "utf8"));
    return { pid: Number(pid), parent: Number(/^PPid:\s*(\d+)/m.exec(status)?.[1]) };
  });
  const found = [ancestor];
  for (const pid of found) found.push(...parents.flatMap((process) => (process.parent === pid ? process.pid : [])));
  return found.slice(1);
}

/** A zombie has no namespaces, and holds nothing. */
export function isAlive(pid: number): boolean {
  return readOrEmpty(() => readlinkSync(`/proc/${pid}/ns/mnt`)) !== "";
}

/** The loop devices whose image is the disk of a node with this name. */
export function listLoopDevices(node: string): string[] {
  return readdirSync("/sys/block").filter((device) =>
    readOrEmpty(() => readFileSync(`/sys/block/${device}/loop/backing_file`, "utf8")).includes(`disk-${node}`),
  );
}
