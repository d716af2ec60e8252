// Decides whether a run follows its code at once, which saves its repetition. That changes its cost, and never its result: a rule gets
// the tasks only if it asks for them.
//
// A run follows at once if it gets a page, if it is expected to fail, or if a rule has lately asked in a run of the same files.
import type { RunExtension } from "../../lab/run/extension.ts";
import type { FinishedRun } from "../../lab/run/run-once.ts";
import { asInterrupted, canStartAgain, runReliably, type ReliableRunOptions } from "../../lab/run/run-reliably.ts";
import type { Catalog, LoadedScenario, Scenario } from "../../lab/scenario/model.ts";
import type { FollowingHooks, FollowOptions } from "../../service/tasks/origin-log.ts";

/**
 * Following adds a third to a run. Not following costs over two runs where a rule asks, since the long run is then repeated too. So it
 * pays if one run in so many asks.
 */
const RUNS_PER_REQUEST = 6;

/** What the earlier runs of one program file have shown. Trials of the shrinker have only some of a scenario's files. */
interface Demand {
  /** The number of next runs that follow their tasks. */
  runsLeft: number;
  isExposed: boolean;
}

const demands = new WeakMap<Catalog, Map<string, Demand>>();

function listDemands({ catalog, nodes, workload, finally: finals }: Scenario): Demand[] {
  const byFile = demands.get(catalog) ?? new Map<string, Demand>();
  demands.set(catalog, byFile);
  const files = new Set([...nodes, ...workload, ...finals].flatMap(({ run }) => run ?? []));
  return [...files].map((file) => byFile.getOrInsertComputed(file, () => ({ runsLeft: 0, isExposed: false })));
}

/** A rule has asked for the tasks of a run, so it is likely to do that in the next ones. */
export function expectMoreRequests(scenario: Scenario): void {
  for (const demand of listDemands(scenario)) demand.runsLeft = RUNS_PER_REQUEST;
}

/** A run without faults asks for its tasks to learn from them. That says nothing about the runs with faults that come next. */
export function forgetRequests(scenario: Scenario): void {
  for (const demand of listDemands(scenario)) demand.runsLeft = 0;
}

/** A program that reads our frames may get another digest, so following its next runs at once would only double them. */
export function noteExposure(scenario: Scenario, follower: Follower): void {
  for (const demand of listDemands(scenario)) demand.isExposed ||= follower.isExposed();
}

export interface Follower extends Pick<FollowingHooks, "readTasks" | "isExposed" | "findLines" | "listLeases"> {
  readonly extension: RunExtension;
}

/** The extension that follows the code of one run. It is loaded only for such a run. */
export function createFollower(options: FollowOptions): Follower {
  let hooks: FollowingHooks | undefined;
  return {
    extension: async (scenario) =>
      (hooks = await (await import("../../service/tasks/origin-log.ts")).noteOrigins(scenario, options)),
    readTasks: () => hooks?.readTasks(),
    findLines: (place, operation) => hooks?.findLines(place, operation) ?? [],
    listLeases: () => hooks?.listLeases(),
    isExposed: () => hooks?.isExposed() === true,
  };
}

/** What the caller knows about a run before it is made. */
interface Anticipation {
  readonly isForPage?: boolean;
  readonly expectsFailure?: boolean;
  readonly onExposed?: FollowOptions["onExposed"];
}

/** Makes a run that follows its lines if it will get a page, and its tasks if the rules are likely to ask for them. */
export async function runAnticipating(
  loaded: LoadedScenario,
  options: ReliableRunOptions,
  { isForPage = false, expectsFailure = false, onExposed }: Anticipation,
): Promise<FinishedRun> {
  const own = listDemands(loaded.scenario);
  const isWanted = isForPage || expectsFailure || own.every(({ runsLeft }) => runsLeft > 0);
  for (const demand of own) demand.runsLeft--;
  const canFollow = own.some(({ isExposed }) => !isExposed) && canStartAgain(options);
  if (!isWanted || !canFollow) return runReliably(loaded, options);

  const follower = createFollower({ hasLines: isForPage, mayGiveUp: true, onExposed });
  const extensions = [...(options.extensions ?? []), follower.extension];
  const followed = await runReliably(loaded, { ...options, extensions });
  noteExposure(loaded.scenario, follower);
  const mayDiffer = follower.isExposed() || followed.result.error?.code === "OUT_OF_MEMORY";
  if (!mayDiffer || options.signal?.aborted === true) return followed;
  const plain = await runReliably(loaded, options);
  if (plain.result.outcome === "interrupted" && options.signal !== undefined)
    return asInterrupted(followed, options.signal);
  return plain.result.digest === followed.result.digest ? followed : plain;
}
