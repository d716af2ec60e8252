// Decides whether a run follows its code at once, which saves its repetition. That changes its cost, and never its result: a rule gets
// the tasks only if it asks for them.
import type { RunExtension } from "../lab/run/extension.ts";
import type { FinishedRun } from "../lab/run/run-once.ts";
import { canStartAgain, runReliably, type ReliableRunOptions } from "../lab/run/run-reliably.ts";
import type { Catalog, LoadedScenario, Scenario } from "../lab/scenario/model.ts";
import type { FollowingHooks, FollowOptions } from "../lab/tasks/origin-log.ts";
import { getOrAdd } from "../trace/maps.ts";

/**
 * Following adds a third to a run. Not following costs over two runs where a rule asks, since the long run is then repeated too. So it
 * pays if one run in so many asks.
 */
const RUNS_PER_REQUEST = 6;

/** What the earlier runs of the same programs have shown. */
interface Demand {
  /** The number of next runs that follow their tasks. */
  runsLeft: number;
  isExposed: boolean;
}

const demands = new WeakMap<Catalog, Map<string, Demand>>();

function findDemand({ catalog, nodes }: Scenario): Demand {
  const byFiles = demands.get(catalog) ?? new Map<string, Demand>();
  demands.set(catalog, byFiles);
  const files = nodes.flatMap(({ run }) => run ?? []).join("\n");
  return getOrAdd(byFiles, files, () => ({ runsLeft: 0, isExposed: false }));
}

/** A rule has asked for the tasks of a run, so it is likely to do that in the next ones. */
export function expectMoreRequests(scenario: Scenario): void {
  findDemand(scenario).runsLeft = RUNS_PER_REQUEST;
}

interface Follower extends Pick<FollowingHooks, "readTasks" | "isExposed"> {
  readonly extension: RunExtension;
}

/** The extension that follows the code of one run. It is loaded only for such a run. */
export function createFollower(options: FollowOptions): Follower {
  let hooks: FollowingHooks | undefined;
  return {
    extension: async (scenario) =>
      (hooks = await (await import("../lab/tasks/origin-log.ts")).noteOrigins(scenario, options)),
    readTasks: () => hooks?.readTasks(),
    isExposed: () => hooks?.isExposed() === true,
  };
}

/** Makes a run that follows its lines if it will get a page, and its tasks if the rules are likely to ask for them. */
export async function runAnticipating(
  loaded: LoadedScenario,
  { isForPage = false, ...options }: ReliableRunOptions & { readonly isForPage?: boolean },
): Promise<FinishedRun> {
  const { scenario } = loaded;
  const hasFiles = [...scenario.nodes, ...scenario.workload, ...scenario.finally].some(({ run }) => run !== undefined);
  const demand = findDemand(scenario);
  const isWanted = demand.runsLeft-- > 0 || isForPage;
  if (!hasFiles || !isWanted || demand.isExposed || !canStartAgain(options)) return runReliably(loaded, options);

  const follower = createFollower({ hasLines: isForPage, mayGiveUp: true });
  const extensions = [...(options.extensions ?? []), follower.extension];
  const followed = await runReliably(loaded, { ...options, extensions });
  demand.isExposed = follower.isExposed();
  const mayDiffer = demand.isExposed || followed.result.error?.code === "OUT_OF_MEMORY";
  if (!mayDiffer || options.signal?.aborted === true) return followed;
  const plain = await runReliably(loaded, options);
  return plain.result.digest === followed.result.digest ? followed : plain;
}
