// Everything that keeps a scenario from running live, by name. A part of a scenario runs live only if its definition says so.
import { probeLiveSupport } from "../../hosts/live/probe.ts";
import { findDefinition, findWorkload } from "../../lab/pack/lookups.ts";
import { hasComparedStep } from "../../lab/scenario/check-list-rules.ts";
import { BUILT_IN_CLIENT } from "../../lab/scenario/client-modules.ts";
import type { LoadedScenario, Scenario } from "../../lab/scenario/model.ts";
import { ScenarioError, type Problem } from "../../lab/scenario/problems.ts";
import type { NodeGroup, Resolved, WorkloadSpec } from "../../lab/scenario/nodes.ts";
import { mayBeRole } from "../../sim/faults/targets.ts";
import { isAtCall, readAtCall } from "../../sim/faults/trigger.ts";
import { parseCallPattern } from "../../trace/calls/pattern.ts";
import { findStepType } from "../../trace/calls/step.ts";
import { listWords } from "../../text/words.ts";
import type { LiveOptions } from "../run-spec.ts";

type Fault = Scenario["faults"][number];
type Group = Resolved<NodeGroup>;

/** @throws {ScenarioError} with one problem for each thing that cannot run live. */
export async function requireLive(scenarios: readonly LoadedScenario[], options: LiveOptions = {}): Promise<void> {
  const problems: Problem[] = [];
  for (const { scenario, source } of scenarios)
    for (const message of await listObstacles(scenario, options))
      problems.push({ code: "LIVE_UNSUPPORTED", path: [], message, ...(source && { file: source.path }) });
  if (problems.length > 0) throw new ScenarioError(problems);
}

export async function listObstacles(scenario: Scenario, options: LiveOptions): Promise<string[]> {
  const { groups, workloads } = scenario.nodeList;
  const { obstacle, powerLossNeeds } = await probeLiveSupport();
  const losingPower = listGroupsWithDisks(scenario, options).map(({ label }) => label);
  const obstacles = [
    ...listKeyObstacles(scenario),
    ...groups.map((group) => findGroupObstacle(scenario, group)),
    ...workloads.map(({ spec }) => findWorkloadObstacle(scenario, spec)),
    ...scenario.faults.map((fault) => findFaultObstacle(scenario, fault)),
    obstacle,
    powerLossNeeds !== undefined && losingPower.length > 0
      ? `A power loss of ${listWords(losingPower)} needs ${powerLossNeeds}. A kill needs no such thing, but loses no data.`
      : undefined,
  ];
  return [...new Set(obstacles.filter((sentence) => sentence !== undefined))];
}

/** The groups that keep files and may lose their power. */
export function listGroupsWithDisks(scenario: Scenario, { hasPowerLoss = false }: LiveOptions): Group[] {
  const cuts = scenario.faults.filter(cutsPower);
  return scenario.nodeList.groups.filter(
    (group) =>
      keepsFiles(scenario, group) &&
      (hasPowerLoss || cuts.some((fault) => listTargets(scenario, fault).includes(group))),
  );
}

/** True for a `crash`, and for a restart by one. */
export function cutsPower({ kind, how }: { readonly kind?: unknown; readonly how?: unknown }): boolean {
  return kind === "crash" || how === "crash";
}

export function keepsFiles(scenario: Scenario, { spec }: Group): boolean {
  return spec.run !== undefined || findDefinition(scenario, spec.program)?.live?.keepsFiles !== false;
}

/** True if a fault or a trigger needs each real sync to wait for the simulated disk. */
export function needsHeldSyncs({ faults }: Scenario): boolean {
  return faults.some((fault) => fault.kind === "disk-slow" || findDiskStep(fault) !== undefined);
}

/** The groups that a fault may act on. */
function listTargets(scenario: Scenario, fault: Fault): readonly Group[] {
  const { groups } = scenario.nodeList;
  const findMembers = (name: string): readonly string[] => scenario.nodeList.findMembers(name);
  const targets = scenario.catalog.faultKinds.of(fault).groups(fault).flat();
  if (targets.length === 0 || targets.some((target) => mayBeRole(target) && findMembers(target).length === 0))
    return groups;
  return groups.filter(({ ids }) => targets.some((target) => findMembers(target).some((id) => ids.includes(id))));
}

function listKeyObstacles(scenario: Scenario): (string | undefined)[] {
  const refuse = (isUsed: boolean, subject: string, reason: string): string | undefined =>
    isUsed ? `${subject} cannot run live, because ${reason}.` : undefined;
  const hasLocalhost = [...scenario.nodes, ...scenario.workload, ...scenario.finally].some(
    ({ localhost }) => localhost,
  );
  const finals = scenario.finally.filter(({ run, exec }) => (run ?? exec) === undefined);
  return [
    refuse(scenario.plan !== undefined, "The key plan", "random faults are drawn for the simulator; list the faults"),
    refuse(scenario.script !== undefined, "The key script", "a script stops the time"),
    refuse(scenario.date !== undefined, "The key date", "live nodes have the real date"),
    refuse(scenario.disk.capacity !== undefined, "The key disk.capacity", "only a simulated disk has that limit"),
    refuse(hasLocalhost, "The key localhost", "a live machine forwards no ports; use the name of the other node"),
    refuse(hasComparedStep(scenario), "A step with overlap or interrupt", "it compares several equal runs"),
    refuse(finals.length > 0, "An entry of finally without run or exec", "its client exists only in the simulator"),
  ];
}

function findGroupObstacle(scenario: Scenario, { spec, label }: Group): string | undefined {
  const refuse = (reason: string): string => `The node ${label} cannot run live, because ${reason}.`;
  if (spec.image !== undefined)
    return refuse(`it has the image ${spec.image}; install the program, and give it a command`);
  if (spec.protocol !== undefined) return refuse(`only the simulator carries the protocol ${spec.protocol}`);
  if (spec.command !== undefined)
    return spec.clock === undefined
      ? undefined
      : refuse("it has the key clock, and only Node.js follows another clock");
  if (spec.run !== undefined) return undefined;
  const live = findDefinition(scenario, spec.program)?.live;
  if (live === undefined) return refuse(`the program ${spec.program} runs only in the simulator; use command or run`);
  const setting = live.refuses?.find((key) => (spec.config[key] ?? "") !== "");
  return setting && refuse(`its setting ${setting} works only in the simulator`);
}

function findWorkloadObstacle(scenario: Scenario, spec: WorkloadSpec): string | undefined {
  if (spec.run !== undefined || hasClientModule(spec) || findWorkload(scenario, spec.kind).live === true)
    return undefined;
  return `The workload ${spec.kind} cannot run live, because its client exists only in the simulator. Use a workload with a client module, or a script with run.`;
}

export function hasClientModule({ client }: WorkloadSpec): boolean {
  return client !== undefined && client !== BUILT_IN_CLIENT;
}

function findFaultObstacle(scenario: Scenario, fault: Fault): string | undefined {
  const refuse = (reason: string): string => `The fault ${fault.kind} cannot run live${reason}.`;
  const { live, family } = scenario.catalog.faultKinds.of(fault);
  if (live !== true) return refuse(", because only the simulator can inject it");
  if (fault.kind === "disk-slow" && fault.opBy !== undefined)
    return refuse(" with opBy, because only syncs can be delayed");
  if (fault.kind === "restart" && fault.newAddress === true)
    return refuse(" with newAddress, because a real machine keeps its address");
  const step = findDiskStep(fault);
  if (step !== undefined && !step.startsWith("disk sync"))
    return refuse(` at the step "${step}", because the only steps of a real disk that Faultline sees are its syncs`);
  const commands =
    family === "clocks" ? listTargets(scenario, fault).filter(({ spec }) => spec.command !== undefined) : [];
  if (commands.length === 0) return undefined;
  return refuse(
    ` on ${listWords(commands.map(({ label }) => label))}, because only Node.js nodes follow another clock`,
  );
}

function findDiskStep({ at }: Fault): string | undefined {
  const operation = isAtCall(at) ? parseCallPattern(readAtCall(at).text)?.operation : undefined;
  return operation !== undefined && findStepType(operation) === "disk" ? operation : undefined;
}
