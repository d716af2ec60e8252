// The calls by which a project gives its code names for scenario files. `definitions.ts` says which scenarios see them.
import { z } from "zod";
import { adaptChecker, type Checker } from "../packs/compat.ts";
import type { Program } from "../ports/node.ts";
import type { Pack } from "../lab/pack/pack.ts";
import type { AnyProgram, ProgramDefinition } from "../lab/pack/program.ts";
import type { Workload } from "../lab/pack/workload.ts";
import { explainIssues } from "../lab/scenario/explain.ts";
import { ScenarioError } from "../lab/scenario/problems.ts";
import { knownCode } from "../lab/scenario/validate.ts";
import { define } from "../lab/scenario/definitions.ts";
import type { Decoder } from "../trace/decoder.ts";

/** Lets every scenario of this process name a program under `program`. Returns the program. */
export function registerProgram<Config>(program: Program<Config>): Program<Config> {
  define({ kind: "program", name: program.name, code: program });
  return program;
}

/** Lets every scenario of this process name a workload under `kind`. Returns the workload. */
export function registerWorkload(workload: Workload): Workload {
  define({ kind: "workload", name: workload.name, code: workload });
  return workload;
}

/** Lets every scenario of this process list a rule under `checks`, by its name. Returns the rule. */
export function registerChecker(checker: Checker): Checker {
  define({ kind: "checker", name: checker.name, code: checker });
  return checker;
}

/** A pack as a project writes it. */
export interface PackDefinition extends Omit<
  Pack,
  "programs" | "checkers" | "decoders" | "leases" | "readLockBaseline"
> {
  /** Programs themselves, or definitions that also declare settings, states and records. */
  readonly programs?: readonly (AnyProgram | ProgramDefinition)[];
  readonly checkers?: readonly Checker[];
  /** Without `describe`, the timeline shows the size of each segment. */
  readonly decoders?: readonly (Omit<Decoder, "describe"> & Partial<Pick<Decoder, "describe">>)[];
}

/**
 * Registers the programs, faults, rules and protocols of one subject, for the scenarios that use or import the calling
 * file. If Faultline did not load that file, as in a test, they apply to all scenarios of the process. `checks: all`
 * includes its rules where their `needs` are met. A later pack of the same name replaces it.
 *
 * @throws {ScenarioError} for an unknown key, or a part without a name.
 */
export function definePack(definition: PackDefinition): Pack {
  validate(definition);
  const { programs = [], checkers = [], decoders = [] } = definition;
  const pack = {
    ...definition,
    programs: programs.map(toDefinition),
    checkers: checkers.map(adaptChecker),
    decoders: decoders.map(toDecoder),
  };
  define({ kind: "pack", name: pack.name, code: pack, origin: pack.name });
  return pack;
}

function toDecoder(decoder: NonNullable<PackDefinition["decoders"]>[number]): Decoder {
  return decoder.describe === undefined ? { ...decoder, describe: () => undefined } : (decoder as Decoder);
}

function toDefinition(program: AnyProgram | ProgramDefinition): ProgramDefinition {
  if ("load" in program) return program;
  return { name: program.name, ...knownCode(program), load: () => Promise.resolve(program) };
}

/** Scenario files run without a type check. */
function validate(input: unknown): void {
  const any = z.unknown().optional();
  const named = z.array(z.looseObject({ name: z.string().min(1) })).optional();
  const code = z.custom((value) => typeof value === "function", { error: "a function" }).optional();
  const list = z.array(z.unknown()).optional();
  const schema = z.strictObject({
    name: z.string().min(1),
    programs: named,
    workloads: named,
    checkers: named,
    probes: named,
    finals: list,
    faults: list,
    incidents: list,
    caveats: list,
    meters: list,
    protocols: named,
    clientLibraries: named,
    callErrors: any,
    page: any,
    notes: any,
    story: any,
    draws: any,
    device: any,
    drivers: code,
    scriptClient: code,
    decoders: z
      .array(
        z.looseObject({
          protocol: z.string().min(1),
          describe: code,
          readCalls: code,
          readMessages: code,
          readUpgrade: code,
          readValue: code,
        }),
      )
      .optional(),
  } satisfies Record<keyof PackDefinition, z.ZodType>);
  const { error } = schema.safeParse(input);
  if (error === undefined) return;
  const nameOf = (path: readonly PropertyKey[]): string =>
    path.length === 0 ? "The pack" : `"${path.join(".")}" of the pack`;
  throw new ScenarioError(explainIssues(error.issues, { input, schema, nameOf }));
}
