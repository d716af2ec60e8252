// The parts of the engine that the built-in packs may use, beside those of `faultline` and `faultline/pack`. The package does not
// export this file, so these names can change in any release. The architecture test holds that packs import nothing else.
export { findGroup, suggestExemption } from "../lab/checkers/views/calls-view.ts";
export { lastFinalReads } from "../history/client-operation.ts";
export { generalize } from "../lab/checkers/sites.ts";
export { isSought } from "../lab/checkers/checker.ts";
export { Effects } from "../service/calls/effects.ts";
export { faultLog, type FaultLog, type StartedFault } from "../lab/checkers/faults/fault-log.ts";
export { type Impairment, Impairments, impairmentsView } from "../lab/checkers/faults/impairments.ts";
export { findLargest, IDLE } from "../lab/checkers/meter.ts";
export type { OtherRuns, Reading } from "../lab/checkers/other-runs.ts";
export type { RecordFilter } from "../lab/checkers/scope.ts";
export { SUSPENSIONS } from "../lab/checkers/views/suspensions.ts";
export { findUntilMs } from "../lab/pack/workload.ts";
export { ANNOUNCEMENTS, type InferredSteps, inferredStepsView } from "../service/inferred-steps.ts";
export { type Leases, leasesView, maskKey, nameFamily } from "../service/leases.ts";
export { findCommon, learnProfile, OCCURRENCES_MIN } from "../service/profile.ts";
export type { LeaseFamily, Profile, Protection, WriteSite } from "../service/profile.ts";
export { groupBySite, type Site, type SiteCall, SiteIndex } from "../service/sites.ts";
export { findClaimEnd, findKnownEnd, isClaimedAt, isLost } from "../service/task-states.ts";
export { countWhile, Timeline } from "../service/timeline.ts";
export { type Owner, type Work, type WorkView, workView } from "../service/work.ts";
export { orderOnce, servicesOf } from "../sim/faults/service/services.ts";
export { targetSchema } from "../sim/faults/targets.ts";
export { type CallEnds, type CallEvent, nameConnection, nameSession } from "../trace/calls/call.ts";
export { type CallMatcher, type CallPattern, createCallMatcher, parseCallPattern } from "../trace/calls/pattern.ts";
export { nameBinary, nameEnginePacket, nameText } from "../trace/calls/message-names.ts";
export type { Side } from "../trace/calls/message.ts";
export type { Subscriptions } from "../trace/listeners.ts";
export { isBatchPath, readJsonPath } from "../trace/calls/json-path.ts";
export type {
  HeldLease,
  LeaseEvent,
  LeaseKind,
  LeaseMisuse,
  LeaseSource,
  LeaseStep,
  LeaseTerms,
} from "../trace/tasks/lease.ts";
export { foldSteps, type FollowedTasks, type TaskStep, walkBack } from "../trace/tasks/steps.ts";
export { formatLimit } from "../lab/pack/story-log.ts";
export { formatEpoch, formatToken, isClockToken } from "../text/tokens.ts";
export { formatMilliseconds } from "../text/units.ts";
export { isRecord } from "../data/plain.ts";
export type { LongRun } from "../lab/checkers/other-runs.ts";
export { DOUBLED_RATE_MIN } from "../service/recovery/doubled-work.ts";
export { findObstacle } from "../service/recovery/inquiry.ts";
export { RegularWorkCheck } from "../service/recovery/regular-work-check.ts";
export { type CallId, listMaskedIds } from "../trace/calls/call.ts";
export { listAccessedIds } from "../trace/calls/use.ts";
export type { ReactionEvidence, ReactionStep } from "../results/why/reaction-evidence.ts";
export { isProber } from "../lab/checkers/facts.ts";
export { needsWritableSystem } from "../lab/checkers/history/writes.ts";
export { type AuditedStep, type Exchange, type Leaves, nameSubject } from "../history/promises/audit.ts";
export { PROMISES } from "../history/promises/names.ts";
export { type Breach, listBreaches, listReadsOf } from "../history/promises/breaches.ts";
export { readNumber } from "../history/promises/counters.ts";
export { prepareAudit } from "../history/promises/pages.ts";
export { guessReading } from "../history/promises/learn.ts";
export {
  AUDIT_END_POINT,
  type AuditEnd,
  EXCHANGE_POINT,
  type ExchangeFields,
  toExchange,
} from "../lab/checkers/history/audit-log.ts";

// General utilities.
export { crc32 } from "../ports/crc32.ts";
export { plural } from "../text/words.ts";
export { nearest } from "../text/nearest.ts";
export { byCodeUnit } from "../data/plain.ts";
export { decodeUtf8, encodeUtf8 } from "../data/utf8.ts";
export { hashText } from "../data/hash.ts";
export { decodeText } from "../lab/scenario/decode-text.ts";
export { Interner } from "../trace/interner.ts";
export { abortRun, chargeCpu, takeChildTurns } from "../sim/real-processes.ts";
