// The parts of the engine that the built-in packs may use, beside those of `faultline` and `faultline/pack`. The package does not
// export this file, so these names can change in any release. The architecture test holds that packs import nothing else.
export { findGroup, findProgram } from "../lab/checkers/calls/calls-view.ts";
export { Effects } from "../lab/checkers/calls/effects.ts";
export { faultLog, type FaultLog, type StartedFault } from "../lab/checkers/causes/fault-log.ts";
export type { OtherRuns, Reading } from "../lab/checkers/other-runs.ts";
export type { RecordFilter } from "../lab/checkers/scope.ts";
export { SUSPENSIONS } from "../lab/checkers/views/suspensions.ts";
export { type Leases, leasesView } from "../lab/service/leases.ts";
export { servicesOf } from "../sim/faults/services.ts";
export { targetSchema } from "../sim/faults/targets.ts";
export { type CallEvent, nameConnection, nameSession } from "../trace/calls/call.ts";
export { type CallMatcher, type CallPattern, createCallMatcher, parseCallPattern } from "../trace/calls/pattern.ts";
export { findMessageShape } from "../trace/calls/shape.ts";
export type { Subscriptions } from "../trace/listeners.ts";
export { getOrAdd } from "../trace/maps.ts";
export type { UnsentCall } from "../trace/origins.ts";
export type { HeldLease, LeaseEvent, LeaseMisuse, LeaseSource, LeaseStep, LeaseTerms } from "../trace/tasks/lease.ts";
export { formatMilliseconds } from "../trace/units.ts";
