import { findDefinition } from "../lab/pack/lookups.ts";
import { listRefusals } from "../lab/scenario/check-refusals.ts";
import type { Scenario } from "../lab/scenario/model.ts";
import type { NodeGroup } from "../lab/scenario/nodes.ts";
import { isProjectProgram } from "../lab/scenario/project-program.ts";
import { findLossAtEnd } from "../model/storage.ts";
import type { NodeSurvey, Survey } from "./survey.ts";

/** The generated faults that are fair to a machine. */
export interface FaultPermissions {
  /** The nodes that replace each other; empty for a client. */
  readonly group: readonly string[];
  /** Its calls may be delayed. */
  readonly mayDelay: boolean;
  /** Its connections may be reset. */
  readonly mayReset: boolean;
  /** It may be paused or cut off. */
  readonly mayStall: boolean;
  /** Its process may end. */
  readonly mayEnd: boolean;
  /** Its process may end by SIGTERM. */
  readonly mayStop: boolean;
  readonly mayStepClock: boolean;
  /** It may lose data that it has acknowledged, whatever its persistence. */
  readonly mayLoseData: boolean;
  /** True if a node of its group held a lock. */
  readonly usesLock?: boolean;
  /** The program of a pack that it runs. */
  readonly program?: string | undefined;
  /** Of a member of a replicated server: the time in which its group replaces it, ms. */
  readonly failoverMs?: number | undefined;
  /** Kinds of faults that cannot act on it. */
  readonly refuses: readonly string[];
}

const UNTOUCHED: FaultPermissions = {
  group: [],
  mayDelay: false,
  mayReset: false,
  mayStall: false,
  mayEnd: false,
  mayStop: false,
  mayStepClock: false,
  mayLoseData: false,
  refuses: [],
};

/** Returns the permissions of each machine. Devices, one-off nodes and the entries of `finally` are never touched. */
export type FindPermissions = (node: string) => FaultPermissions;

/** @param survey  Absent for the plans of Faultline's own programs. */
export function createPermissions(scenario: Scenario, survey: Survey | undefined): FindPermissions {
  const { allow = [], spare = [] } = scenario.explore ?? {};
  const list = scenario.nodeList;
  const spared = new Set(spare.flatMap((name) => list.findMembers(name)));
  const seen = new Map<string, NodeSurvey>(survey?.nodes.map((node) => [node.id, node]));
  const permissions = new Map<string, FaultPermissions>();
  for (const { spec, ids } of list.workloads) {
    const mayReset = spec.run === undefined || allow.includes("client-resets");
    for (const id of ids) permissions.set(id, { ...UNTOUCHED, mayDelay: true, mayReset });
  }
  for (const { spec, ids } of list.groups) {
    const definition = spec.run === undefined ? findDefinition(scenario, spec.program) : undefined;
    const usesLock = ids.some((id) => seen.get(id)?.lockMs !== undefined);
    for (const id of ids) {
      const { isOneOff = false, gaps } = seen.get(id) ?? {};
      if (isOneOff) continue;
      const mayStall = !spared.has(id);
      const loss = findLossAtEnd(scenario, id, survey?.sessions);
      const mayEnd = mayStall && loss !== "is-outside" && (loss === "recovers" || allow.includes("data-loss"));
      const refuses = listRefusals(definition).flatMap(({ kinds }) => kinds);
      const isOnlyCopy = survey?.sessions?.onlyCopies.includes(id) === true;
      const mayStepClock = (mayEnd || (mayStall && isOnlyCopy)) && (gaps === undefined || gaps.clock !== undefined);
      permissions.set(id, {
        group: ids,
        mayDelay: true,
        mayReset: true,
        mayStall,
        mayEnd,
        mayStop: mayEnd || (mayStall && loss === "saves-at-stop"),
        mayStepClock,
        mayLoseData: mayEnd && allow.includes("data-loss"),
        usesLock,
        refuses,
        program: spec.program,
        failoverMs: ids.length > 1 ? definition?.findFailoverMs?.(spec.config) : undefined,
      });
    }
  }
  return (node) => permissions.get(node) ?? UNTOUCHED;
}

/** True if the nodes of a group run a file of Node.js, or a command. */
export function runsFile(scenario: Scenario, { run, command, program }: NodeGroup): boolean {
  return (run ?? command) !== undefined || "file" in (scenario.catalog.code.program.get(program) ?? {});
}

/** True unless the plans for a cluster with a leader and a quorum fit: for our own programs, and for those on ports with a leader. */
export function isServiceStack(scenario: Scenario, { hasLeader }: Survey): boolean {
  if (scenario.workload.some(({ client }) => client !== undefined)) return true;
  return hasProjectNodes(scenario) && (!hasLeader || scenario.nodes.some((group) => runsFile(scenario, group)));
}

/** True if a node or a client's module is the user's own. */
export function hasProjectNodes(scenario: Scenario): boolean {
  const hasModules = scenario.workload.some(({ client }) => client !== undefined);
  return hasModules || scenario.nodes.some((group) => isProjectProgram(scenario, group));
}
