import { mkdir, rm } from "node:fs/promises";
import { includeAccount } from "../results/account.ts";
import { encodeTrace } from "../trace/codec.ts";
import type { RunResult } from "../results/result.ts";
import type { Trace } from "../trace/trace.ts";
import { writeWhole } from "./write-whole.ts";
import { findSecrets, listSourceKeys } from "../catalog/find-secrets.ts";
import { maskOrigins } from "../lab/secrets/mask-records.ts";
import { maskResult } from "../lab/secrets/mask-result.ts";
import { join } from "../text/paths.ts";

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
  { scenarioName, seed, live }: Pick<RunResult, "scenarioName" | "seed" | "live">,
  hasTrace: boolean,
  name = scenarioName,
): WrittenRun {
  const directory = join(reports, `${name}-${seed}${live === undefined ? "" : "-live"}`);
  return hasTrace ? { directory, html: join(directory, "timeline.html") } : { directory };
}

interface WriteOptions {
  readonly name?: string | undefined;
  readonly isBare?: boolean;
  /** The file that the scenario was shrunk from. */
  readonly shrunkFrom?: string | undefined;
}

/**
 * Writes result, records and timeline of a run to `<reports>/<scenario>-<seed>/`; each file appears whole or not at all. Only
 * `trace.bin` has the run's secrets, so only its owner may read it.
 */
export async function writeRun(
  reports: string,
  whole: RunResult,
  trace: Trace | undefined,
  { name, isBare = false, shrunkFrom }: WriteOptions = {},
): Promise<WrittenRun> {
  const secrets = findSecrets({ result: whole, trace });
  const result = maskResult(
    { ...(await explainStored(whole, trace)), ...(shrunkFrom !== undefined && { shrunkFrom }) },
    secrets,
  );
  const { directory } = placeOfRun(reports, result, trace !== undefined, name);
  await mkdir(directory, { recursive: true });
  await writeWhole(join(directory, "result.json"), `${JSON.stringify(result, undefined, 2)}\n`);
  if (trace === undefined) return { directory };
  const scenario = result.masked && whole.scenario;
  const keys = listSourceKeys(trace);
  const withheld = scenario === undefined && keys.length === 0 ? undefined : { scenario, keys };
  await writeWhole(join(directory, "trace.bin"), encodeTrace(trace, withheld), 0o600);
  const origins = join(directory, "origins.json");
  await (trace.origins === undefined
    ? rm(origins, { force: true })
    : writeWhole(origins, JSON.stringify(maskOrigins(trace.origins, secrets))));
  const { writeReport } = await import("./write-report.ts");
  const { html } = await writeReport(directory, result, trace, { isBare });
  return { directory, html };
}

async function explainStored(result: RunResult, trace: Trace | undefined): Promise<RunResult> {
  if (trace === undefined) return includeAccount(result);
  return (await import("../explain/complete-result.ts")).completeResult(result, trace);
}
