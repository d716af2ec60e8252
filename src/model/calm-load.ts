// What the nodes of each workload answer without faults. One run measures it: the baseline, with a prober at each node. The scenario's
// own load may be too thin to show a standby, or never ask one.
import type { LoadFacts } from "../lab/checkers/facts.ts";
import type { ProbeResult } from "../lab/checkers/other-runs.ts";
import { findWorkload } from "../lab/pack/lookups.ts";
import type { RunHooks } from "../lab/run/extension.ts";
import type { Scenario, ScenarioInput } from "../lab/scenario/model.ts";
import { LeaderWatch } from "../topology/leadership.ts";
import type { Micros } from "../trace/record.ts";
import { answerLog, type Answer, type AnswerLog, followAnswers } from "./answers.ts";
import { inferWriters, type WriterFacts } from "./writers.ts";

/** Once every node has acknowledged writes, the run goes on for this long, and not to the end of a load that may last minutes. */
const SHARED_LOAD: Micros = 8_000_000;

declare module "../lab/checkers/other-runs.ts" {
  interface OtherRuns {
    /** @internal The facts about the nodes of each load, in the order of the run's loads. All seeds share them. */
    measureLoads(): Promise<ProbeResult<readonly LoadModel[]>>;
  }
}

/** The facts about the nodes among which the clients of one workload choose. Plain data. */
export interface LoadModel extends WriterFacts {
  readonly nodes: readonly string[];
  /** The statuses with which writes are acknowledged; empty if that is not known. */
  readonly acknowledgements: readonly string[];
  /** By step. */
  readonly usual: Readonly<Record<string, UsualAnswers>>;
}

export interface UsualAnswers {
  /** The longest time until a request is served. */
  readonly latency: Micros;
  /** The errors of a node that serves, such as those of transactions that conflict. */
  readonly errors: readonly string[];
}

/** @param reason  Why nothing was measured, as a clause. */
export function createUnknownLoad({ nodes }: Pick<LoadFacts, "nodes">, reason: string): LoadModel {
  return { nodes, writers: { source: "unknown", reason }, doStandbysRefuse: false, acknowledgements: [], usual: {} };
}

/** Gives the key `probes` to each workload that can have it. */
export function withProbers(
  scenario: Scenario,
  input: ScenarioInput,
  probes: { readonly from: string; readonly until: string } = { from: "0s", until: "20h" },
): ScenarioInput {
  const workload = input.workload?.map((entry) => {
    const canProbe = entry.kind !== undefined && findWorkload(scenario, entry.kind).asksNodes === "with-probes";
    return canProbe ? { ...entry, probes } : entry;
  });
  return { ...input, ...(workload && { workload }) };
}

/** Watches that run. */
export class CalmLoadWatch {
  #log: AnswerLog | undefined;
  #leaders: readonly LeaderWatch[] = [];

  readonly hooks: RunHooks = {
    views: [answerLog],
    connect: (steering) => {
      const { trace, kernel } = steering.cluster;
      const log = followAnswers(steering);
      const followed = log.loads.flatMap(({ facts }) => facts.nodes.filter((node) => log.follows(node)));
      const waiting = new Set(followed);
      let sharedAt: Micros | undefined;
      this.#log = log;
      this.#leaders = log.loads.map(({ facts }) => new LeaderWatch(facts.nodes));
      trace.listen({
        triggers: ["state:role", "state:process", "sent"],
        on: (record) => {
          // The first election involves all nodes alike, so messages count from the first acknowledged write.
          if (record.kind === "sent" && log.acknowledgements.length === 0) return;
          for (const watch of this.#leaders) watch.on(record);
        },
      });
      trace.listen({
        triggers: ["complete"],
        on: ({ time }) => {
          waiting.delete(log.acknowledgements.at(-1)?.node ?? "");
          if (waiting.size === 0) sharedAt ??= time;
          if (time >= (sharedAt ?? Infinity) + SHARED_LOAD) kernel.stop();
        },
      });
    },
  };

  /** In the order of the run's loads. */
  read(): LoadModel[] {
    return (this.#log?.loads ?? []).map(({ facts, answers }, index) => {
      const watch = this.#leaders[index] as LeaderWatch;
      const leader = watch.findSoleLeader();
      const steps = [...Map.groupBy(answers, ({ step }) => step)];
      return {
        nodes: facts.nodes,
        ...inferWriters(answers, watch.hasRoles ? { claimant: leader } : { hub: leader }),
        acknowledgements: [...new Set(answers.flatMap(({ isAcknowledged, text }) => (isAcknowledged ? text : [])))],
        usual: Object.fromEntries(steps.map(([step, own]) => [step, inferUsualAnswers(own)])),
      };
    });
  }
}

/**
 * A node that serves may still refuse some requests. Such an error comes again after successes. One series of errors, or slow answers
 * early in the run, may be a change of leader during the start-up.
 *
 * @param answers  Those to one step.
 */
export function inferUsualAnswers(answers: readonly Answer[]): UsualAnswers {
  const sorted = answers.toSorted((a, b) => a.begunAt - b.begunAt);
  const errors = [...Map.groupBy(sorted, ({ asked }) => asked).values()].flatMap((own) => {
    const breaks = own.filter(({ isServed }, i) => !isServed && own[i - 1]?.isServed === true);
    return [...Map.groupBy(breaks, ({ text }) => text)].flatMap(([text, { length }]) => (length > 1 ? text : []));
  });
  const served = sorted.filter(({ isServed }) => isServed);
  const later = served.slice(Math.ceil(served.length / 2));
  return {
    latency: later.reduce((longest, { begunAt, time }) => Math.max(longest, time - begunAt), 0),
    errors: [...new Set(errors)],
  };
}
