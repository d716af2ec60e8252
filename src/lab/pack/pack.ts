import type { Arbitrary } from "fast-check";
import type { SimWorld } from "../../sim/world.ts";
import type { Driver } from "../../sim/drivers.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { FaultRecord, Micros, PointRecord, TraceRecord } from "../../trace/record.ts";
import type { RunResult, StoryLine, SummaryRow } from "../../results/result.ts";
import type { Checker, CheckerContext } from "../checkers/checker.ts";
import type { OtherRuns } from "../checkers/other-runs.ts";
import type { ProgramDefinition, AnyProgram } from "./program.ts";
import type { KnownFields } from "../scenario/check-stack.ts";
import type { Scenario } from "../scenario/model.ts";
import type { Workload } from "./workload.ts";
import type { Drafted, IncidentDrawing } from "./incident.ts";
import type { ClientLibrary, PackIncident } from "./incident-kind.ts";
import type { NodeEnv } from "../../ports/node.ts";
import type { StandardStreams } from "../../ports/streams.ts";
import type { Probe } from "./probe.ts";
import type { StoryFault, StoryLog } from "./story-log.ts";
import type { FaultKind } from "../../sim/faults/fault.ts";
import type { LeaseSource } from "../../trace/tasks/lease.ts";
import type { Decoder } from "../../trace/decoder.ts";
import type { PackPage } from "./page.ts";
import type { RunFacts } from "../checkers/facts.ts";
import type { z } from "zod";
import type { Assumption } from "../checkers/assumption.ts";
import type { WarningKind } from "../../results/warning-kinds.ts";
import type { Meter } from "../checkers/meter.ts";
import type { Draft } from "./incident.ts";

/** Programs that belong together, and everything that only they need. The engine iterates over packs and names none. */
export interface Pack {
  readonly name: string;
  readonly programs?: readonly ProgramDefinition[];
  readonly workloads?: readonly Workload[];
  readonly finals?: readonly FinalKind[];
  /** Results of `defineFault`. */
  readonly faults?: readonly Pick<FaultKind<never>, "kind" | "family">[];
  /** What happens in production to a dependency that runs one of its programs. */
  readonly incidents?: readonly PackIncident[];
  /** @internal By program: the fault that gives an error answer to the call at which it starts. */
  readonly callErrors?: Readonly<Record<string, Draft>>;
  readonly checkers?: readonly Checker[];
  /** @internal Reads what its rules will need from the baseline of a service that takes locks. */
  readonly readLockBaseline?: (runs: OtherRuns) => Promise<unknown>;
  readonly caveats?: readonly Caveat[];
  /** The metrics that it adds to each run. */
  readonly meters?: readonly Meter[];
  /** Protocols that its programs use on TCP connections. */
  readonly decoders?: readonly Decoder[];
  /** Creates the recognisers of its locks for one run. Only built-in packs have them. */
  readonly leases?: readonly (() => LeaseSource)[];
  /** Protocols that programs speak on their standard streams. */
  readonly protocols?: readonly StreamProtocol[];
  /** Loads the adapters for client libraries, with which an explaining run finds the request and the line of a call. */
  readonly drivers?: () => Promise<readonly Driver[]>;
  /** @internal For the remedies of failed incidents. */
  readonly clientLibraries?: readonly ClientLibrary[];
  readonly page?: PackPage;
  /** Events that the user should see although no rule fails for them, by name. */
  readonly notes?: Readonly<Record<string, NoteWriter>>;
  /** Events that the coverage table of a sweep counts. */
  readonly probes?: readonly Probe[];
  /** Loads the words for the records of its programs when a run begins. */
  readonly story?: (run: { readonly log: StoryLog; readonly nodes: RunResult["nodes"] }) => Promise<Narrator>;
  readonly draws?: PackDraws;
  readonly device?: Device;
  /** Loads the program of the client that sends the requests of a script. */
  readonly scriptClient?: () => Promise<AnyProgram>;
}

/** A kind of entry of `finally`. */
export interface FinalKind {
  /** The key that selects it, such as `request`. */
  readonly key: string;
  /** Its keys, that one included. They parse to plain data. */
  readonly fields: z.ZodObject;
  readonly hostsIn?: Workload["hostsIn"];
  readonly fieldsIn?: KnownFields["fieldsIn"];
  /** The programs that the node of its key `node` may run. Its client receives `server`, which describes that node. */
  readonly serves?: string | readonly string[];
  /** True if `node` may name a whole group, such as a replica set. */
  readonly isForGroup?: boolean;
  /** Starts on a client with a {@link FinalConfig}. It reports once by the point `finally.result` with `holds` and `message`. */
  readonly program: AnyProgram;
}

/** Settings of the client of an entry of `finally`. */
export interface FinalConfig {
  readonly fields: object;
  /** With `isForGroup`: all nodes of the group of `server`. */
  readonly members?: readonly string[];
  /** With `serves`: the node that the entry is for. */
  readonly server?: { readonly id: string; readonly program: string; readonly config: object };
  /** Without `serves`: the `target` of the first workload that has a URL, and more of that workload. */
  readonly target?: string;
  readonly workload?: { readonly firstClient: string; readonly keys: number };
  /** True if `sameAs` compares the result. The point then also has `rows`: JSON text of a list of lists of values. */
  readonly wantsRows?: boolean;
}

/**
 * Returns the sentence for a point, or `undefined` to skip it. Equal sentences appear once. A plain string becomes a warning of the kind
 * `program`. With the kind `info` it is only a note, which a strict run permits. With `unproven`, the run is inconclusive.
 */
export type NoteWriter = (
  record: PointRecord,
) => string | { readonly kind: WarningKind | "info" | "unproven"; readonly text: string } | undefined;

/** A limit of what the pack's programs promise, for rules that belong to the engine or to another pack. */
export interface Caveat {
  /** Names of the rules. */
  readonly rules: readonly string[];
  /** True if the pack's programs promise these rules in a run, which replaces the rules' own premises. */
  readonly isPromised?: (run: RunFacts) => boolean;
  /** Parts of a run that the rules judge separately, because the pack's programs keep them apart. */
  readonly scopes?: Checker["scopes"];
  /** What these programs need for the promise, beside the rules' own assumptions. Each has a `findExposure`. */
  readonly assumptions?: readonly Assumption[];
  /** Records that it needs beside those of the rule. */
  readonly triggers?: readonly string[];
  /**
   * Called before each of the rules starts, with its context: `notApplicable` and `excuse` limit the verdict.
   *
   * @returns a listener that sees each record before the rule does, if it needs one.
   */
  readonly watch?: (context: CheckerContext) => ((record: TraceRecord) => void) | undefined;
}

/** Derives story lines from a run's records. They go to the story log, or into a separate chapter. */
export interface Narrator extends TraceListener {
  /** A fault starts. @returns more sentences for its line, each after a space. */
  begins?(storyFault: StoryFault): string;
  /** A fault ends. @returns more sentences for its line, each after a space. */
  ends?(storyFault: StoryFault, record: FaultRecord): string;
  /** The run is over. */
  finish?(endTime: Micros): Chapter;
}

/** Lines beside the thread of the faults, and figures. */
export interface Chapter {
  readonly story?: readonly StoryLine[];
  readonly summary?: readonly SummaryRow[];
}

/** Parts of random plans for clusters with programs of the pack. */
export interface PackDraws {
  /** Nodes on whose memory and clock others rely: nothing could be promised once such a node has forgotten. */
  readonly stores?: (scenario: Scenario) => readonly string[];
  /** Nodes that form one group and lose power together, without the services beside it. */
  readonly group?: (scenario: Scenario) => readonly string[];
  /** Acts of operators, and faults that hit a whole group. A correct cluster survives each, if the next one leaves it time. */
  readonly incidents?: (scenario: Scenario, draw: IncidentDrawing) => readonly Arbitrary<Drafted>[];
}

/** A machine that a node asks for by a setting with its name (`isolation: true`). No fault of the members reaches its network. */
export interface Device {
  /** Its name as a node, which the program receives instead of `true`. */
  readonly id: string;
  /** Present for a service of a protocol, which runs without a setting if a group has that protocol. */
  readonly protocol?: string;
  readonly program: ProgramDefinition;
  /** Its effect on the cluster. It is connected before the run starts. */
  readonly effect?: () => TraceListener & { connect(cluster: SimWorld): void };
}

/** A way in which programs send and receive messages through their standard streams. A group names it under `protocol`. */
export interface StreamProtocol {
  readonly name: string;
  /** Machines that its programs may call. They run in every scenario that has the protocol. */
  readonly services: readonly Device[];
  /** Returns a function that creates the streams of each process. */
  readonly load: (scenario: Scenario) => Promise<(env: NodeEnv) => StandardStreams>;
}
