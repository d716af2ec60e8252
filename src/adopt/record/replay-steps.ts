// Sends a list of steps once in the simulator, and notes what each of them gets and changes.
import { runScenario } from "../../search/run-scenario.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import { checkScenario } from "../../lab/scenario/validate.ts";
import { createMask } from "../../lab/secrets/find-secrets.ts";
import { STEP_POINT } from "../../packs/http/workload/client.ts";
import { CallTracker } from "../../trace/calls/tracker.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { RunResult } from "../../trace/result.ts";
import type { Status } from "../terminal.ts";
import type { Keys } from "./recorded-step.ts";

export interface StepResult {
  /** 0 without an answer. */
  readonly status: number;
  /** The status and the start of the answer. */
  readonly answer: string;
  /** Set if the answer lacks a value to keep. */
  readonly problem: string | undefined;
  /** Numbers of changed rows, by verb. */
  readonly changes: Readonly<Record<string, number>>;
}

export interface Replay {
  /** Shorter than the list if the run ended early. */
  readonly results: readonly StepResult[];
  readonly run: RunResult;
}

/** @param scenario  The keys that replace those of the stack's scenario. Its only workload has `keepGoing`. */
export async function replaySteps(stack: LoadedScenario, scenario: Keys, { signal, show }: Status): Promise<Replay> {
  const { plan: _plan, duration: _duration, ...kept } = stack.input;
  const input = { ...kept, faults: [], expect: [], finally: [], checks: ["no-uncaught-exception"], ...scenario };
  const { loaded, problems } = checkScenario(input, stack.scenario.catalog);
  if (loaded === undefined) throw new ScenarioError(problems);
  let results: StepResult[] = [];
  const listeners = (): TraceListener[] => {
    let changes: Record<string, number> = {};
    results = [];
    const tracker = new CallTracker(loaded.scenario.catalog.decoders);
    tracker.listen(({ answered }, phase) => {
      for (const [, verb = "", count] of phase === "answered"
        ? (answered?.text.split(":")[0] ?? "").matchAll(/\b(INSERT|UPDATE|DELETE) (?:\d+ )?(\d+)/g)
        : [])
        changes[verb] = (changes[verb] ?? 0) + Number(count);
    });
    const steps: TraceListener = {
      triggers: ["invoke", `point:${STEP_POINT}`],
      on(record) {
        if (record.kind !== "point") return void (changes = {});
        const { index, status, answer, problem } = record.fields;
        results[Number(index)] = {
          status: Number(status),
          answer: String(answer),
          problem: problem as string | undefined,
          changes,
        };
      },
    };
    return [tracker, steps];
  };
  const onTime = (): void => show(() => `Replaying step ${results.length + 1} in the simulator`);
  const { result } = await runScenario(loaded, { seed: "1", listeners, signal, onTime, guardsMemory: true });
  const mask = createMask({ result });
  return { results: results.map((one) => ({ ...one, answer: mask(one.answer) })), run: result };
}
