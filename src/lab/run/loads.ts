// The facts about each workload by which its requests are counted.
import { parseDuration } from "../../text/units.ts";
import { findWorkload } from "../catalog/lookups.ts";
import type { LoadFacts, NodeFacts, Reply } from "../checkers/facts.ts";
import type { ClientConfig } from "../pack/workload.ts";
import type { Scenario } from "../scenario/model.ts";
import { hasGenerator } from "../scenario/timeline.ts";

const SERVED: Reply = { grade: "served", text: "its answer" };
const UNANSWERED: Reply = { grade: "unanswered", text: "no answer" };

const readOutcome: LoadFacts["readReply"] = (outcome) => (outcome === "ok" ? SERVED : UNANSWERED);

/** An operation may fail without an error, as a compare-and-set does that finds another value. */
const readCompletion: LoadFacts["readReply"] = (outcome, value) =>
  outcome === "info" || "error" in Object(value) ? UNANSWERED : SERVED;

export function listLoads(scenario: Scenario, nodes: readonly NodeFacts[]): LoadFacts[] {
  return scenario.nodeList.workloads.flatMap(({ spec, ids }) => {
    const { intervalMs, untilMs = Infinity } = Object(
      nodes.find(({ id }) => id === ids[0])?.config,
    ) as Partial<ClientConfig>;
    if (spec.run !== undefined || intervalMs === undefined) return [];
    const workload = findWorkload(scenario, spec.kind);
    const {
      rounds,
      settling,
      readReply = readOutcome,
    } = hasGenerator(spec) ? ({ readReply: readCompletion } as Partial<typeof workload>) : workload;
    const roundSize = rounds?.count(spec.fields) ?? 1;
    return {
      clients: ids,
      period: intervalMs * roundSize * 1_000,
      roundSize,
      roundTimer: rounds?.timer,
      length: untilMs * 1_000,
      skipsTurns:
        workload.waits === true && (rounds === undefined || workload.countRoundSteps?.(spec.fields) !== undefined),
      settle: settling && parseDuration(String(spec.fields[settling.key])),
      readReply,
    };
  });
}

/** The clients that can go on after their end, in a long run. */
export function listResumableClients(scenario: Scenario): string[] {
  return scenario.nodeList.workloads.flatMap(({ spec, ids }) =>
    spec.run === undefined && !hasGenerator(spec) && findWorkload(scenario, spec.kind).canResume === true ? ids : [],
  );
}
