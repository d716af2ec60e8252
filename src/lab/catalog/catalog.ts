// Everything that scenarios can name: the built-in packs, packs of the project, and the rules that judge any program.
import { adaptChecker, type Checker as ProjectChecker } from "../../packs/compat.ts";
import { PACKS } from "../../packs/list.ts";
import { setPackFaults } from "../../sim/faults/registry.ts";
import type { Decoder } from "../../trace/decoder.ts";
import { joinSoftware } from "../../trace/result.ts";
import { recovers } from "../checkers/calls/recovers.ts";
import { requestsEnd } from "../checkers/calls/requests-end.ts";
import type { Checker } from "../checkers/checker.ts";
import { linearizable } from "../checkers/history/linearizable.ts";
import { monotonicReads } from "../checkers/history/monotonic-reads.ts";
import { readYourWrites } from "../checkers/history/read-your-writes.ts";
import { noUncaughtException } from "../checkers/no-uncaught-exception.ts";
import type { Caveat, Device, Pack, FinalKind } from "../pack/pack.ts";
import type { AnyProgram, LoadContext, ProgramDefinition } from "../pack/program.ts";
import type { Workload } from "../pack/workload.ts";
import type { Scenario } from "../scenario/model.ts";
import { codeOf, registeredCode } from "../scenario/registry.ts";
import { setPathSettings } from "../scenario/run-files.ts";

setPackFaults(PACKS.flatMap(({ faults = [] }) => faults));
setPathSettings((program) => packPrograms().find(({ name }) => name === program)?.paths);

const ENGINE_RULES = [linearizable, monotonicReads, readYourWrites, requestsEnd, recovers];

/** Every pack that is known now: the built-in ones first. */
export function knownPacks(): readonly Pack[] {
  return [...PACKS, ...(registeredCode("pack").values() as Iterable<Pack>)];
}

/** Parts of all packs in the order of their names; a later pack's part hides an earlier one of its name. */
function partsOf<Part extends { readonly name: string }>(parts: (pack: Pack) => readonly Part[] | undefined): Part[] {
  const all = knownPacks().flatMap((pack) => parts(pack) ?? []);
  return [...new Map(all.map((part) => [part.name, part])).values()].sort((a, b) => (a.name < b.name ? -1 : 1));
}

export function packPrograms(): ProgramDefinition[] {
  return partsOf(({ programs }) => programs);
}

export function packWorkloads(): Workload[] {
  return partsOf(({ workloads }) => workloads);
}

export function packFinals(): FinalKind[] {
  return knownPacks().flatMap(({ finals = [] }) => finals);
}

export function packDevices(): Device[] {
  return knownPacks().flatMap(({ device }) => device ?? []);
}

/** Decoders of all packs; those of the project are tried first. */
export function knownDecoders(): Decoder[] {
  return knownPacks()
    .toReversed()
    .flatMap(({ decoders = [] }) => decoders);
}

/** Rules of the engine and of all packs in the order of their numbers, each with its caveats. */
export function knownCheckers(): readonly Checker[] {
  const number = ({ invariant }: Checker): string => (invariant === "" ? "~" : invariant);
  const ofPacks = partsOf(({ checkers }) => checkers);
  const rules = [...ENGINE_RULES.filter((one) => !ofPacks.some(({ name }) => name === one.name)), ...ofPacks];
  rules.sort((a, b) => (number(a) < number(b) ? -1 : number(a) > number(b) ? 1 : 0));
  const caveats = knownPacks().flatMap((pack) => pack.caveats ?? []);
  return [...rules.map((rule) => caveats.reduce(withCaveat, rule)), noUncaughtException];
}

function withCaveat(checker: Checker, { rules, triggers = [], isPromised, scopes, watch }: Caveat): Checker {
  if (!rules.includes(checker.name)) return checker;
  return {
    ...checker,
    ...(scopes && { scopes }),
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

/** Names of the rules that a scenario lists, `all` included. */
export function listedRules({ checks }: Scenario): string[] {
  return [checks].flat().flatMap((entry) => {
    if (typeof entry === "string") return entry;
    return Object.entries(entry).map(([name, given]) => ("name" in given ? given.name : name));
  });
}

/** The project's rules that a scenario lists. */
export function projectCheckers(scenario: Scenario): Checker[] {
  const names = listedRules(scenario);
  const all = [...codeOf(scenario, "checker").values()] as ProjectChecker[];
  return all.filter(({ name }) => names.includes(name)).map(adaptChecker);
}

/** The definition of a pack's program, unless the project has a program of that name. */
export function findDefinition(scenario: Scenario, name: string): ProgramDefinition | undefined {
  return codeOf(scenario, "program").has(name) ? undefined : packPrograms().find((one) => one.name === name);
}

/** Loads the program that a scenario names. */
export async function loadProgram(scenario: Scenario, name: string, context: LoadContext): Promise<AnyProgram> {
  const program = (await findDefinition(scenario, name)?.load(context)) ?? codeOf(scenario, "program").get(name);
  if (program === undefined) throw new RangeError(`Unknown program "${name}".`);
  return program as AnyProgram;
}

/** The installed software that a group runs, such as `PostgreSQL 15.18`. */
export async function findSoftware(scenario: Scenario, group: Scenario["nodes"][number]): Promise<string | undefined> {
  return group.run === undefined ? findDefinition(scenario, group.program)?.findSoftware?.(group.config) : undefined;
}

/** The installed software of all groups in one text, which is empty for none. The digests of a scenario depend on it. */
export async function describeSoftware(scenario: Scenario): Promise<string> {
  return joinSoftware(await Promise.all(scenario.nodes.map((group) => findSoftware(scenario, group))));
}

export function findWorkload(scenario: Scenario, name: string): Workload {
  const found = codeOf(scenario, "workload").get(name) ?? packWorkloads().find((one) => one.name === name);
  if (found === undefined) throw new RangeError(`Unknown workload "${name}".`);
  return found as Workload;
}

/** True if a scenario names a program, workload or rule that the project defines in code. */
export function namesProjectCode(scenario: Scenario): boolean {
  return (
    scenario.nodes.some(({ program }) => codeOf(scenario, "program").has(program)) ||
    scenario.workload.some(({ kind }) => codeOf(scenario, "workload").has(kind)) ||
    listedRules(scenario).some((name) => codeOf(scenario, "checker").has(name))
  );
}

/** True if code from outside this package takes part in the runs of a scenario. */
export function runsProjectCode(scenario: Scenario): boolean {
  const runsFile = [...scenario.nodes, ...scenario.workload, ...scenario.finally].some(({ run }) => run !== undefined);
  return runsFile || namesProjectCode(scenario) || registeredCode("pack").size > 0;
}
