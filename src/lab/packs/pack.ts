import type { Arbitrary } from "fast-check";
import type { Cluster } from "../../sim/cluster.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { FaultRecord, Micros } from "../../trace/record.ts";
import type { RunResult, StoryLine, SummaryRow } from "../../trace/result.ts";
import type { Checker } from "../checkers/checker.ts";
import type { ProgramDefinition } from "../programs/definition.ts";
import type { Scenario } from "../scenario/model.ts";
import type { Workload } from "../workloads/definition.ts";
import type { Drafted, IncidentDrawing } from "./incident.ts";
import type { Probe } from "./probe.ts";
import type { Incident, Thread } from "./thread.ts";

/** Programs that belong together, and everything that only they need. Runs and random plans iterate over packs and name none. */
export interface Pack {
  readonly name: string;
  readonly programs?: readonly ProgramDefinition[];
  readonly workloads?: readonly Workload[];
  readonly checkers?: readonly Checker[];
  /** Events that the coverage table of a sweep counts. */
  readonly probes?: readonly Probe[];
  /** Loads the words for the records of its programs when a run begins. */
  readonly story?: (run: { readonly thread: Thread; readonly nodes: RunResult["nodes"] }) => Promise<Storyteller>;
  readonly draws?: PackDraws;
  readonly device?: Device;
}

/** Tells a run's story from its records. Lines go to the thread of the faults, or into a chapter of their own. */
export interface Storyteller extends TraceListener {
  /** A fault starts. @returns more sentences for its line, each after a space. */
  begins?(incident: Incident): string;
  /** A fault ends. @returns more sentences for its line, each after a space. */
  ends?(incident: Incident, record: FaultRecord): string;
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
  readonly program: ProgramDefinition;
  /** Its effect on the cluster. It is connected before the run starts. */
  readonly effect: () => TraceListener & { connect(cluster: Cluster): void };
}
