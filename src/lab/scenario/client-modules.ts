// Entries of `workload` with a `client`: their validation, and the defaults that follow from the rest of the scenario.
import { listLatestTimes } from "../../sim/faults/fault.ts";
import { findFollowed } from "../../sim/faults/relations.ts";
import { isTriggered } from "../../sim/faults/trigger.ts";
import type { Micros } from "../../trace/record.ts";
import type { ParsedScenario, ScenarioInput } from "./model.ts";
import { listFirstIds, resolveNodes, type WorkloadSpec } from "./nodes.ts";
import type { Problem } from "./problems.ts";
import { missingFile } from "./run-files.ts";
import { HEALING_MAX, UNTIL } from "./timeline.ts";
import { findServingIds } from "./serving-nodes.ts";
import { WORKLOAD_DEFAULTS } from "./workload-defaults.ts";
import { SECOND } from "../../text/units.ts";

/** A workload's facts about the module that it calls. */
export interface ClientFacts {
  readonly exports: string;
  readonly keys: number;
}

/** A workload's facts about the client that it brings. */
export interface BuiltInClient {
  readonly protocol: string;
  readonly keys: number;
}

/** Stands for the file in the loaded entry of a workload that uses its own client. A written `client` is never empty. */
export const BUILT_IN_CLIENT = "";

type Workloads = ReadonlyMap<string, { readonly client?: ClientFacts; readonly builtInClient?: BuiltInClient }>;
type Parsed = ParsedScenario & { readonly duration?: Micros | undefined };

const { clientsMin, clientsPerNode, operationsPerSecond, afterFaults } = WORKLOAD_DEFAULTS;

export function checkClientModules(data: Parsed, known: Workloads): Problem[] {
  const { workload } = data;
  const kinds = [...known].flatMap(([name, { client }]) => (client === undefined ? [] : name));
  return workload.flatMap(({ kind, client, run, fields }, i): Problem[] => {
    const path = ["workload", i];
    const { client: facts, builtInClient } = known.get(kind) ?? {};
    if (client === undefined && builtInClient !== undefined) {
      const isSpoken = data.nodes.some(({ protocol }) => protocol === builtInClient.protocol);
      if (isSpoken) return checkIsOnlyBuiltIn(data, known, i);
      const message = `The workload "${kind}" is for nodes with the protocol ${builtInClient.protocol}, and there are none.`;
      const expected = `protocol: ${builtInClient.protocol} in an entry of nodes`;
      if (facts === undefined) return [{ code: "SCENARIO_MISSING_KEY", path, message, expected }];
    }
    if (facts === undefined) {
      // An unknown kind has its own message.
      if (client === undefined || (run === undefined && !known.has(kind))) return [];
      const message = `${run === undefined ? `The workload "${kind}"` : "A script"} takes no client.`;
      const expected = `client beside one of the kinds ${kinds.join(", ")}`;
      return [{ code: "SCENARIO_UNKNOWN_KEY", path: [...path, "client"], message, expected }];
    }
    if (client === undefined) {
      // A project's workload that defines the key `client` receives it for every entry.
      const message =
        "client" in fields
          ? `The workload "${kind}" cannot be used while a workload of the project has its own key "client".`
          : `The workload "${kind}" has no client.`;
      const expected = `client: ./client.js, a module that exports ${facts.exports}`;
      return [{ code: "SCENARIO_MISSING_KEY", path, message, expected }];
    }
    if (workload.findIndex((other) => other.kind === kind) === i) return missingFile(client, [...path, "client"]);
    const message = `Two workloads have the kind "${kind}", so each would find the other's values in its history.`;
    return [{ code: "SCENARIO_CONTRADICTION", path, message, expected: "one entry of this kind, with more clients" }];
  });
}

/** Each program is written for one workload, and `read` means something else in each. */
function checkIsOnlyBuiltIn({ workload }: Parsed, known: Workloads, index: number): Problem[] {
  const first = workload.findIndex((spec) => findBuiltIn(spec, known) !== undefined);
  if (first === index) return [];
  const message = `The workloads "${workload[first]?.kind ?? ""}" and "${workload[index]?.kind ?? ""}" would send their requests to the same program.`;
  return [{ code: "SCENARIO_CONTRADICTION", path: ["workload", index], message, expected: "one scenario for each" }];
}

function findBuiltIn({ kind, client }: WorkloadSpec, known: Workloads): BuiltInClient | undefined {
  return client === undefined ? known.get(kind)?.builtInClient : undefined;
}

/** @param input  The scenario as written, which shows the keys that were left out. */
export function withClientDefaults<Data extends Parsed>(data: Data, input: ScenarioInput, known: Workloads): Data {
  if (data.workload.every((spec) => (spec.client ?? findBuiltIn(spec, known)) === undefined)) return data;
  const { groups, ...list } = resolveNodes({ ...data, workload: [] });
  const workload = data.workload.map((spec, i): WorkloadSpec => {
    const builtIn = findBuiltIn(spec, known);
    const facts = builtIn ?? known.get(spec.kind)?.client;
    if (facts === undefined) return spec;
    const written = input.workload?.[i] ?? {};
    const speakers = groups.flatMap((group) =>
      builtIn && group.spec.protocol === builtIn.protocol ? listFirstIds(group) : [],
    );
    const named = list.findMembers(spec.target);
    const targets = named.length > 0 ? named : builtIn ? speakers : (findServingIds({ groups, ...list }) ?? []);
    const nodeCount = targets.length > 0 ? targets.length : groups.flatMap(listFirstIds).length;
    const clients = written.clients ?? written.count ?? Math.max(clientsMin, clientsPerNode * nodeCount);
    return {
      ...spec,
      client: spec.client ?? BUILT_IN_CLIENT,
      clients,
      rate: written.rate === undefined ? { count: operationsPerSecond * clients, per: SECOND } : spec.rate,
      keys: spec.keys ?? facts.keys,
      after: spec.after ?? [
        ...(builtIn ? speakers : targets.length > 0 ? targets : groups.slice(0, 1).flatMap(listFirstIds)),
      ],
      until: spec.until ?? findLoadEnd(data, spec.from),
    };
  });
  return { ...data, workload };
}

/** The load outlasts the faults that have a time. A run with a `duration` keeps its end for the final reads. */
function findLoadEnd({ faults, duration }: Parsed, from: Micros): Micros {
  const ends = listLatestTimes(faults).flatMap(({ stop }, i) => {
    const fault = faults[i] as Parsed["faults"][number];
    if (isTriggered(fault) && findFollowed(fault) === undefined) return [];
    return (fault.for ?? fault.until) === undefined ? stop + afterFaults : stop;
  });
  const lastEnd = Math.max(0, ...ends.filter(Number.isFinite));
  if (duration === undefined) return Math.max(from + UNTIL, lastEnd + afterFaults);
  const usual = duration - Math.min(HEALING_MAX, Math.floor(duration / 3));
  return Math.max(usual, Math.min(lastEnd, duration - SECOND));
}
