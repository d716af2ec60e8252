import { ScenarioError, type Problem } from "../../lab/scenario/problems.ts";
import type { RunRange, SweepPlan } from "./plan.ts";
import { runBatch, type IncidentEvent, type RunEvent, type SweepSource } from "./run-batch.ts";
import type { BatchResult } from "./statistics.ts";
import { encodeTrace } from "../../trace/codec.ts";
import type { Origins } from "../../trace/origins.ts";
import type { RunResult } from "../../results/result.ts";
import type { LoadedScenario, ScenarioInput } from "../../lab/scenario/model.ts";
import type { Failure, RunNumber } from "../../examine/failure/failure.ts";
import type { Focus, SearchFinding, ShrinkRunOptions } from "./shrink-failures.ts";
import type { ShrinkStep } from "../shrink/shrink.ts";
import type { Surveyed } from "../../examine/discovery.ts";
import type { Survey } from "../../survey/survey.ts";
import { assert } from "../../ports/errors.ts";
import { watchSimulations, type EndedSimulation, type Simulation } from "../../lab/run/simulations.ts";

/** A failed run of a search that is to be shrunk, and the name of the result. */
export interface ShrinkJob
  extends Focus, Pick<ShrinkRunOptions, "runs" | "limitsEvents" | "goal" | "earlier" | "input"> {
  readonly failure: Failure;
  readonly name: string;
}

export type ShrinkNews =
  | { readonly type: "smaller"; readonly step: ShrinkStep | undefined; readonly input: ScenarioInput }
  | { readonly type: "explaining" };

/** A finding as JSON, with its records in base64. */
export interface SentFinding extends Omit<SearchFinding, "run"> {
  readonly result: RunResult;
  readonly trace: string;
  readonly origins: Origins | undefined;
}

/** A run without faults, with the note for one that was slow, and with its survey after the probes if those were made too. */
export type TimedSurvey = Surveyed & { readonly slowness: string | undefined; readonly probed?: Survey };

/** Messages to a worker process. It ends when the channel closes. */
export type ToWorker =
  | { readonly type: "plan"; readonly plan: SweepPlan; readonly isBailing?: boolean | undefined }
  /** Surveys the first scenario of the plan. */
  | { readonly type: "survey" }
  | { readonly type: "unit"; readonly unit: RunRange }
  /** Other work on the plan's scenarios, which the worker's script defines. */
  | { readonly type: "job"; readonly job: unknown }
  /** Asks for a message about each simulation that ends. */
  | { readonly type: "list-simulations" }
  /** Ends the batch before its next run. */
  | { readonly type: "stop" }
  | { readonly type: "shrink"; readonly job: ShrinkJob }
  /** Ends the shrinking with the smallest scenario so far. */
  | { readonly type: "enough" };

/** Messages from a worker process. */
export type FromWorker =
  | { readonly type: "start"; readonly place: RunNumber }
  | { readonly type: "run"; readonly run: RunEvent }
  | { readonly type: "incident"; readonly incident: IncidentEvent }
  | { readonly type: "progress"; readonly progress: Simulation }
  | { readonly type: "simulated"; readonly simulation: EndedSimulation }
  | { readonly type: "answered"; readonly answer: unknown }
  | { readonly type: "done"; readonly part: BatchResult }
  | { readonly type: "surveyed"; readonly surveyed: TimedSurvey }
  | ShrinkNews
  | { readonly type: "shrunk"; readonly finding: SentFinding | undefined }
  /** It failed, and exits. */
  | { readonly type: "broken"; readonly message: string; readonly problems?: readonly Problem[] };

export interface JobContext {
  readonly signal: AbortSignal;
  /** Tells the parent how far the job has come. It may be called as often as is convenient. */
  readonly onProgress: (progress: Simulation) => void;
}

/** The least real time between two messages about the progress of a job. */
const PROGRESS_MS = 400;

/**
 * Main loop of a worker process: receives a plan, and then runs one batch or shrinks one failure at a time, until its parent disconnects.
 *
 * @param open  Loads the plan's scenarios.
 */
export function serveBatches(
  open: (plan: SweepPlan) => Promise<SweepSource>,
  survey?: (loaded: LoadedScenario) => Promise<TimedSurvey>,
  doJob?: (source: SweepSource, job: never, context: JobContext) => Promise<unknown>,
): void {
  const controller = new AbortController();
  let shrinking = new AbortController();
  let source: Promise<SweepSource> | undefined;
  const send = (message: FromWorker): void => {
    // Without a callback, a parent that has gone would raise EPIPE here.
    process.send?.(message, () => undefined);
  };
  const answer = async (message: ToWorker): Promise<void> => {
    if (message.type === "stop") controller.abort(130);
    else if (message.type === "plan")
      await (source = open(message.plan).then((opened) => ({ ...opened, isBailing: message.isBailing })));
    else if (message.type === "list-simulations")
      watchSimulations({ onEnd: (simulation) => send({ type: "simulated", simulation }) });
    else if (message.type === "enough") shrinking.abort(130);
    else if (source === undefined) return;
    else if (message.type === "survey") {
      assert(survey !== undefined, "only the workers of a command are asked for a survey");
      send({ type: "surveyed", surveyed: await survey((await source).scenarios[0] as LoadedScenario) });
    } else if (message.type === "job") {
      const context = { signal: controller.signal, onProgress: createProgressSender(send) };
      send({ type: "answered", answer: await doJob?.(await source, message.job as never, context) });
    } else if (message.type === "shrink") {
      const { signal } = (shrinking = new AbortController());
      send({ type: "shrunk", finding: await shrink(await source, message.job, { signal, send }) });
    } else {
      const part = await runBatch(await source, message.unit, {
        signal: controller.signal,
        onStart: (place) => send({ type: "start", place }),
        onRun: (run) => send({ type: "run", run }),
        onIncident: (incident) => send({ type: "incident", incident }),
      });
      send({ type: "done", part });
    }
  };
  // A signal from the terminal reaches the whole group; the parent decides what ends.
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.on(signal, () => undefined);
  process.on("disconnect", () => process.exit(0));
  process.on("message", (message: ToWorker) => {
    void answer(message).catch((error: unknown) => {
      const problems = error instanceof ScenarioError ? { problems: error.problems } : {};
      send({ type: "broken", message: error instanceof Error ? error.message : String(error), ...problems });
      process.disconnect?.();
    });
  });
}

function createProgressSender(send: (message: FromWorker) => void): JobContext["onProgress"] {
  let sentAtMs = Date.now();
  let sentPurpose: string | undefined;
  return (progress) => {
    // A program may boot for many seconds before the next call.
    if (progress.purpose === sentPurpose && Date.now() - sentAtMs < PROGRESS_MS) return;
    sentPurpose = progress.purpose;
    sentAtMs = Date.now();
    send({ type: "progress", progress });
  };
}

async function shrink(
  source: SweepSource,
  { failure, ...job }: ShrinkJob,
  { signal, send }: { readonly signal: AbortSignal; readonly send: (news: ShrinkNews) => void },
): Promise<SentFinding | undefined> {
  const { shrinkRun } = await import("./shrink-failures.ts");
  let step: ShrinkStep | undefined;
  const finding = await shrinkRun(source, failure, {
    ...job,
    signal,
    onStep: (latest) => (step = latest),
    onSmaller: (input) => send({ type: "smaller", step, input }),
    onExplain: () => send({ type: "explaining" }),
  });
  if (finding === undefined) return undefined;
  const { run, ...rest } = finding;
  const trace = Buffer.from(encodeTrace(run.trace)).toString("base64");
  return { ...rest, result: run.result, trace, origins: run.trace.origins };
}
