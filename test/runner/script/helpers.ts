import { simulate, type FinishedRun, type Script, type SimScenario, type SimulateOptions } from "../../../src/index.ts";

export const CLUSTER = { nodes: [{ program: "ha-node", count: 3 }] } as const;
export const SERVICE = { nodes: [{ name: "api", run: "test/runner/script/server.mjs", count: 2 }] } as const;

export interface Ended {
  readonly error: (Error & { code?: string }) | undefined;
  readonly run: FinishedRun;
}

/** Runs a script that may fail, by default without a report. */
export async function attempt(scenario: SimScenario, script: Script, options: SimulateOptions = {}): Promise<Ended> {
  let run: FinishedRun | undefined;
  const onRun = (finished: FinishedRun): void => void (run = finished);
  const error = await simulate(scenario, script, { reports: false, onRun, ...options }).then(
    () => undefined,
    (thrown: unknown) => thrown as Error,
  );
  return { error, run: run as FinishedRun };
}
