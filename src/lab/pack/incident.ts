import type { Arbitrary } from "fast-check";
import type { Drawing } from "../../sim/faults/drawing.ts";
import type { Plain } from "../../data/plain.ts";
import type { Micros } from "../../trace/record.ts";
import { formatDuration } from "../../text/units.ts";

/** A fault before its name. */
export type Draft = Readonly<Record<string, Plain>> & { readonly kind: string };

/** From when until when a fault lasts, and what it costs. */
export interface Cost {
  readonly from: Micros;
  readonly to: Micros;
  readonly takesDown: number;
  readonly endangersQuorum: boolean;
}

/** Faults that belong together, and what they cost. */
export interface Drafted {
  readonly drafts: readonly Draft[];
  readonly cost: Cost;
}

/** Generators for incidents. */
export interface IncidentDrawing extends Drawing {
  /** A start that leaves so many µs before everything heals. */
  readonly moment: (length: Micros) => Arbitrary<Micros>;
  /** Whole milliseconds, in µs. */
  readonly lengths: (minMs: number, maxMs: number) => Arbitrary<Micros>;
  /** When everything heals. */
  readonly last: Micros;
  /** Nodes that may not forget: see {@link PackDraws.stores}. */
  readonly stores: readonly string[];
}

/** Builds an optional fault with a start and an end, as a part of a generated incident. */
export function lasting(kind: string, whom: Readonly<Record<string, Plain>>, from: Micros, to: Micros): Draft {
  return { kind, ...whom, at: formatDuration(from), until: formatDuration(to), optional: true };
}
