// Programs: what a node runs, and what it is handed.
export type { Clock } from "./ports/clock.ts";
export type { Disk } from "./ports/disk.ts";
export type { NodeEnv, NodeId, Program, RunningProgram } from "./ports/node.ts";
export type { Observer, OperationCall, Outcome } from "./ports/observer.ts";
export type { Random } from "./ports/random.ts";
export type { Timer, Timers } from "./ports/timers.ts";
export type { Fields, Message, MessageHandler, Plain, Transport } from "./ports/transport.ts";
export type { Machine } from "./ports/machine.ts";
export type { TcpConnection, TcpListener, TcpListenOptions } from "./ports/tcp.ts";
export { SocketReader } from "./ports/socket-reader.ts";
export type { SocketHandlers, SocketReaderOptions } from "./ports/socket-reader.ts";
export { nodeId } from "./ports/node.ts";
export { DiskError, FailStopError, FaultlineError } from "./ports/errors.ts";
export { defineProgram, every } from "./programs/define-program.ts";
export { hosted } from "./sim/node/loader/hosted.ts";
export type { HostedOptions, HostedProgram, Observe } from "./sim/node/loader/hosted.ts";
export { rpc } from "./programs/rpc/rpc.ts";
export type { Rpc, RpcHandlers, RpcOptions, RpcResult, RpcService, RpcTimes } from "./programs/rpc/rpc.ts";
export { RpcRefusal } from "./programs/rpc/protocol.ts";

import "./catalog/all-packs.ts";

// Scenarios: a cluster, what its clients do, what breaks, what must hold.
export { at, defineScenario } from "./catalog/define-scenario.ts";
export * from "./sim/faults/kinds.ts";
export * from "./packs/faults.ts";
// Kinds of faults of your own.
export { defineFault } from "./catalog/define-fault.ts";
export type { FaultContext, FaultDefinition } from "./sim/faults/fault.ts";
export { affectDisks } from "./sim/faults/disk/disks.ts";
export { affectLinks } from "./sim/faults/network/links.ts";
export { orderNodes } from "./sim/faults/service/services.ts";
export { takeNodesDown } from "./sim/faults/process/outage.ts";
export { durationSchema, shareSchema } from "./sim/faults/units.ts";
export type { ScenarioDefinition } from "./catalog/define-scenario.ts";
export type { FaultInput, LoadedScenario, Scenario, ScenarioInput } from "./lab/scenario/model.ts";
export { sometimes } from "./lab/scenario/sometimes.ts";
export type { StateProbe, StatesOfNode } from "./lab/scenario/sometimes.ts";
export { patchScenario } from "./lab/scenario/patch.ts";
export type { ScenarioPatch } from "./lab/scenario/patch.ts";
export { ScenarioError } from "./lab/scenario/problems.ts";
export type { Problem } from "./lab/scenario/problems.ts";
export type { ClientConfig, Workload } from "./lab/pack/workload.ts";

// Checkers: what must hold.
export { defineChecker } from "./packs/compat.ts";
export { defineInvariant } from "./lab/checkers/define-invariant.ts";
export type { FailInvariant } from "./lab/checkers/define-invariant.ts";
export type { NodeStates, StateFields } from "./trace/state-table.ts";
export type { Checker, CheckerContext, CheckerOptions } from "./packs/compat.ts";
export type { Assumption, Exposure } from "./lab/checkers/assumption.ts";
export type { CheckerFold } from "./lab/checkers/checker.ts";
export { defineView } from "./lab/checkers/views/views.ts";
export type { View } from "./lab/checkers/views/views.ts";

// Packs: everything about one subject. Single parts can have a name for scenario files, too.
export { definePack, registerChecker, registerProgram, registerWorkload } from "./catalog/register.ts";
export type { PackDefinition } from "./catalog/register.ts";
export type { RequestList } from "./lab/pack/request-list.ts";
export type { Store, StoreDump, StoredItem } from "./lab/pack/store.ts";
export type { Caveat, Pack } from "./lab/pack/pack.ts";
export type { ProgramDefinition as PackProgram } from "./lab/pack/program.ts";
export type { Driver, Mark, Tracer } from "./sim/drivers.ts";
export { readPath, wrapMethod } from "./sim/drivers.ts";
export type { FaultAction } from "./sim/faults/actions.ts";
export type { Call, CallAnswer, CallPhase, CallReader, CallRequest } from "./trace/calls/call.ts";
export type { MessageReader, StreamMessage, Upgrade } from "./trace/calls/message.ts";
export { callsView } from "./lab/checkers/views/calls-view.ts";
export type { DecodedMessage, Decoder } from "./trace/decoder.ts";

// Histories: what clients saw, judged by itself, wherever it comes from.
export { checkLinearizable } from "./history/linearizability/check.ts";
export type { LinearizabilityOptions } from "./history/linearizability/check.ts";
export type {
  Counterexample,
  Layer,
  LinearizabilityResult,
  LinearizabilityVerdict,
} from "./history/linearizability/result.ts";
export type { History, Operation, Value } from "./history/linearizability/operation.ts";
export type { Access, Model } from "./history/linearizability/model.ts";
export { casRegister, register } from "./history/linearizability/register-model.ts";
export type { RegisterOp } from "./history/linearizability/register-model.ts";
export { kv } from "./history/linearizability/kv-model.ts";
export type { KvOp } from "./history/linearizability/kv-model.ts";
export { multiRegister } from "./history/linearizability/multi-register-model.ts";
export type { MicroOp, TransactionOp } from "./history/linearizability/multi-register-model.ts";
export { fencedLock, fencedResource, leaderRegister, mutex, ownedLock } from "./history/linearizability/lock-models.ts";
export type {
  FencedLockOp,
  FencedResourceOp,
  LeaderOp,
  MutexOp,
  OwnedLockOp,
} from "./history/linearizability/lock-models.ts";
export { importHistory } from "./history/files/import/import-history.ts";
export type { HistoryFormat } from "./history/files/import/import-history.ts";
export type { KnossosOp, KnossosType } from "./history/files/import/knossos.ts";
export { checkHistory } from "./history/check-history.ts";
export type { HistoryOptions, HistoryResult } from "./history/check-history.ts";
export { readHistory } from "./history/files/read-history.ts";
export { InvalidOperationError } from "./history/client-operation.ts";
export type { ClientOperation } from "./history/client-operation.ts";
export type { Anomaly } from "./history/anomaly.ts";
export type { IsolationLevel } from "./history/isolation-levels.ts";
export type { ModelName } from "./history/models/list.ts";
export { HistoryFormatError } from "./history/files/history-format-error.ts";

// The settings of a project: faultline.config.ts.
export { defineConfig } from "./cli/config/define-config.ts";
export type { Config } from "./cli/config/config-schema.ts";

// Runs: one scenario and one seed, judged.
export { runScenario } from "./examine/examine.ts";
export type { FinishedRun } from "./lab/run/run-once.ts";
export type { LiveOptions, RunOptions } from "./examine/run-spec.ts";
export type { TraceRecord } from "./trace/record.ts";
export type { Measurement, MetricDefinition, MetricDefinitions, Metrics } from "./results/metrics.ts";
export type { WorkCount } from "./results/work-counts.ts";
export type { RunResult } from "./results/result.ts";
export { Trace } from "./trace/trace.ts";
export type { Warning, WarningKind } from "./results/warning-kinds.ts";
export type {
  DisturbanceKind,
  DisturbanceSpan,
  Tolerated,
  Verdict,
  Violation,
  ViolationStep,
} from "./results/verdict.ts";
export { formatDuration, formatSeconds, parseDuration } from "./text/units.ts";

// Many runs: seeds, plans of faults, smaller failures, and whether two runs are one.
export { sweep, sweepScenario, SweepCutError } from "./search/sweep/sweep.ts";
export type { SweepOptions, SweepScenarioOptions, SweepWork } from "./search/sweep/sweep.ts";
export type { SweepResult } from "./search/sweep/result.ts";
export { fingerprintOf } from "./examine/failure/failure.ts";
export type { Failure } from "./examine/failure/failure.ts";
export type { FailureGroup } from "./search/findings/groups.ts";
export { searchPlans } from "./search/search-plans.ts";
export type { FoundPlan, Search, SearchOptions } from "./search/search-plans.ts";
export { shrinkScenario } from "./search/shrink/shrink-scenario.ts";
export type { ShrinkScenarioOptions, ShrunkScenario } from "./search/shrink/shrink-scenario.ts";
export type { ShrinkStep } from "./search/shrink/shrink.ts";
export { compareRuns, replayRun } from "./runner/replay.ts";
export type { Comparison, RecordedRun, Replayed } from "./runner/replay.ts";
export type { Divergence } from "./runner/verify.ts";

// A test as a script, for any test runner.
export { simulate } from "./integrations/tests/simulate.ts";
export type { Script, SimScenario, SimulateOptions } from "./integrations/tests/simulate.ts";
export type { CommandResult, Duration, FaultHandle, SimMessage, Sim, SimRequestInit } from "./runner/script/sim.ts";
export { ScriptError } from "./runner/script/script-error.ts";

// A run as an assertion, for any test runner; faultline/vitest has more for vitest.
export { assertHolds } from "./integrations/tests/assert-holds.ts";
export type { JudgedRun } from "./integrations/tests/judged-run.ts";
export { ScenarioFailure } from "./integrations/tests/scenario-failure.ts";
