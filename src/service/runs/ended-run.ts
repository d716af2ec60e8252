import type { LoadedScenario } from "../../lab/scenario/model.ts";
import type { Micros } from "../../trace/record.ts";
import type { RunResult } from "../../results/result.ts";
import type { FollowedTasks } from "../../trace/tasks/steps.ts";
import type { OpenWorld } from "./open-world.ts";

/** A run of program files that has ended, and has no verdicts yet. */
export interface EndedRun {
  /** Its `scenario` includes the faults that were added during the run. */
  readonly loaded: LoadedScenario;
  readonly seed: string;
  readonly digest: string;
  readonly endTime: Micros;
  readonly recordCount: number;
  readonly files: RunResult["files"];
  readonly isLive: boolean;
  readonly signal: AbortSignal | undefined;
  readonly confirmedRules?: readonly string[] | undefined;
  /** Its tasks, if it has followed them itself. */
  readonly readTasks?: () => FollowedTasks | undefined;
  /** {@link OpenWorld.assume} */
  readonly assume?: OpenWorld["assume"] | undefined;
}
