// A run that is replayed up to a moment, and then waits for its visitor.
import type { RunHooks } from "../../lab/run/extension.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { Moment, RunEnded, VISITED_RUN } from "../../runner/steering/moment.ts";
import type { Micros } from "../../trace/record.ts";
import type { RunResult } from "../../results/result.ts";
import { examine } from "../../examine/examine.ts";
import { ONE_SIMULATION } from "../../examine/run-spec.ts";

/** A year, which no visit reaches. */
const FOREVER: Micros = 366 * 86_400_000_000;

export interface Visit {
  /** The exit code of the visitor; absent if the run ended before it did. */
  readonly code: number | undefined;
  readonly isReached: boolean;
  readonly result: RunResult;
}

/** Replays a run, and hands it to a visitor before the first event of a time. */
export async function visitMoment(
  { loaded, seed, time }: { readonly loaded: LoadedScenario; readonly seed: string; readonly time: Micros },
  visitor: (moment: Moment) => Promise<number>,
): Promise<Visit> {
  let moment: Moment | undefined;
  let visit: Promise<{ readonly code?: number; readonly error?: unknown }> | undefined;
  const enter = async (reached: Moment): NonNullable<typeof visit> => {
    try {
      await reached.awaitWake();
      return { code: await visitor(reached) };
    } catch (error) {
      return error instanceof RunEnded ? {} : { error };
    } finally {
      reached.leave();
    }
  };
  const connect: RunHooks["connect"] = ({ cluster }) =>
    cluster.at(time, () => {
      moment = new Moment(cluster);
      cluster.kernel.prolong(time + FOREVER);
      visit = enter(moment);
      moment.wake();
    });
  const extensions = [() => ({ connect })];
  const { result } = await examine({ ...VISITED_RUN, ...ONE_SIMULATION, scenario: loaded, seed, extensions });
  moment?.onRunEnd();
  const { code, error } = (await visit) ?? {};
  if (error instanceof Error) throw error;
  return { code, isReached: moment !== undefined, result };
}
