// Tells the command line of the first run that it has made of some files, so that it can supply what an earlier command has measured.
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import type { RunResult } from "../../results/result.ts";

export interface FirstRun {
  readonly loaded: LoadedScenario;
  readonly files: RunResult["files"];
  readonly digest: string;
}

let listener: ((run: FirstRun) => Promise<void>) | undefined;

export function watchFirstRuns(given: typeof listener): void {
  listener = given;
}

export async function announceFirstRun(run: FirstRun): Promise<void> {
  await listener?.(run);
}
