import { z } from "zod";
import type { Plain } from "../../data/plain.ts";
import { listContradictions } from "./contradictions.ts";
import type { CommonSpec, Contradiction, FaultKind } from "./fault.ts";
import * as own from "./kinds.ts";

/** Kinds that packs add to the types of scenarios, by declaration merging. */
// eslint-disable-next-line @typescript-eslint/no-empty-object-type -- Its members are declared elsewhere.
export interface PackFaults {}

type AnyOwn = (typeof own)[keyof typeof own] | PackFaults[keyof PackFaults];

/** Seeds generate kinds by their index, so these keep theirs. Those of packs follow, then newer ones. */
const FIRST: readonly AnyOwn[] = [
  own.partition,
  own.flap,
  own.delay,
  own.jitter,
  own.loss,
  own.burstLoss,
  own.bandwidth,
  own.queueLimit,
  own.corrupt,
  own.duplicate,
  own.reorder,
  own.hold,
  own.release,
  own.blackhole,
  own.skew,
  own.step,
  own.strobe,
  own.freeze,
  own.smear,
  own.leapSecond,
  own.wrongAtBoot,
  own.drift,
  own.crash,
  own.kill,
  own.restart,
  own.rollingRestart,
  own.restartLoop,
  own.slow,
  own.pause,
  own.wipe,
  own.diskSlow,
  own.diskLoseUnsynced,
  own.diskTornWrite,
  own.diskStuck,
  own.diskFull,
  own.diskFsyncFails,
  own.diskReadOnly,
  own.bitRot,
  own.sharedDisk,
  own.order,
];

const LATER = Object.values(own).filter((kind) => !FIRST.includes(kind));

export type FaultSpec = z.output<AnyOwn["schema"]>;
export type FaultText = z.input<AnyOwn["schema"]>;

export type AnyKind = FaultKind<never>;

/** The kinds of faults that a scenario can name. */
export class FaultKinds {
  /** The package's own kinds, in the order in which seeds generate them. */
  readonly builtIn: readonly AnyKind[];
  /** The package's own kinds first. */
  readonly all: readonly AnyKind[];
  readonly #byName: ReadonlyMap<string, AnyKind>;

  constructor({ ofPacks = [], ofProject = [] }: Partial<Record<"ofPacks" | "ofProject", readonly object[]>> = {}) {
    this.builtIn = [...FIRST, ...ofPacks, ...LATER] as readonly AnyKind[];
    this.all = [...this.builtIn, ...(ofProject as readonly AnyKind[])];
    this.#byName = new Map(this.all.map((one) => [one.kind, one]));
  }

  find(name: string): AnyKind | undefined {
    return this.#byName.get(name);
  }

  /** The kind of a parsed fault, ready to take it. */
  of<Spec extends CommonSpec>(spec: Spec): FaultKind<Spec> {
    return this.find(spec.kind) as unknown as FaultKind<Spec>;
  }

  /** A parsed fault as it would be written, defaults included; its schema reads it back as it was. */
  write(spec: FaultSpec): Plain {
    return JSON.parse(JSON.stringify(z.encode(this.of(spec).schema, spec))) as Plain;
  }

  /** Faults that cannot both be meant, and faults that cannot be meant at all. Paths start at the list. */
  findContradictions(faults: readonly FaultSpec[]): Contradiction[] {
    return listContradictions(faults.map((spec) => ({ spec, kind: this.find(spec.kind) as AnyKind })));
  }
}

/** The kinds that act on any program. */
export const ENGINE_FAULTS = new FaultKinds();

/** A fault of one of these kinds as plain data: durations in text outside, in integer µs inside; roles stay names. */
export function createFaultSchema(all: readonly AnyKind[]): z.ZodType<FaultSpec, FaultText> {
  const schemas = all.map(({ schema }) => schema) as unknown as readonly [AnyOwn["schema"]];
  return z.discriminatedUnion("kind", schemas);
}

export const faultSchema = createFaultSchema(ENGINE_FAULTS.all);

/** For a generated fault: the first of `crash-1`, `crash-2` and so on that is not taken. */
export function findFreeId(kind: string, taken: ReadonlySet<string>): string {
  let number = 1;
  while (taken.has(`${kind}-${number}`)) number++;
  return `${kind}-${number}`;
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
