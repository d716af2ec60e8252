import { BUILT_IN_FAULTS } from "../../../src/catalog/all-packs.ts";
import { createFaultSchema } from "../../../src/sim/faults/registry.ts";

/** The kinds of the engine and of the built-in packs. */
export const FAULT_KINDS = BUILT_IN_FAULTS.all;
export const faultSchema = createFaultSchema(FAULT_KINDS);
