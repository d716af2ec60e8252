import { registeredCode } from "../scenario/registry.ts";
import { boundKind, knownCode, withCode, type KnownNames } from "../scenario/validate.ts";
import { knownCheckers, packDevices, packPrograms, packWorkloads, packFinals } from "./catalog.ts";

/** Every name that a scenario of this process may use now. */
export function knownNames(): KnownNames {
  return withCode(packNames(), registeredCode);
}

/** The names that the engine and the packs define. */
export function packNames(): KnownNames {
  return {
    programs: new Map(packPrograms().map((program) => [program.name, program])),
    workloads: new Map(
      packWorkloads().map((workload) => [workload.name, { ...knownCode(workload), states: workload.states ?? {} }]),
    ),
    checks: new Map(knownCheckers().map((checker) => [checker.name, boundKind(checker) ?? "none"])),
    finals: new Map(packFinals().map((kind) => [kind.key, kind])),
    devices: packDevices(),
  };
}
