import { z } from "zod";
import type { Plain } from "../../trace/plain.ts";
import { listContradictions } from "./contradictions.ts";
import type { CommonSpec, Contradiction, FaultKind } from "./fault.ts";
import * as own from "./kinds.ts";

/** Kinds that packs add to the types of scenarios, by declaration merging. */
// eslint-disable-next-line @typescript-eslint/no-empty-object-type -- Its members are declared elsewhere.
export interface PackFaults {}

type AnyOwn = (typeof own)[keyof typeof own] | PackFaults[keyof PackFaults];

/** Seeds generate kinds by their index, so these keep theirs. Those of packs follow, then newer ones. */
const FIRST: readonly AnyOwn[] = [
  ...[own.partition, own.flap],
  ...[own.delay, own.jitter, own.loss, own.burstLoss, own.bandwidth, own.queueLimit],
  ...[own.corrupt, own.duplicate, own.reorder, own.hold, own.release, own.blackhole],
  ...[own.skew, own.step, own.strobe, own.freeze, own.smear, own.leapSecond, own.wrongAtBoot, own.drift],
  ...[own.crash, own.kill, own.restart, own.rollingRestart, own.restartLoop, own.slow, own.pause, own.wipe],
  ...[own.diskSlow, own.diskLoseUnsynced, own.diskTornWrite, own.diskStuck],
  ...[own.diskFull, own.diskFsyncFails, own.diskReadOnly, own.bitRot, own.sharedDisk],
  ...[own.order],
];

const LATER = Object.values(own).filter((kind) => !FIRST.includes(kind));

export type FaultSpec = z.output<AnyOwn["schema"]>;
export type FaultText = z.input<AnyOwn["schema"]>;

type AnyKind = FaultKind<never>;
let builtIn = [...FIRST, ...LATER] as unknown as readonly AnyKind[];
/** Kinds that projects define, by their names, each with its file. */
const defined = new Map<string, { readonly kind: AnyKind; readonly place: string }>();

/** Adds the kinds of the built-in packs. */
export function setPackFaults(kinds: readonly Pick<AnyKind, "kind">[]): void {
  builtIn = [...FIRST, ...kinds, ...LATER] as unknown as readonly AnyKind[];
}

/** The package's own kinds, in the order in which seeds generate them. */
export function builtInFaultKinds(): readonly AnyKind[] {
  return builtIn;
}

/**
 * Registers a kind for scenarios of this process. A file that is loaded again replaces its own kinds. A project's kind
 * hides a built-in one of its name that is newer than version 0.2.
 *
 * @param place  File that defines it.
 * @returns false if the package or another file has a kind with this name.
 */
export function addFaultKind(kind: AnyKind, place: string): boolean {
  const isReserved = builtIn.some((one) => one.kind === kind.kind && one.since === undefined);
  if (isReserved || (defined.get(kind.kind)?.place ?? place) !== place) return false;
  defined.set(kind.kind, { kind, place });
  return true;
}

/** Every kind that is known now: the package's own first. */
export function knownFaultKinds(): readonly AnyKind[] {
  return [...builtIn.filter(({ kind }) => !defined.has(kind)), ...[...defined.values()].map(({ kind }) => kind)];
}

/** A fault of one of these kinds as plain data: durations in text outside, in integer µs inside; roles stay names. */
export function createFaultSchema(all: readonly AnyKind[]): z.ZodType<FaultSpec, FaultText> {
  const schemas = all.map(({ schema }) => schema) as unknown as readonly [AnyOwn["schema"]];
  return z.discriminatedUnion("kind", schemas);
}

/** {@link createFaultSchema} the kinds that act on any program. */
export const faultSchema = createFaultSchema(knownFaultKinds());

/** The kind of a parsed fault, ready to take it. */
export function findKind<Spec extends CommonSpec>(spec: Spec): FaultKind<Spec> {
  return faultKind(spec.kind) as unknown as FaultKind<Spec>;
}

export function faultKind(name: string): AnyKind | undefined {
  return defined.get(name)?.kind ?? builtIn.find(({ kind }) => kind === name);
}

/** A parsed fault as it would be written, defaults included; its schema reads it back as it was. */
export function writeFault(spec: FaultSpec): Plain {
  return JSON.parse(JSON.stringify(z.encode(findKind(spec).schema, spec))) as Plain;
}

/** Faults that cannot both be meant, and faults that cannot be meant at all. Paths start at the list. */
export function findContradictions(faults: readonly FaultSpec[]): Contradiction[] {
  return listContradictions(faults.map((spec) => ({ spec, kind: findKind(spec) as unknown as AnyKind })));
}

/** The faults, each with an id: its own, or its kind, numbered from the second on. */
export function withFaultIds(faults: readonly FaultSpec[]): readonly (FaultSpec & { readonly id: string })[] {
  const used = new Set(faults.map((fault) => fault.id));
  return faults.map((fault) => {
    if (fault.id !== undefined) return { ...fault, id: fault.id };
    let id: string = fault.kind;
    for (let n = 2; used.has(id); n++) id = `${fault.kind}-${n}`;
    used.add(id);
    return { ...fault, id };
  });
}
