// `faultline/pack`: parts of the engine for the packs of a project, beside those of `faultline` itself. Every name here is public.
// A name that only a built-in pack needs belongs in `internal.ts`.
export { describeValue } from "../history/linearizability/model.ts";
export { aboutComponents, completeFold, needsFault } from "../lab/checkers/checker.ts";
export { declaresComponent, mayUseComponent } from "../lab/checkers/facts.ts";
export type { FaultFacts, NodeFacts, RunFacts } from "../lab/checkers/facts.ts";
export { CLIENT_CALL_TRIGGERS, type HistoryKind, recordsAs, valueOf } from "../lab/checkers/history/history-kinds.ts";
export { SEES_ALL_WRITES } from "../lab/checkers/history/overwritten-reads.ts";
export type { Meter, MeterFold, MetricValue, MetricValues } from "../lab/checkers/meter.ts";
export type { Scope } from "../lab/checkers/scope.ts";
export { reportStep, type WrongStep } from "../lab/checkers/wrong-step.ts";
export { ClockRates } from "../lab/checkers/views/clock-rates.ts";
export { describeOpenObligation, type Deadline, type Ticks } from "../lab/checkers/views/deadlines.ts";
export { MILD_ANSWER_DELAY, Onsets, disturbedBy } from "../lab/checkers/views/disturbances.ts";
export { disturbanceLog, type DisturbanceLog } from "../lab/checkers/views/disturbance-log.ts";
export { membershipView } from "../lab/checkers/views/membership-view.ts";
export type { VersionedProgram } from "../sim/process/node-world.ts";
export { NODES, type NodeWorld } from "../lab/checkers/views/node-world.ts";
export { neighbourhoodsView, type Neighbourhoods } from "../lab/checkers/faults/neighbourhoods.ts";
export type { Views } from "../lab/checkers/views/views.ts";
export type { Drawing } from "../sim/faults/drawing.ts";
export { type Draft, type Drafted, type IncidentDrawing, lasting } from "../lab/pack/incident.ts";
export type {
  IncidentKind,
  IncidentLength,
  IncidentParts,
  IncidentRemedies,
  PackIncident,
} from "../lab/pack/incident-kind.ts";
export type { Chapter, FinalConfig, FinalKind, Narrator, NoteWriter } from "../lab/pack/pack.ts";
export type { ComponentRow, Headline, HeadlineFacts } from "../lab/pack/page.ts";
export { onState, onStates } from "../lab/pack/probe.ts";
export type {
  ListAnswer,
  ListPlayer,
  ListStep,
  PinnedRound,
  SendOptions,
  StepFacts,
} from "../lab/pack/request-list.ts";
export { type Line, type StoryFault, StoryLog } from "../lab/pack/story-log.ts";
export { writeGaps, writeOverlaps } from "../lab/pack/write-spans.ts";
export type { Column } from "../report/packed/columns.ts";
export { formatCount } from "../text/words.ts";
export type { RefusedFaults } from "../lab/scenario/check-refusals.ts";
export type { NamedHost } from "../lab/scenario/check-stack.ts";
export type { KnownStates } from "../lab/scenario/check-states.ts";
export { plainSchema } from "../lab/scenario/config-schema.ts";
export { findComparedStep, interruptFields, overlapFields } from "../lab/scenario/list-rules.ts";
export { type NodeList, isFinalId, resolveNodes } from "../lab/scenario/nodes.ts";
export type { SimWorld } from "../sim/world.ts";
export type { AnyFunction, Lease } from "../sim/drivers.ts";
export type { DefinedFault, FaultSchema } from "../sim/faults/define-fault.ts";
export { type FaultKind, nodesOf } from "../sim/faults/fault.ts";
export { watchPoints } from "../sim/faults/service/services.ts";
export { onRealMachine } from "../sim/real-processes.ts";
export type { LostBytes, RealFiles } from "../ports/disk.ts";
export type { LookUp } from "../ports/machine.ts";
export type { Connection } from "../sim/tcp/connection.ts";
export { Hosts } from "../sim/tcp/hosts.ts";
export { type TcpStack, tcp } from "../sim/tcp/tcp-stack.ts";
export type { DiskNow } from "../ports/disk.ts";
export { ProcessExit, assert } from "../ports/errors.ts";
export type { HealthLevel } from "../ports/split-brain.ts";
export { OptionalTls, encodeHello, readHello } from "../ports/tls-hello.ts";
export type { RowValues } from "../trace/calls/access.ts";
export { EVERY_PLACE } from "../trace/calls/access.ts";
export { RequestWithAccesses } from "../trace/calls/use.ts";
export {
  type CallDetails,
  type CallSecret,
  type ChangeResult,
  type Fate,
  type Footprint,
  maskIds,
} from "../trace/calls/call.ts";
export { describeStatus } from "../trace/calls/http-status.ts";
export { findIds, sharesSubject } from "../trace/calls/overlap.ts";
export { groupByCluster } from "../topology/clusters.ts";
export { truncate } from "../trace/decoder.ts";
export { formatExactJson, parseExactJson, parseExactNumber, readDigits, toCanonicalText } from "../data/exact-json.ts";
export { type TraceListener, replayTrace } from "../trace/listeners.ts";
export { OpenCalls } from "../trace/open-calls.ts";
export type {
  CompleteRecord,
  DeliveredRecord,
  FaultRecord,
  Micros,
  PointRecord,
  RecordId,
  SentRecord,
  StateRecord,
} from "../trace/record.ts";
export type { SummaryRow } from "../results/result.ts";
export {
  type Members,
  type RecordPlace,
  type RowHead,
  type RowLayout,
  type RowReader,
  rowReader,
} from "../trace/rows.ts";

// For a program that takes placeholders, `observe` and UDP as a file of Node.js does.
export { udp, type UdpPort } from "../sim/node/api/dgram/udp-stack.ts";
export { type EnvValue, fillPlaceholders } from "../sim/node/loader/environment.ts";
export { lineReader } from "../sim/node/loader/observe.ts";
export type { LineListener } from "../sim/node/loader/observe.ts";

// These have short names, which are clear only with their subject.
/** Types and zod schemas for the definition of a program and its settings. */
export * as programSettings from "../lab/pack/program.ts";
/** Types and zod schemas for the definition of a workload, and the choice of the node for a request. */
export * as workloadSettings from "../lab/pack/workload.ts";
/** Builds the sentences with which the console and the report describe the start and the end of a fault. */
export * as faultWords from "../sim/faults/words.ts";
/** Reads an integer or a text from a record, with a fallback if the value has another type. */
export * as recordFields from "../lab/checkers/views/fields.ts";

// For workloads that call a user's module, and for the rules about their histories.
export type { HistoryVerdict, IsolationLevel } from "../history/anomaly.ts";
export { checkBank } from "../history/models/bank.ts";
export { checkConvergence } from "../history/models/convergence.ts";
export { checkCounter } from "../history/models/counter.ts";
export { checkLock } from "../history/models/lock.ts";
export { checkQueue } from "../history/models/queue.ts";
export { checkSet } from "../history/models/set.ts";
export { checkUniqueIds } from "../history/models/unique-ids.ts";
export type { ClientOperation, Datum } from "../history/client-operation.ts";
export { checkLog } from "../history/models/log.ts";
export { findRole } from "../history/models/list.ts";
export type { ClientHistory } from "../history/client-operation.ts";
export { identityOf, isSteps, splitByKey } from "../history/client-operation.ts";
export { isCleanExit, isProcessRecord } from "../trace/process-ends.ts";
export { checkIsolation } from "../history/isolation/isolation.ts";
export { violationOf } from "../lab/checkers/history/anomaly-violation.ts";
export {
  historyView,
  type OperationFacts,
  type RecordedCall,
  type RegisterCall,
  readFacts,
  type RecordedOperation,
  RecordedOperations,
  isAnswered,
} from "../lab/checkers/history/recorded-operations.ts";
export { isWrite } from "../topology/leadership.ts";
export type { ClientModule, OpenedConnections } from "../sim/client-module.ts";
export type { InvokeRecord } from "../trace/record.ts";
export { listWords, sentence, shorten, shortSeconds } from "../text/words.ts";

// For a protocol on the standard streams.
export type { StreamProtocol } from "../lab/pack/pack.ts";
export type { StandardStreams } from "../ports/streams.ts";
export { ISOLATION_LEVELS } from "../history/anomaly.ts";

// The client that sends the requests of a test script.
export { ANSWER_POINT } from "../trace/script-records.ts";
export type { ScriptAnswer, ScriptClient, ScriptRequest } from "../lab/scenario/script-schema.ts";
export { NOT_CHECKED_LIVE } from "../results/verdict.ts";
