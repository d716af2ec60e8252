// The calls by which a project gives its code names for scenario files.
import { z } from "zod";
import { adaptChecker, type Checker } from "../../packs/compat.ts";
import type { Program } from "../../system/ports/node.ts";
import type { Pack } from "../pack/pack.ts";
import type { AnyProgram, ProgramDefinition } from "../pack/program.ts";
import type { Workload } from "../pack/workload.ts";
import { explainIssues } from "../scenario/explain.ts";
import { ScenarioError } from "../scenario/problems.ts";
import { registerCode, replaceCode } from "../scenario/registry.ts";
import { knownCode } from "../scenario/validate.ts";

/** Makes a program known to scenarios of this process under its name, and returns it. */
export function registerProgram<Config>(program: Program<Config>): Program<Config> {
  registerCode("program", program);
  return program;
}

/** Makes a workload known to scenarios of this process under its name, and returns it. */
export function registerWorkload(workload: Workload): Workload {
  registerCode("workload", workload);
  return workload;
}

/** Makes a checker known to scenarios of this process under its name, and returns it. */
export function registerChecker(checker: Checker): Checker {
  registerCode("checker", checker);
  return checker;
}

/** A pack as a project writes it. */
export interface PackDefinition extends Omit<Pack, "programs" | "checkers"> {
  /** Programs themselves, or definitions that also declare settings, states and records. */
  readonly programs?: readonly (AnyProgram | ProgramDefinition)[];
  readonly checkers?: readonly Checker[];
}

/**
 * Defines everything about one subject, and makes it known to the scenarios of this process. `checks: all` includes its
 * rules where their `needs` are met. A later pack of the same name replaces it.
 *
 * @throws {ScenarioError} for an unknown key, or a part without a name.
 */
export function definePack(definition: PackDefinition): Pack {
  validate(definition);
  const { programs = [], checkers = [] } = definition;
  const pack = { ...definition, programs: programs.map(toDefinition), checkers: checkers.map(adaptChecker) };
  replaceCode("pack", pack);
  return pack;
}

function toDefinition(program: AnyProgram | ProgramDefinition): ProgramDefinition {
  if ("load" in program) return program;
  return { name: program.name, ...knownCode(program), load: () => Promise.resolve(program) };
}

/** Scenario files run without a type check. */
function validate(input: unknown): void {
  const any = z.unknown().optional();
  const named = z.array(z.looseObject({ name: z.string().min(1) })).optional();
  const list = z.array(z.unknown()).optional();
  const schema = z.strictObject({
    ...{ name: z.string().min(1), programs: named, workloads: named, checkers: named, probes: named },
    ...{ finals: list, faults: list, caveats: list, page: any, notes: any, story: any, draws: any, device: any },
    decoders: z.array(z.looseObject({ protocol: z.string().min(1) })).optional(),
  });
  const { error } = schema.safeParse(input);
  if (error === undefined) return;
  const nameOf = (path: readonly PropertyKey[]): string =>
    path.length === 0 ? "The pack" : `"${path.join(".")}" of the pack`;
  throw new ScenarioError(explainIssues(error.issues, { input, schema, nameOf }));
}
