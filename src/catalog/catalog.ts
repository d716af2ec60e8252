// Everything that a scenario can name: the built-in packs, the code of its project, and the rules that judge any program.
import { existsSync, realpathSync } from "node:fs";
import { FaultKinds } from "../sim/faults/registry.ts";
import type { RunResult } from "../results/result.ts";
import type { Checker } from "../lab/checkers/checker.ts";
import { linearizable } from "../lab/checkers/history/linearizable.ts";
import { monotonicReads } from "../lab/checkers/history/monotonic-reads.ts";
import { readYourWrites } from "../lab/checkers/history/read-your-writes.ts";
import type { Caveat, Pack } from "../lab/pack/pack.ts";
import type { Catalog } from "../lab/scenario/model.ts";
import { runFile } from "../lab/scenario/run-files.ts";
import { indexDefinitions, listDefinitions, type Definition } from "../lab/scenario/definitions.ts";
import { fileKind } from "../lab/scenario/load-kinds.ts";
import { valueAt } from "../lab/scenario/problems.ts";
import { boundKind, knownCode, withCode } from "../lab/scenario/validate.ts";
import { findCodeFile } from "../lab/scenario/carried-code.ts";
import { listBuiltInPacks } from "./built-in-packs.ts";
import type { MetricDefinition } from "../results/metrics.ts";
import { adaptChecker } from "../packs/compat.ts";
import { SERVICE_ANALYSIS } from "../packs/service.ts";
import { finallyHolds } from "../lab/checkers/stack/finally-holds.ts";
import { SurvivesRestart } from "../lab/checkers/states/survives-restart.ts";
import { NeverDecreases } from "../lab/checkers/states/values.ts";
import { assertionsHold } from "../lab/checkers/assertions-hold.ts";

const ENGINE_RULES = [linearizable, monotonicReads, readYourWrites, ...SERVICE_ANALYSIS.rules];
const UNASKED_RULES = [...SERVICE_ANALYSIS.unaskedRules, finallyHolds, assertionsHold];

/** For the manual: the rules that no catalog lists, and the assumptions of the rules about states. */
export const UNLISTED_RULES: readonly Pick<Checker, "name" | "assumptions">[] = [
  ...UNASKED_RULES,
  ...SERVICE_ANALYSIS.damageRules,
  { name: "never-decreases", assumptions: NeverDecreases.assumptions },
  { name: "survives-restart", assumptions: SurvivesRestart.assumptions },
];

/**
 * The catalog of a scenario as data: the built-in packs, the project's direct definitions, and those of its own code file and
 * of the files in its `use`, as far as they have been loaded.
 */
export function findCatalog(scenario: unknown, source?: { readonly path: string }): Catalog {
  const used = [valueAt(scenario, ["use"])].flat().flatMap((path) => (typeof path === "string" && runFile(path)) || []);
  const own = findCodeFile(scenario) ?? (source !== undefined && fileKind(source.path) === "code" ? source.path : []);
  return createCatalog([own, used].flat().flatMap((path) => (existsSync(path) ? realpathSync(path) : [])));
}

/** The catalog with which a run was made. */
export function findRunCatalog({ scenario, source }: Pick<RunResult, "scenario" | "source">): Catalog {
  return findCatalog(scenario, source);
}

let latest:
  | { readonly packs: readonly Pack[]; readonly definitions: readonly Definition[]; readonly catalog: Catalog }
  | undefined;

/** @param files  Real paths of code files whose definitions it has. */
export function createCatalog(files: readonly string[] = []): Catalog {
  const definitions = listDefinitions(files);
  const packs = listBuiltInPacks();
  if (latest?.packs !== packs || !haveSameItems(latest.definitions, definitions))
    latest = { packs, definitions, catalog: buildCatalog(packs, definitions) };
  return latest.catalog;
}

export function buildCatalog(builtIn: readonly Pack[], definitions: readonly Definition[] = []): Catalog {
  const code = indexDefinitions(definitions);
  const packs = [...builtIn, ...(code.pack.values() as Iterable<Pack>)];
  const parts = {
    packs,
    programs: listParts(packs.flatMap(({ programs = [] }) => programs)),
    workloads: listParts(packs.flatMap(({ workloads = [] }) => workloads)),
    finals: packs.flatMap(({ finals = [] }) => finals),
    devices: packs.flatMap(({ device, protocols = [] }) => [
      ...(device ? [device] : []),
      ...protocols.flatMap(({ services }) => services),
    ]),
    decoders: packs.toReversed().flatMap(({ decoders = [] }) => decoders),
    leases: packs.flatMap(({ leases = [] }) => leases),
    checkers: listCheckers(packs),
  };
  const implicitRules = [
    ...new Set([
      ...UNASKED_RULES,
      ...SERVICE_ANALYSIS.damageRules,
      ...parts.workloads.flatMap(({ rules = [] }) => rules),
    ]),
  ];
  const names = {
    programs: new Map(parts.programs.map((program) => [program.name, program])),
    workloads: new Map(parts.workloads.map((one) => [one.name, { ...knownCode(one), states: one.states ?? {} }])),
    checks: new Map(
      [...implicitRules, ...parts.checkers].map((checker) => [checker.name, boundKind(checker) ?? "none"]),
    ),
    metrics: listMetrics(packs, parts.checkers),
    finals: new Map(parts.finals.map((kind) => [kind.key, kind])),
    devices: parts.devices,
    protocols: packs.flatMap(({ protocols = [] }) => protocols.map(({ name }) => name)),
  };
  return {
    ...parts,
    analysis: SERVICE_ANALYSIS,
    unaskedRules: UNASKED_RULES,
    implicitRules,
    adaptRule: adaptChecker,
    code,
    names: withCode(names, code),
    faultKinds: findFaultKinds(builtIn, [...code.fault.values()]),
  };
}

function listMetrics(packs: readonly Pack[], rules: readonly Checker[]): Map<string, MetricDefinition> {
  const sources = [...packs.flatMap(({ meters = [] }) => meters), ...rules];
  return new Map(sources.flatMap(({ metrics = {} }) => Object.entries(metrics)));
}

let withoutProject: FaultKinds | undefined;

/** Equal kinds give the same object, whose schema is then built once. */
function findFaultKinds(builtIn: readonly Pack[], ofProject: readonly object[]): FaultKinds {
  const kinds = new FaultKinds({ ofPacks: builtIn.flatMap(({ faults = [] }) => faults), ofProject });
  const known = [withoutProject, latest?.catalog.faultKinds].find((one) => one && haveSameItems(one.all, kinds.all));
  if (ofProject.length === 0) withoutProject = known ?? kinds;
  return known ?? kinds;
}

function haveSameItems<Item>(first: readonly Item[], second: readonly Item[]): boolean {
  return first.length === second.length && first.every((item, i) => item === second[i]);
}

/** In the order of their names; a later pack's part hides an earlier one of its name. */
function listParts<Part extends { readonly name: string }>(all: readonly Part[]): Part[] {
  return [...new Map(all.map((part) => [part.name, part])).values()].sort((a, b) => (a.name < b.name ? -1 : 1));
}

function listCheckers(packs: readonly Pack[]): Checker[] {
  const number = ({ invariant }: Checker): string => (invariant === "" ? "~" : invariant);
  const ofPacks = listParts(packs.flatMap(({ checkers = [] }) => checkers));
  const rules = [...ENGINE_RULES.filter((one) => !ofPacks.some(({ name }) => name === one.name)), ...ofPacks];
  rules.sort((a, b) => (number(a) < number(b) ? -1 : number(a) > number(b) ? 1 : 0));
  const caveats = packs.flatMap((pack) => pack.caveats ?? []);
  return [...rules.map((rule) => caveats.reduce(withCaveat, rule)), SERVICE_ANALYSIS.errorRule];
}

function withCaveat(checker: Checker, caveat: Caveat): Checker {
  const { rules, assumptions, triggers = [], isPromised, scopes, watch } = caveat;
  if (!rules.includes(checker.name)) return checker;
  return {
    ...checker,
    ...(scopes && { scopes }),
    ...(assumptions && { assumptions: [...(checker.assumptions ?? []), ...assumptions] }),
    triggers: [...checker.triggers, ...triggers],
    premises: (run) => (isPromised?.(run) === true ? undefined : checker.premises?.(run)),
    create(context) {
      const before = watch?.(context);
      const fold = checker.create(context);
      if (before === undefined) return fold;
      const on = fold.on.bind(fold);
      fold.on = (record) => {
        before(record);
        on(record);
      };
      return fold;
    },
  };
}
