// `faultline/fast-check`: generated faults, and properties whose runs are scripts.
export { faultPlans, flaps, partitions, skews } from "./arbitraries.ts";
export type { FaultPlanOptions, FlapRange, PlanKind, SkewRange } from "./arbitraries.ts";
export { simulateProperty } from "./simulate-property.ts";
export type { PropertyOptions } from "./simulate-property.ts";
