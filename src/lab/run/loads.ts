// The facts about each workload by which its requests are counted.
import { parseDuration } from "../../text/units.ts";
import { findWorkload } from "../pack/lookups.ts";
import { isProber, type LoadFacts, type NodeFacts, type Reply, type Writers } from "../checkers/facts.ts";
import type { ClientConfig } from "../pack/workload.ts";
import type { Scenario } from "../scenario/model.ts";
import { hasGenerator } from "../scenario/timeline.ts";
import { listAskedNodes } from "./probers.ts";

const SERVED: Reply = { grade: "served", text: "its answer" };
const UNANSWERED: Reply = { grade: "unanswered", text: "no answer" };

const readOutcome: LoadFacts["readReply"] = (outcome) => (outcome === "ok" ? SERVED : UNANSWERED);

/** An operation may fail without an error, as a compare-and-set does that finds another value. */
const readCompletion: LoadFacts["readReply"] = (outcome, value) =>
  outcome === "info" || "error" in Object(value) ? UNANSWERED : SERVED;

export function listLoads(scenario: Scenario, nodes: readonly NodeFacts[]): LoadFacts[] {
  return scenario.nodeList.workloads.flatMap(({ spec, ids }) => {
    const config = Object(nodes.find(({ id }) => id === ids[0])?.config) as Partial<ClientConfig>;
    const { intervalMs, untilMs = Infinity } = config;
    if (spec.run !== undefined || intervalMs === undefined) return [];
    const workload = findWorkload(scenario, spec.kind);
    const {
      rounds,
      settling,
      readReply = readOutcome,
    } = hasGenerator(spec) ? ({ readReply: readCompletion } as Partial<typeof workload>) : workload;
    const roundSize = rounds?.count(spec.fields) ?? 1;
    const probers = nodes.filter(isProber).flatMap(({ id, config: own }) => {
      const { firstClient, probe } = own as Partial<ClientConfig>;
      return firstClient === ids[0] && probe !== undefined ? [[id, probe.node] as const] : [];
    });
    const asked = listAskedNodes(scenario, spec, config as ClientConfig);
    return {
      clients: ids,
      nodes: asked,
      writers: findDeclaredWriters(scenario, asked),
      isProbed: spec.probes !== undefined && asked.length > 1,
      probers: new Map(probers),
      period: intervalMs * roundSize * 1_000,
      roundSize,
      sendsLaterSteps: spec.fields["laterSteps"] === "send",
      roundTimer: rounds?.timer,
      length: untilMs * 1_000,
      skipsTurns:
        workload.waits === true && (rounds === undefined || workload.countRoundSteps?.(spec.fields) !== undefined),
      settle: settling && parseDuration(String(spec.fields[settling.key])),
      readReply,
    };
  });
}

/** The key `writers` of the first of these nodes that has one. */
export function findDeclaredWriters({ nodeList }: Scenario, nodes: readonly string[]): Writers | undefined {
  return nodeList.members.find(({ id, group }) => nodes.includes(id) && group.writers !== undefined)?.group.writers;
}

/** The clients that can go on after their end, in a long run. */
export function listResumableClients(scenario: Scenario): string[] {
  return scenario.nodeList.workloads.flatMap(({ spec, ids }) =>
    spec.run === undefined && !hasGenerator(spec) && findWorkload(scenario, spec.kind).canResume === true ? ids : [],
  );
}
