import "../../../src/lab/catalog/catalog.ts";
import { builtInFaultKinds, createFaultSchema } from "../../../src/sim/faults/registry.ts";

/** The kinds of the engine and of the built-in packs. */
export const FAULT_KINDS = builtInFaultKinds();
export const faultSchema = createFaultSchema(FAULT_KINDS);
