// A set-up node may leave its work in the memory of a server, which no snapshot keeps. Every run then fails, and no program has a bug.
import type { RunResult } from "../../../results/result.ts";
import type { LoadedScenario } from "../../scenario/model.ts";
import { ScenarioError } from "../../scenario/problems.ts";
import type { Snapshot } from "./snapshot.ts";

/** A race that needs no fault fails on one side and passes on the other with all of these in under 0.4 % of scenarios. */
const SEEDS = ["check-1", "check-2", "check-3", "check-4"];

/** Names of the scenarios whose failures a snapshot has not caused. */
const cleared = new WeakMap<Snapshot, Set<string>>();

export interface SnapshotRun {
  readonly loaded: LoadedScenario;
  readonly snapshot: Snapshot;
  readonly result: RunResult;
}

/**
 * Makes sure that the snapshot is not the reason why a run failed. That takes one more run in most cases, once in a process.
 *
 * @param rerun  Runs the scenario, from this snapshot or from none.
 * @throws {ScenarioError} if runs without faults always fail from the snapshot, and never without it.
 */
export async function checkSnapshot(
  { loaded, snapshot, result }: SnapshotRun,
  rerun: (loaded: LoadedScenario, seed: string, snapshot?: Snapshot) => Promise<RunResult>,
): Promise<void> {
  const { scenario, source } = loaded;
  const names = cleared.get(snapshot) ?? new Set();
  cleared.set(snapshot, names);
  if (names.has(scenario.name) || (result.exitCode !== 0 && !hasFailed(result))) return;
  const expect = scenario.faults.length === 0 ? scenario.expect : [];
  const quiet = { ...loaded, scenario: { ...scenario, faults: [], expect } };
  const isOnlyFailureAt = async (seed: string): Promise<boolean> =>
    hasFailed(await rerun(quiet, seed, snapshot)) && (await rerun(quiet, seed)).exitCode === 0;
  let isCause = hasFailed(result);
  for (const seed of SEEDS) isCause &&= await isOnlyFailureAt(seed);
  if (!isCause) return void names.add(scenario.name);
  const skipped = snapshot.setUpIds.length === 0 ? "the first start" : snapshot.setUpIds.join(" and ");
  throw new ScenarioError({
    code: "SCENARIO_SNAPSHOT",
    path: ["snapshot"],
    message:
      `Without any fault, ${scenario.name} fails from its snapshot and passes without it. ` +
      `Either ${skipped} left something in the memory of a server, or a server cannot start a second time.`,
    expected: "a set-up whose work is in PostgreSQL, in Redis or in files; otherwise remove snapshot",
    ...(source && { file: source.path }),
  });
}

/** False for a run that passed, and for one that a limit or a signal ended. */
function hasFailed({ exitCode, error }: RunResult): boolean {
  return error === undefined && (exitCode === 1 || exitCode === 3);
}
