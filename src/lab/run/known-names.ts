import type { Checker } from "../checkers/checker.ts";
import { knownCheckers, packDevices, packPrograms, packWorkloads } from "../packs/packs.ts";
import { registeredCode } from "../scenario/registry.ts";
import type { BoundKind } from "../scenario/check-entries.ts";
import type { Workload } from "../workloads/definition.ts";
import { knownCode, type KnownCode, type KnownNames } from "../scenario/validate.ts";

/** Every name a scenario of this process may use now. */
export function knownNames(): KnownNames {
  const programs = new Map<string, KnownCode>(packPrograms().map((program) => [program.name, program]));
  for (const [name, program] of registeredCode("program")) programs.set(name, knownCode(program));
  const workloads = new Map<string, KnownCode>();
  const known = (workload: Workload): KnownCode => ({ ...knownCode(workload), waits: workload.waits === true });
  // Clients of packs record operations, and no states.
  for (const workload of packWorkloads()) workloads.set(workload.name, { ...known(workload), states: {} });
  for (const [name, workload] of registeredCode("workload")) workloads.set(name, known(workload as Workload));
  return { programs, workloads, checks: checks(), devices: packDevices() };
}

function checks(): KnownNames["checks"] {
  const known = new Map<string, BoundKind>();
  for (const { name, takesBound = false } of knownCheckers()) known.set(name, boundOf(takesBound));
  // Registered checkers may ask for a bound without having said so.
  for (const { name, takesBound } of registeredCode("checker").values() as Iterable<Checker>)
    known.set(name, takesBound === undefined ? "any" : boundOf(takesBound));
  return known;
}

function boundOf(takesBound: NonNullable<Checker["takesBound"]>): BoundKind {
  if (takesBound === "count") return "count";
  return takesBound ? "duration" : "none";
}
