import type { Micros, RecordId } from "../../trace/record.ts";
import type { Outcome, SummaryRow } from "../../results/result.ts";
import type { TestScript } from "../../results/test-script.ts";
import type { Column } from "../packed/columns.ts";
import type { Lull } from "../page/axis.ts";
import type {
  CitedRecord,
  CodeSentence,
  Fact,
  Finding,
  Reaction,
  Rule,
  Status,
  StoryItem,
  Tone,
} from "./told-model.ts";
import type { WriteSpan } from "../../lab/pack/write-spans.ts";
import type { VariableLog } from "../../trace/variables.ts";
import type { Interval } from "../../trace/annotations.ts";

/** Index into {@link ReportModel.names}: nodes first, in lane order, then clients. */
export type NameIndex = number;

export type { Tone };

/** A stretch of time during which one state of one node kept its value. */
export interface Band {
  readonly from: Micros;
  readonly to: Micros;
  readonly value: string;
  readonly words: string;
  /** One capital that stands for the value where there is no room for words. */
  readonly letter: string;
  readonly tone: Tone;
  /** False for the normal state of a component and for a counter, which get a label and no band. */
  readonly isShown: boolean;
  readonly record: RecordId;
  /** The message, call or fault it came from, by record; −1 for none. */
  readonly cause: RecordId;
}

/** Every value of one state key at one node, in order of time, without overlap. */
export interface StateTrack {
  readonly key: string;
  readonly bands: readonly Band[];
}

export interface ProcessSpan {
  readonly from: Micros;
  readonly to: Micros;
  readonly kind: "down" | "paused";
  /** `down 4.000 s`, `paused 1.500 s`. */
  readonly words: string;
  /** Label after its restart (`incarnation 2`); `""` if it stays down. */
  readonly after: string;
  readonly record: RecordId;
}

/** A number that changes at moments and keeps its value between them. Columns of equal length. */
export interface StepLine {
  readonly at: Column;
  readonly value: Column;
}

/** A folding track of a lane. */
export interface TrackRow {
  /** `Breaker`, or the key of a program's own state. */
  readonly name: string;
  /** Name of the component's instance; `""` for none. */
  readonly instance: string;
  /** Its states. A shown band of an earlier one covers the later ones. */
  readonly keys: readonly string[];
}

export interface Track {
  readonly name: string;
  readonly instance: string;
  readonly bands: readonly Band[];
  /** True for the offset of the wall clock, which is an injected fault. */
  readonly isClock?: boolean;
  /** True if its name is the path of a variable. */
  readonly isVariable?: boolean;
}

export interface NodeLane {
  readonly id: string;
  readonly cluster: string;
  /** Note beside the node's name (`only in A`); usually `""`. */
  readonly note: string;
  /** Key of the state on the main band; `""` when the program has no states. */
  readonly mainKey: string;
  readonly rows: readonly TrackRow[];
  readonly states: readonly StateTrack[];
  /** Of a Node.js service: what its calls and its output show. Its phases are `starting` and `ready`. */
  readonly service?: { readonly phases: readonly Band[]; readonly tracks: readonly Track[] } | undefined;
  readonly process: readonly ProcessSpan[];
  /** Wall clock minus true time, µs; empty when it was right all the time. */
  readonly clock: StepLine;
  /** Commit index; empty when the program has none. */
  readonly commit: StepLine;
}

/** Operations of one client in columns, ordered by call. */
export interface Operations {
  readonly call: Column;
  /** Return; the end of the run for one that never returned. */
  readonly end: Column;
  /** 0 ok, 1 fail, 2 info, 3 never returned. */
  readonly outcome: Column;
  /** The HTTP status of an answer that leaves open whether the operation took effect, such as 503; 0 for any other end. */
  readonly status: Column;
  /** Index into {@link ReportModel.operationWords}. */
  readonly words: Column;
  readonly record: Column;
  /** The message that brought its end, by record; −1 for none. */
  readonly cause: Column;
}

export interface ClientLane {
  readonly id: string;
  readonly operations: Operations;
}

/** An order in which the calls on one key can have taken effect. Columns of equal length. */
export interface EffectLine {
  readonly key: string;
  /** Calls by record, first to last. */
  readonly record: Column;
  /** When each can have taken effect, never falling. */
  readonly at: Column;
  /** The first call that no order holds, by record; −1 when every one that needs a place has it. */
  readonly misfit: RecordId;
}

/**
 * Style of a message type. Routine messages are pale, decisive ones are dark, background and client messages appear
 * after zooming in.
 */
export type MessageTone = "routine" | "append" | "decisive" | "background" | "client";

export interface MessageType {
  readonly name: string;
  /** `heartbeat`, and `heartbeats` for a burst. */
  readonly one: string;
  readonly many: string;
  readonly tone: MessageTone;
  readonly isReply: boolean;
  /** True for the decoded messages of a connection, whose arrows show their names wherever there is room. */
  readonly isNamed?: boolean;
  readonly count: number;
}

/** Why messages ended: one for each pair of reason and fault. */
export interface DropCause {
  readonly reason: string;
  readonly fault: string;
  /** Such as `dropped by a partition`. */
  readonly words: string;
}

/** One row a copy of a message, ordered by sending. All columns have the same length. */
export interface Messages {
  readonly sent: Column;
  /** Arrival or loss minus sending; for one in flight, the end of the run minus sending. */
  readonly took: Column;
  readonly from: Column;
  readonly to: Column;
  /** Index into {@link ReportModel.messageTypes}. */
  readonly type: Column;
  /** −1 delivered, −2 in flight at the end, else an index into {@link ReportModel.dropCauses}. */
  readonly fate: Column;
  /** 1: a state change of the main band depends on it. 2: a second copy. */
  readonly flags: Column;
  readonly record: Column;
  /** The message, call or fault its sender was handling, by record; −1 for none. */
  readonly cause: Column;
}

/** Points in order of time. Columns of equal length. */
export interface Points {
  readonly at: Column;
  readonly node: Column;
  /** Index into {@link texts}. */
  readonly words: Column;
  readonly record: Column;
  /** The message, call or fault it came from, by record; −1 for none. */
  readonly cause: Column;
  readonly texts: readonly string[];
  /** Number of omitted points; they have the most frequent names. */
  readonly left: number;
}

/** Stamps of hybrid logical clocks in true order. Columns of equal length; empty without such clocks. */
export interface Stamps {
  readonly at: Column;
  readonly node: Column;
  /** Minus {@link epochMs}. */
  readonly ms: Column;
  readonly counter: Column;
  readonly record: Column;
  /** 1: smaller than one given out before, where neither led to the other. 2: no larger than one that led to it. */
  readonly odd: Column;
  /** The moment at which the run began, ms since the Unix epoch. */
  readonly epochMs: number;
}

export interface LeftOut {
  /** Messages further from the window and the findings than {@link radius}; 0 in all but the largest runs. */
  readonly messages: number;
  /** −1 when no message is left out. */
  readonly radius: Micros;
  /** Stamps of hybrid clocks: all of them where there are too many, else 0. */
  readonly stamps: number;
}

export interface FaultWindow {
  readonly id: string;
  readonly kind: string;
  readonly from: Micros;
  readonly to: Micros;
  /** Of a fault that cut its links several times. */
  readonly cuts?: readonly Interval[];
  /** True if it lasted beyond the end of the run. */
  readonly isOpen: boolean;
  readonly words: string;
  /** Its target in a few words: `w2 isolated`. */
  readonly target: string;
  /** Its targets; of a fault between nodes, its sides. */
  readonly groups: readonly (readonly NameIndex[])[];
  /** The record of its start; −1 if the trace has none. */
  readonly record: RecordId;
  readonly touched: number;
  /** Only if a run has shown that the failure needs some fault. `context`: no such run and no step of the account names this one. */
  readonly role?: "needed" | "context";
  /** Row in which it is drawn, from 0; faults in one row do not overlap. */
  readonly row: number;
}

/** The periods in which a fault acted on one direction of a link. Columns of equal length, ordered by start. */
export interface LinkPeriods {
  /** Indexes in {@link ReportModel.names}. */
  readonly sender: Column;
  readonly receiver: Column;
  /** Index in `LINK_STATES`. */
  readonly state: Column;
  readonly from: Column;
  readonly to: Column;
}

/** The writers of one cluster. */
export interface WriteRow {
  /** `may write`, with the name of the cluster if the run has several rows. */
  readonly label: string;
  readonly spans: readonly WriteSpan[];
}

export interface Histogram {
  /** Width of a bucket, µs. */
  readonly bucket: Micros;
  readonly counts: readonly number[];
}

export interface Variables {
  readonly log: VariableLog;
  /** The paths that have a lane at first. */
  readonly lanes: readonly string[];
  /** By node. Only the nodes of one program are compared. */
  readonly programs: Readonly<Record<string, string>>;
  /** The moment of the summary's table, and by path the nodes that it marks. */
  readonly marked: { readonly time: Micros; readonly odd: Readonly<Record<string, readonly string[]>> };
  /** The nodes that this table or the failed rule singles out; empty without that table. */
  readonly suspects: readonly string[];
}

/**
 * Everything a report shows, as plain data: folded once from trace and result, drawn by any number of renderers.
 *
 * Times are µs of virtual time since the start of the run.
 */
export interface ReportModel {
  /** Of Node.js programs. A bare page has none. */
  readonly variables?: Variables | undefined;
  /** A bare page has none. */
  readonly sentences?: readonly CodeSentence[];
  readonly scenario: string;
  readonly about: string;
  readonly seed: string;
  readonly outcome: Outcome;
  readonly status: Status;
  readonly headline: string;
  /** One or two sentences: why that verdict. */
  readonly lede: string;
  readonly facts: readonly Fact[];
  /** Figures of the run's own subject; empty where there are none. */
  readonly figures: readonly SummaryRow[];
  readonly replay: string;
  /** The address of the run's folder from the page; absent if the page lies in it. */
  readonly folderHref?: string;
  /** Set if {@link replay} ends with the run's folder: that word of the command. */
  readonly replayFolder?: string;
  /** Set for a run on real processes, which {@link replay} cannot repeat. */
  readonly isLive?: true;
  readonly story: readonly StoryItem[];
  /** Set if `story` has the numbered steps that led to the main failure, in place of those of the whole run. */
  readonly hasAccountSteps?: boolean;
  /** Of a run under a test's script; a bare page has none. */
  readonly test?: TestScript | undefined;
  readonly reactions: readonly Reaction[];
  readonly findings: readonly Finding[];
  /** The main failure of the run's account: its index among the findings, and its moment. Absent if there is no finding. */
  readonly failure?: { readonly finding: number; readonly time: Micros };
  /** The records that the story and the findings link to, by rising record. */
  readonly cited: readonly CitedRecord[];
  readonly rules: readonly Rule[];
  /** The notes of the result; absent if it has none. */
  readonly notes?: readonly string[];
  readonly endTime: Micros;
  /** A long wait without requests, which the picture of the whole run shortens. */
  readonly lull?: Lull | undefined;
  /** Initial window of the main timeline, and position of its cursor. */
  readonly window: { readonly from: Micros; readonly to: Micros };
  readonly cursor: Micros;
  readonly names: readonly string[];
  readonly nodes: readonly NodeLane[];
  readonly clients: readonly ClientLane[];
  readonly operationWords: readonly string[];
  /** One a key, where a rule judged in what order calls can have taken effect. */
  readonly effects: readonly EffectLine[];
  readonly faults: readonly FaultWindow[];
  readonly links: LinkPeriods;
  /** One for each cluster whose program says who may write. */
  readonly writeRows: readonly WriteRow[];
  /** The spans of the row that the headline is about; `undefined` without a row. */
  readonly writers: readonly WriteSpan[] | undefined;
  readonly messageTypes: readonly MessageType[];
  readonly dropCauses: readonly DropCause[];
  readonly messages: Messages;
  readonly points: Points;
  readonly stamps: Stamps;
  readonly left: LeftOut;
  /** Completion times of acknowledged writes (of all operations when none writes). */
  readonly acknowledged: Column;
  readonly acknowledgedPerSecond: Histogram;
  readonly droppedPerSecond: Histogram;
  /** The text of `overview.svg`, which the page of a single run can export. */
  readonly overview?: string;
}
