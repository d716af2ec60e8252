// Small C programs and shell lines as guests.
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { runScenario } from "../../../src/examine/examine.ts";
import type { RunResult } from "../../../src/results/result.ts";

/** Compiles a program of `programs` into a folder. */
export function buildGuest(name: string, folder: string, flags: readonly string[] = []): string {
  const source = join(import.meta.dirname, "programs", `${name}.c`);
  execFileSync("cc", ["-Wall", "-Werror", "-pthread", "-o", join(folder, name), source, ...flags]);
  return join(folder, name);
}

export interface GuestRun {
  readonly result: RunResult;
  /** The lines of both streams. */
  readonly lines: string[];
  /** The lines of further processes. */
  readonly execLines: string[];
  /** The files that lost bytes at a power loss, each with their number. */
  readonly losses: string[];
}

/** Runs nodes whose /app is a folder, with every call in the digest. */
export async function runGuests(folder: string, nodes: readonly object[], more: object = {}): Promise<GuestRun> {
  const { seed = "1", ...keys } = more as { seed?: string };
  const config = { folder, hashCalls: true };
  const input = { name: "guests", duration: "10s", nodes: nodes.map((node) => ({ config, ...node })), ...keys };
  const { result, trace } = await runScenario(input, { seed, keepTrace: true });
  const lines = [...trace!].flatMap((record) =>
    record.kind === "point" && /^std(out|err)$/.test(record.name) ? String(record.fields["text"]) : [],
  );
  const losses = [...trace!].flatMap((record) =>
    record.kind === "point" && record.name === "disk.lost"
      ? `${record.fields["path"] as string} ${record.fields["bytes"] as number}`
      : [],
  );
  const execLines = [...trace!].flatMap((record) =>
    record.kind === "point" && record.name === "exec.output" ? String(record.fields["text"]) : [],
  );
  return { result, execLines, lines, losses };
}
