import * as fc from "fast-check";
import { drawingWith } from "../sim/faults/drawing.ts";
import type { GeneratedKind } from "../sim/faults/fault.ts";
import type { FaultKinds } from "../sim/faults/registry.ts";

/** Generators for the definitions of kinds. */
export const drawing = drawingWith(fc);

/**
 * Kinds that a plan draws from when it names none: those of the package that a correct program survives, and that break one of these
 * programs if they break any. Kinds of a project's own are drawn where a plan names them, so that loading another file moves no seed.
 */
export function listGeneratedKinds(programs: ReadonlySet<string>, kinds: FaultKinds): readonly GeneratedKind[] {
  return kinds.builtIn.flatMap(({ draws, program }) =>
    typeof draws === "string" || draws.onlyNamed !== undefined || (program !== undefined && !programs.has(program))
      ? []
      : [draws],
  );
}

/** Definition for drawing a fault kind; `undefined` if it cannot be drawn. */
export function findGeneratedKind(name: string, kinds: FaultKinds): GeneratedKind | undefined {
  const draws = kinds.find(name)?.draws;
  return typeof draws === "string" ? undefined : draws;
}
