import "../../../src/lab/catalog/catalog.ts";
import { builtInFaultKinds, faultSchemaOf } from "../../../src/sim/faults/registry.ts";

/** The kinds of the engine and of the built-in packs. */
export const FAULT_KINDS = builtInFaultKinds();
export const faultSchema = faultSchemaOf(FAULT_KINDS);
