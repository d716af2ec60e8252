// An import of this file adds all built-in packs to the catalog.
import { PACKS } from "../packs/list.ts";
import { FaultKinds } from "../sim/faults/registry.ts";
import { setAllPacks } from "./built-in-packs.ts";

setAllPacks(PACKS);

/** The package's own kinds of faults. */
export const BUILT_IN_FAULTS = new FaultKinds({ ofPacks: PACKS.flatMap(({ faults = [] }) => faults) });
