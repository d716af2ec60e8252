import type { Checker } from "../checkers/checker.ts";
import { noUncaughtException } from "../checkers/no-uncaught-exception.ts";
import type { ProgramDefinition } from "../programs/definition.ts";
import { registerCode, registeredCode } from "../scenario/registry.ts";
import type { Workload } from "../workloads/definition.ts";
import { ha } from "./ha/ha.ts";
import type { Device, Pack } from "./pack.ts";
import { receipts } from "./receipts/receipts.ts";

/** The package's own packs. Seeds draw incidents by their place, so packs keep theirs. */
const OWN: readonly Pack[] = [receipts, ha];

/** Makes a pack known to scenarios of this process, and returns it. */
export function registerPack(pack: Pack): Pack {
  registerCode("pack", pack);
  return pack;
}

/** Every pack that is known now: the package's own first. */
export function knownPacks(): readonly Pack[] {
  return [...OWN, ...(registeredCode("pack").values() as Iterable<Pack>)];
}

const byName = (a: { readonly name: string }, b: { readonly name: string }): number => (a.name < b.name ? -1 : 1);

/** Programs of all packs, in the order of their names. */
export function packPrograms(): ProgramDefinition[] {
  return knownPacks()
    .flatMap(({ programs = [] }) => programs)
    .sort(byName);
}

/** Workloads of all packs, in the order of their names. */
export function packWorkloads(): Workload[] {
  return knownPacks()
    .flatMap(({ workloads = [] }) => workloads)
    .sort(byName);
}

/** Devices of all packs. */
export function packDevices(): Device[] {
  return knownPacks().flatMap(({ device }) => device ?? []);
}

/** Rules of all packs in the order of their numbers, and the one that every run obeys. */
export function knownCheckers(): readonly Checker[] {
  const place = ({ invariant }: Checker): string => (invariant === "" ? "~" : invariant);
  const rules = knownPacks().flatMap(({ checkers = [] }) => checkers);
  return [...rules.sort((a, b) => (place(a) < place(b) ? -1 : place(a) > place(b) ? 1 : 0)), noUncaughtException];
}
