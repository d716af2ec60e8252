// Reduces the damage of power losses to the changes that matter, with the key `loses` of a crash.
import type { ScenarioInput } from "../../lab/scenario/model.ts";
import type { TraceRecord } from "../../trace/record.ts";
import { ddmin } from "../../data/ddmin.ts";

/** More changes of one path than a run leaves unsynced. */
const ALL_CHANGES = 1_000_000;
const COUNTS_TRIED = [1, 2, 4, 16, 256];

/** The paths that lost something at a simulated power loss, in the order of their first loss. */
export function listLostPaths(records: Iterable<TraceRecord>): string[] {
  const paths = new Set<string>();
  for (const record of records)
    if (record.kind === "point" && record.name === "disk.lost" && "missing" in record.fields)
      paths.add(String(record.fields["path"]));
  return [...paths];
}

/** @param attempt  Runs a candidate, and returns true if it fails in the same way. */
export async function shrinkLosses(
  input: ScenarioInput,
  paths: readonly string[],
  attempt: (candidate: ScenarioInput) => Promise<boolean>,
): Promise<void> {
  let faults = input.faults ?? [];
  for (const [index, fault] of paths.length === 0 ? [] : faults.entries()) {
    if (fault.kind !== "crash" || "loses" in fault) continue;
    let loses = new Map(paths.map((path) => [path, ALL_CHANGES]));
    const tryLosing = async (fewer: Map<string, number>): Promise<boolean> => {
      const changed = faults.with(index, { ...fault, loses: Object.fromEntries(fewer) });
      if (!(await attempt({ ...input, faults: changed }))) return false;
      faults = changed;
      loses = fewer;
      return true;
    };
    if (await tryLosing(new Map())) continue;
    await ddmin(paths, async (kept) => kept.length > 0 && tryLosing(new Map(kept.map((path) => [path, ALL_CHANGES]))));
    for (const path of [...loses.keys()])
      for (const count of COUNTS_TRIED) if (await tryLosing(new Map(loses).set(path, count))) break;
  }
}
