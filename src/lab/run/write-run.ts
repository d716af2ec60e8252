import { mkdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { encodeTrace } from "../../trace/codec.ts";
import type { RunResult } from "../../trace/result.ts";
import type { Trace } from "../../trace/trace.ts";
import { writeWhole } from "../report/write-whole.ts";

export interface WrittenRun {
  readonly directory: string;
  /** The timeline; absent for a run without records. */
  readonly html?: string;
}

/**
 * Where {@link writeRun} writes a run.
 *
 * @param name  In place of the scenario's, which another may have too.
 */
export function placeOfRun(
  reports: string,
  { scenarioName, seed }: Pick<RunResult, "scenarioName" | "seed">,
  hasTrace: boolean,
  name = scenarioName,
): WrittenRun {
  const directory = join(reports, `${name}-${seed}`);
  return hasTrace ? { directory, html: join(directory, "timeline.html") } : { directory };
}

/** Writes result, records and timeline of a run to `<reports>/<scenario>-<seed>/`; each file appears whole or not at all. */
export async function writeRun(
  reports: string,
  result: RunResult,
  trace: Trace | undefined,
  { name, isBare = false }: { readonly name?: string | undefined; readonly isBare?: boolean } = {},
): Promise<WrittenRun> {
  const { directory } = placeOfRun(reports, result, trace !== undefined, name);
  await mkdir(directory, { recursive: true });
  await writeWhole(join(directory, "result.json"), `${JSON.stringify(result, undefined, 2)}\n`);
  if (trace === undefined) return { directory };
  await writeWhole(join(directory, "trace.bin"), encodeTrace(trace));
  const origins = join(directory, "origins.json");
  await (trace.origins === undefined
    ? rm(origins, { force: true })
    : writeWhole(origins, JSON.stringify(trace.origins)));
  const { writeReport } = await import("../report/write-report.ts");
  const { html } = await writeReport(directory, result, trace, { isBare });
  return { directory, html };
}
