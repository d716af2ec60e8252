// The meaning of a scenario's names in its catalog.
import { joinSoftware } from "../../results/result.ts";
import type { Decoder } from "../../trace/decoder.ts";
import type { LeaseSource } from "../../trace/tasks/lease.ts";
import type { Device, FinalKind, Pack } from "./pack.ts";
import type { Checker } from "../checkers/checker.ts";
import type { AnyProgram, LoadContext, ProgramDefinition } from "./program.ts";
import type { Workload } from "./workload.ts";
import type { Scenario } from "../scenario/model.ts";

declare module "../scenario/model.ts" {
  interface Catalog {
    /** The built-in ones first. */
    readonly packs: readonly Pack[];
    readonly programs: readonly ProgramDefinition[];
    readonly workloads: readonly Workload[];
    readonly finals: readonly FinalKind[];
    readonly devices: readonly Device[];
    /** Those of the project are tried first. */
    readonly decoders: readonly Decoder[];
    readonly leases: readonly (() => LeaseSource)[];
    /** Rules of the engine and of all packs in the order of their numbers, each with its caveats. */
    readonly checkers: readonly Checker[];
    /** @internal Rules that judge every run unasked, and that `all` therefore leaves out. A scenario may still list them. */
    readonly unaskedRules: readonly Checker[];
    /** @internal Those, and the rules that workloads bring with them. */
    readonly implicitRules: readonly Checker[];
    /** @internal Turns a rule of the project into a rule of the engine. */
    adaptRule(rule: never): Checker;
  }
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
  const { catalog } = scenario;
  return [...catalog.code.checker]
    .filter(([name]) => names.includes(name))
    .map(([, rule]) => catalog.adaptRule(rule as never));
}

/** The definition of a pack's program, unless the project has a program of that name. */
export function findDefinition(scenario: Scenario, name: string): ProgramDefinition | undefined {
  return scenario.catalog.code.program.has(name)
    ? undefined
    : scenario.catalog.programs.find((one) => one.name === name);
}

/** Loads the program that a scenario names. */
export async function loadProgram(scenario: Scenario, name: string, context: LoadContext): Promise<AnyProgram> {
  const program = (await findDefinition(scenario, name)?.load(context)) ?? scenario.catalog.code.program.get(name);
  if (program === undefined) throw new RangeError(`Unknown program "${name}".`);
  return program as AnyProgram;
}

/** The installed software that a group runs, such as `PostgreSQL 15.18`. */
export async function findSoftware(scenario: Scenario, group: Scenario["nodes"][number]): Promise<string | undefined> {
  return group.run === undefined
    ? findDefinition(scenario, group.program)?.findSoftware?.(group.config, group)
    : undefined;
}

/** The installed software of all groups in one text, which is empty for none. The digests of a scenario depend on it. */
export async function describeSoftware(scenario: Scenario): Promise<string> {
  return joinSoftware(await Promise.all(scenario.nodes.map((group) => findSoftware(scenario, group))));
}

export function findWorkload(scenario: Scenario, name: string): Workload {
  const found = scenario.catalog.code.workload.get(name) ?? scenario.catalog.workloads.find((one) => one.name === name);
  if (found === undefined) throw new RangeError(`Unknown workload "${name}".`);
  return found as Workload;
}

/** True if a node may run code that the project gives as an object. Unlike a file, that can share variables with a test. */
export function runsSharedCode({ nodes, workload, catalog: { code } }: Scenario): boolean {
  return (
    nodes.some(({ program }) => code.program.has(program)) ||
    workload.some(({ kind }) => code.workload.has(kind)) ||
    code.pack.size > 0
  );
}

/** True if code from outside this package writes or reads records itself. The file of a program does neither: its process does. */
export function sharesRecordsWithProject(scenario: Scenario): boolean {
  const hasClient = scenario.workload.some(({ client }) => client !== undefined);
  const hasRule = listedRules(scenario).some((name) => scenario.catalog.code.checker.has(name));
  return hasClient || hasRule || runsSharedCode(scenario);
}

/** True if code from outside this package takes part in the runs of a scenario. */
export function runsProjectCode(scenario: Scenario): boolean {
  const runsFile = [...scenario.nodes, ...scenario.workload, ...scenario.finally].some(({ run }) => run !== undefined);
  return runsFile || sharesRecordsWithProject(scenario);
}

/** True if the project's code or installed software takes part. One event of those can compute for any time. */
export function runsForeignCode(scenario: Scenario): boolean {
  const isInstalled = scenario.nodes.some(
    ({ program }) => findDefinition(scenario, program)?.findSoftware !== undefined,
  );
  return isInstalled || runsProjectCode(scenario);
}
