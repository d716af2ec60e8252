// Makes the further runs that rules consult: the scenario without faults, the same run for longer, and the same run with origins.
import type { BaselineReading, OtherRuns, Reading } from "../lab/checkers/other-runs.ts";
import type { RunHooks } from "../lab/run/extension.ts";
import type { JudgedRun } from "../lab/run/run-once.ts";
import { runReliably } from "../lab/run/run-reliably.ts";
import type { Catalog, LoadedScenario } from "../lab/scenario/model.ts";
import { ScenarioError } from "../lab/scenario/problems.ts";
import { nameCall } from "../trace/calls/call.ts";
import type { TraceListener } from "../trace/listeners.ts";
import type { UnsentCall } from "../trace/origins.ts";
import type { Micros } from "../trace/record.ts";
import type { RunResult } from "../trace/result.ts";
import { createBaselineInput, loadBaseline, withLaterEnd } from "./plans/related-scenarios.ts";
import { resolveRunOptions } from "./run-options.ts";
import { SURVEY_SEED } from "./survey/survey.ts";

/** A run with more records is not repeated with its origins: stacks make a run three times as slow. */
export const ORIGINS_RECORDS_MAX = 1_000_000;
const POLL_US: Micros = 1_000_000;
/** Results that are kept for each reading. A search has a few variants of one scenario. */
const CACHED_MAX = 32;
const DELAYED_CALLS = {};

/** What only the run with origins shows. */
interface DelayedCalls {
  readonly issueTimes: ReadonlyMap<string, Micros>;
  readonly unsent: readonly UnsentCall[];
}

/** By the catalog, which has the programs that are no files, and then by what was read. */
const caches = new WeakMap<Catalog, WeakMap<object, Map<string, unknown>>>();

export function createOtherRuns(run: JudgedRun): OtherRuns {
  return new FurtherRuns(run);
}

class FurtherRuns implements OtherRuns {
  readonly #run: JudgedRun;

  constructor(run: JudgedRun) {
    this.#run = run;
  }

  readBaseline<Fold extends TraceListener, Value>(reading: Reading<Fold, Value>): Promise<BaselineReading<Value>> {
    const { loaded } = this.#run;
    const input = createBaselineInput(loaded);
    return this.#cache(reading, JSON.stringify(input), async () => {
      const baseline = loadBaseline(loaded, input);
      if (baseline === undefined) return { problem: "the scenario is invalid without its faults" };
      const { value, result } = await this.#read(baseline, reading, { seed: SURVEY_SEED });
      if (result === undefined || result.error !== undefined)
        return { problem: `the run without faults ended with the error ${result?.error?.code ?? "SCENARIO"}` };
      const [thrown] = result.errors ?? [];
      const problem = thrown && `${thrown.node} had an uncaught error in the run without faults`;
      return { ...(value !== undefined && { value }), ...(problem !== undefined && { problem }) };
    });
  }

  async readLonger<Fold extends TraceListener, Value>(
    reading: Reading<Fold, Value>,
    { until, isEnough }: { readonly until: Micros; readonly isEnough: (value: Value) => boolean },
  ): Promise<Value | undefined> {
    const { loaded, seed, endTime, isLive } = this.#run;
    // A script decides by itself when its run ends.
    if (isLive || loaded.scenario.script !== undefined) return undefined;
    const longer = withLaterEnd(loaded, until - endTime);
    const { value, result } = await this.#read(longer, reading, { seed, stop: { from: endTime, isEnough } });
    return result?.error === undefined ? value : undefined;
  }

  async findIssueTimes(): Promise<ReadonlyMap<string, Micros> | undefined> {
    return (await this.#findDelayedCalls())?.issueTimes;
  }

  async listUnsentCalls(): Promise<readonly UnsentCall[]> {
    return (await this.#findDelayedCalls())?.unsent ?? [];
  }

  async #findDelayedCalls(): Promise<DelayedCalls | undefined> {
    const { loaded, seed, digest, recordCount, isLive, signal } = this.#run;
    if (isLive || recordCount > ORIGINS_RECORDS_MAX) return undefined;
    // A call that was never sent leaves no record, so two scenarios can differ in it and still have one digest.
    return this.#cache(DELAYED_CALLS, `${digest} ${JSON.stringify(createBaselineInput(loaded))}`, async () => {
      const options = { seed, strict: false, keepTrace: true, notesOrigins: true, ...(signal && { signal }) };
      const { result, trace } = await runReliably(loaded, await resolveRunOptions(options));
      if (result.digest !== digest || trace?.origins === undefined) return undefined;
      const waited = trace.origins.calls.filter(({ issuedAt }) => issuedAt !== undefined);
      const issueTimes = new Map(waited.map((origin) => [nameCall(origin), origin.issuedAt as Micros]));
      return { issueTimes, unsent: trace.origins.unsent ?? [] };
    });
  }

  /** Makes a run without rules. It has no result if the scenario turns out to be invalid. */
  async #read<Fold extends TraceListener, Value>(
    loaded: LoadedScenario,
    { view, read }: Reading<Fold, Value>,
    { seed, stop }: { seed: string; stop?: { from: Micros; isEnough: (value: Value) => boolean } },
  ): Promise<{ readonly value?: Value | undefined; readonly result?: RunResult }> {
    let readNow: (() => Value) | undefined;
    const hooks: RunHooks = {
      views: [view],
      changeRule: (rule) => ({ ...rule, premises: () => "another run is being judged" }),
      connect({ cluster, readView }) {
        const readOwn = (): Value => read(readView(view), cluster.kernel.now);
        readNow = readOwn;
        const poll = (): void => {
          if (stop?.isEnough(readOwn()) === true) cluster.kernel.stop();
          else cluster.at(cluster.kernel.now + POLL_US, poll);
        };
        if (stop !== undefined) cluster.at(stop.from + POLL_US, poll);
      },
    };
    const { signal } = this.#run;
    try {
      const options = { seed, strict: false, extensions: [() => hooks], ...(signal && { signal }) };
      const { result } = await runReliably(loaded, options);
      return { result, value: signal?.aborted === true ? undefined : readNow?.() };
    } catch (error) {
      if (error instanceof ScenarioError) return {};
      throw error;
    }
  }

  /** The hashes of the programs' files are part of the key, since a file may change while the process lives. */
  async #cache<Value>(subject: object, name: string, create: () => Promise<Value>): Promise<Value> {
    const { loaded, files, signal } = this.#run;
    const { catalog } = loaded.scenario;
    const bySubject = caches.get(catalog) ?? new WeakMap<object, Map<string, unknown>>();
    const values = bySubject.get(subject) ?? new Map<string, unknown>();
    caches.set(catalog, bySubject.set(subject, values));
    const key = `${JSON.stringify(files)} ${name}`;
    if (values.has(key)) return values.get(key) as Value;
    const value = await create();
    if (signal?.aborted !== true) values.set(key, value);
    if (values.size > CACHED_MAX) values.delete(values.keys().next().value as string);
    return value;
  }
}
