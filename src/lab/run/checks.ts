import type { Plain } from "../../data/plain.ts";
import { matchesLine } from "../../sim/node/loader/observe.ts";
import { isMoment } from "../../sim/faults/clock/step.ts";
import type { ReadySign } from "../checkers/facts.ts";
import type { Micros } from "../../trace/record.ts";
import type { Checker } from "../checkers/checker.ts";
import type { CheckerSet } from "../checkers/checker-set.ts";
import type { FaultFacts } from "../checkers/facts.ts";
import { recordsAs } from "../checkers/history/history-kinds.ts";
import { isAuditAlone } from "../scenario/auditor.ts";
import { createNodeNames } from "../scenario/check-calls.ts";
import { findDefinition, findWorkload, listedRules, projectCheckers } from "../pack/lookups.ts";
import { stateRulesOf } from "../scenario/check-schema.ts";
import type { Scenario, Catalog } from "../scenario/model.ts";
import { findServerIds } from "./clusters.ts";
import { stateSources } from "../scenario/state-sources.ts";
import { hasGenerator, hasMarkedSteps } from "../scenario/timeline.ts";
import { listLoads, listResumableClients } from "./loads.ts";
import type { Machines } from "./machines.ts";
import { findListRules } from "../scenario/check-list-rules.ts";
import { LIST_RULES, type ListRuleName } from "../scenario/list-rules.ts";
import { DAMAGE_RULES } from "../../results/damage.ts";
import type { Verdict } from "../../results/verdict.ts";
import { isService } from "../scenario/services.ts";
import { listExtras } from "../scenario/nodes.ts";

type Request = ConstructorParameters<typeof CheckerSet>[0];

/** The rules that a scenario requests, and the facts that they start with. */
export async function checkerRequest(
  scenario: Scenario,
  { nodes, restarts, maxRestarts, clients, finals }: Machines,
  faults: Pick<Request["run"], "faults" | "mayAddFaults">,
): Promise<Request> {
  const hasStateRules = scenario.checks !== "all" && scenario.checks.flatMap(stateRulesOf).length > 0;
  const ofStates = hasStateRules ? (await import("./state-checkers.ts")).stateCheckers(scenario) : [];
  const bounds: Record<string, { bound: Micros }> = {};
  const levels: Record<string, string> = {};
  for (const entry of [scenario.checks].flat())
    for (const [name, given] of typeof entry === "string" ? [] : Object.entries(entry)) {
      if ("bound" in given && given.bound !== undefined) bounds[name] = { bound: given.bound };
      if ("level" in given && given.level !== undefined) levels[name] = given.level;
    }
  const own = projectCheckers(scenario);
  const hasRegisters = nodes.some((node) => recordsAs(node, "register"));
  const known = scenario.catalog.checkers
    .filter(({ name }) => !own.some((one) => one.name === name) && scenario.skipChecks?.includes(name) !== true)
    .map((rule) => (hasRegisters ? forRegisters(rule) : rule));
  // Such an entry of `checks` only sets the bound of a rule that judges every run anyway.
  const bounded = scenario.catalog.analysis.damageRules.flatMap(({ name, takesBound }) =>
    takesBound === true ? name : [],
  );
  const listed = listedRules(scenario).filter((name) => !bounded.includes(name));
  const implicit = scenario.catalog.implicitRules.filter(
    ({ name }) => listed.includes(name) && ![...known, ...own].some((rule) => rule.name === name),
  );
  const recordsByProgram = new Map(
    scenario.nodes.map(({ program }) => [program, findDefinition(scenario, program)?.records ?? []]),
  );
  const files = scenario.nodeList.members.flatMap(({ id, group }) => (group.run === undefined ? [] : id));
  const services = scenario.nodeList.members.flatMap(({ id, group }) => (isService(group) ? id : []));
  return {
    checks: (isAuditAlone(scenario) ? [] : listed).filter(
      (name) => !Object.hasOwn(findListRules(scenario), name) && scenario.skipChecks?.includes(name) !== true,
    ),
    catalogue: [...known, ...own, ...implicit, ...ofStates, ...scenario.catalog.analysis.createCallRules(scenario)],
    always: listUnaskedRules(scenario),
    run: {
      nodes: nodes.map((node) => {
        const components = node.role === "node" ? findDefinition(scenario, node.program)?.components : undefined;
        return components === undefined ? node : { ...node, components };
      }),
      records: [...recordsByProgram.values()].flat(),
      recordsByProgram,
      servers: findServerIds(scenario),
      namedClusters: scenario.nodes.flatMap(({ cluster }) => cluster ?? []),
      stateKeys: declaredStateKeys(scenario),
      stack: {
        supervised: [...restarts].flatMap(([id, policy]) => (policy === "and-report" ? [] : id)),
        reporting: services.filter((id) => restarts.get(id) === "and-report"),
        maxRestarts,
        extras: [...listExtras(scenario.nodeList).keys()],
        files,
        services,
        ownPrograms: nodes.flatMap(({ id, program }) => (scenario.catalog.code.program.has(program) ? id : [])),
        scripts: clients.filter(({ isScript }) => isScript).map(({ id }) => id),
        finals: finals.map(({ id }) => id),
        readySigns: listReadySigns(scenario),
        loads: listLoads(scenario, nodes),
        resumable: listResumableClients(scenario),
        hasGenerator: scenario.workload.some(hasGenerator),
        hasOnlyGenerators: scenario.workload.length > 0 && scenario.workload.every(hasGenerator),
        hasHistory: scenario.workload.some((spec) => hasGenerator(spec) || hasMarkedSteps(spec.fields)),
        hasRequests: scenario.nodeList.workloads.some(
          ({ spec }) =>
            spec.run === undefined && !hasGenerator(spec) && findWorkload(scenario, spec.kind).settling !== undefined,
        ),
      },
      ...faults,
      endTime: scenario.duration,
      bounds,
      levels,
      decoders: scenario.catalog.decoders,
      leases: scenario.catalog.leases,
      names: createNodeNames(scenario),
      protectedCalls: scenario.protectedCalls ?? [],
      allowErrors: scenario.allowErrors,
      isFinding: scenario.found !== undefined,
      foundRule: scenario.found?.rule ?? scenario.found?.fingerprint.split(":")[0],
      generatedFaults: scenario.found?.generated ?? [],
      isStrict: scenario.strict === true,
      network: {
        latencyUsHigh: Math.max(
          ...[scenario.network, ...(scenario.network.links ?? [])].map(({ latency }) => highLatency(latency)),
        ),
        lossPpm: scenario.network.loss,
      },
    },
  };
}

/** Requirements on programs say nothing after a program died. */
export function listUnaskedRules(scenario: Scenario): Checker[] {
  const { catalog, skipChecks = [], expect } = scenario;
  if (isAuditAlone(scenario)) return catalog.analysis.createPromiseRules(scenario);
  const replaced = [...skipChecks, ...expect.map(({ metric = "" }) => DAMAGE_RULES[metric])];
  const damageRules = catalog.analysis.damageRules.filter(({ name }) => !replaced.includes(name));
  return [
    catalog.analysis.errorRule,
    ...catalog.unaskedRules.filter(({ name }) => !skipChecks.includes(name)),
    ...damageRules,
    ...listWorkloadRules(scenario),
    ...catalog.analysis.createPromiseRules(scenario),
  ];
}

function listWorkloadRules(scenario: Scenario): Checker[] {
  const workloads = scenario.workload.filter(hasGenerator);
  return [...new Set(workloads.flatMap(({ kind }) => findWorkload(scenario, kind).rules ?? []))];
}

/** The verdicts of `serializable` and `atomic` in a run that is compared with no other. */
export function listUnjudgedRules(scenario: Scenario): Verdict[] {
  const reason = "it needs several runs; use faultline explore";
  return (Object.keys(findListRules(scenario)) as ListRuleName[]).map((checker) => ({
    checker,
    invariant: "",
    ...LIST_RULES[checker],
    verdict: "not-exercised",
    judged: 0,
    reason,
  }));
}

/** Keys of the states that the programs of a scenario declare, or that `observe` reads from their output. */
export function declaredStateKeys(scenario: Scenario): string[] {
  return stateSources(scenario).flatMap(({ states = {} }) => Object.keys(states));
}

/** Facts about a fault for checkers, from the definition of its kind. */
export function faultFacts(fault: Scenario["faults"][number], { faultKinds }: Catalog): FaultFacts {
  const kind = faultKinds.of(fault);
  return {
    id: fault.id ?? fault.kind,
    kind: fault.kind,
    family: kind.family,
    spec: fault as unknown as Plain,
    disturbs: kind.disturbs(fault),
    harm: kind.harm,
    isMoment: isMoment(fault),
  };
}

/** Latency that 99 % of the messages stay below. */
function highLatency(latency: Scenario["network"]["latency"]): Micros {
  if ("constant" in latency) return latency.constant;
  if ("uniform" in latency) return latency.uniform.max;
  if ("logNormal" in latency) return latency.logNormal.p99;
  return latency.heavyTail.max;
}

/** The details of a rule belong to its promise, so another promise replaces them too. */
function forRegisters(rule: Checker): Checker {
  return { ...rule, ...(rule.forRegisters?.rule !== undefined && { details: [] }), ...rule.forRegisters };
}

function listReadySigns({ nodeList }: Scenario): Map<string, ReadySign> {
  const signs = new Map<string, ReadySign>();
  for (const { id, group } of nodeList.members) {
    const { ready = {} } = group;
    if ("line" in ready) signs.set(id, { isLine: (text) => matchesLine(ready.line, text) });
    else if ("after" in ready || "request" in ready) signs.set(id, ready);
  }
  return signs;
}
