// What remains of a run when its records are gone: its outcome, its verdicts, its metrics and its warnings. It is plain data, stored
// as `result.json`. The other files of this folder have the types of its parts, and the words for them that all outputs share.
import type { RunAccount } from "./run-account.ts";
import type { ClusterExplanation } from "./cluster-explanation.ts";
import type { Explanation } from "./explanation.ts";
import type { Metrics } from "./metrics.ts";
import type { GroupStatus } from "./node-status.ts";
import type { Fields, Plain } from "../data/plain.ts";
import type { WorkCount } from "./work-counts.ts";
import type { Micros, RecordId } from "../trace/record.ts";
import type { Verdict } from "./verdict.ts";
import type { Warning } from "./warning-kinds.ts";
import type { Regression } from "./regression.ts";
import type { TestScript } from "./test-script.ts";
import type { Property } from "./properties.ts";

/** Version of `result.json`. */
export const RESULT_VERSION = 1;

/** Outcome of a fault instance. The run writes it; report and replay read it. */
export interface FaultOutcome {
  readonly id: string;
  readonly kind: string;
  /** The fault as written, after defaults. */
  readonly spec: Plain;
  /** −1 when it never started. */
  readonly startedAt: Micros;
  /** −1 when it had not ended when the run did. */
  readonly stoppedAt: Micros;
  /** The time from which its `at` counted. Absent for the start of the run, and before version 0.15. */
  readonly origin?: Micros;
  /** Groups of nodes the targets meant when it started (one group for most kinds). */
  readonly groups: readonly (readonly string[])[];
  /** Nodes meant by each role in the targets: `leader` → `n1`. */
  readonly roles: Readonly<Record<string, readonly string[]>>;
  /** Number of its effects, as the fault kind counts them. 0 makes a fault inert unless it is `optional`. */
  readonly touched: number;
  readonly optional: boolean;
  /** If it never started for lack of a target: why, as a clause. */
  readonly obstacle?: string;
  /** Of a written fault in an explained run: whether the main failure needs it. Absent if further runs have not decided that. */
  readonly isNeeded?: boolean;
}

/** One assertion of the scenario's `expect` and what came of it. */
export interface ExpectOutcome {
  readonly text: string;
  readonly held: boolean;
  /** When it came true, or the end of its window. */
  readonly at: Micros;
  /** Why it did not hold. */
  readonly reason?: string;
  /** Counted result, such as "12 of 30 did"; absent if nothing was counted. */
  readonly measured?: string;
  /** Not judged: the run ended before its window did, or the window never began. Absent otherwise. */
  readonly undecided?: true;
  /** For a limit that was exceeded: its metric. */
  readonly exceeded?: string;
}

/** An uncaught error that ended a process. */
export interface ErrorOutcome {
  /** Where and when it happened first. */
  readonly node: string;
  readonly time: Micros;
  /** The end of that process. */
  readonly record: RecordId;
  /** `TypeError: …` */
  readonly message: string;
  /** True for an unhandled rejection. */
  readonly isRejection: boolean;
  /** Set for an `error` event without a listener: the class of its emitter. */
  readonly emitter?: string;
  /** Number of occurrences in the run. */
  readonly count: number;
  /** `file:line:col` in the program's own source, as one reads it from the working directory; absent where it has no frame there. */
  readonly place?: string;
  /** Frames of the program's own source, innermost first. */
  readonly stack: readonly string[];
}

/** One line of the story, derived only from records. */
export interface StoryLine {
  readonly time: Micros;
  /** Time since the fault it follows from; −1 for none. */
  readonly since: Micros;
  readonly text: string;
  /** The limit that applies, in grey after the text; `""` for none. */
  readonly limit: string;
  readonly record: RecordId;
  /** The component that reacts in this line, such as `Write fencer`; absent in most lines. */
  readonly component?: string;
}

/** One figure about a run, counted from records. No rule judges it. */
export interface SummaryRow {
  readonly name: string;
  readonly value: string;
  /** True for a desirable value. */
  readonly isGood: boolean;
}

export type Outcome =
  | "holds"
  | "violated"
  | "inconclusive"
  | "inert-fault"
  | "non-deterministic"
  | "internal-error"
  | "interrupted";

/** The machine of a run, such as `Linux 6.1.0-18-amd64` with an `AMD EPYC 7763 64-Core Processor`. */
export interface RealMachine {
  readonly kernel: string;
  readonly processor: string;
}

/** The conditions of a run on real processes. */
export interface LiveFacts {
  /** How late the run handled its events, such as frames and faults. */
  readonly lagMs: { readonly median: number; readonly p99: number; readonly max: number };
  /** Frames that no fault dropped, but a full socket. */
  readonly lostFrames: number;
  /** Of the machine, over the last minute of the run. */
  readonly loadAverage: number;
  readonly kernel: string;
  /** True if each sync first waited for the latency of the simulated disk. Only then do syncs have records. */
  readonly heldSyncs: boolean;
  /** The age at which Linux writes unsynced data by itself. Present if a node had a disk that can lose its power. */
  readonly dirtyExpireMs?: number;
  /** The rules that apply to the run, and that only a simulated run checks. */
  readonly unchecked: readonly string[];
}

/** Everything about one run except its records; `result.json`. Plain data. */
export interface RunResult {
  readonly schema: typeof RESULT_VERSION;
  readonly tool: { readonly name: string; readonly version: string };
  /** `process.version` of the run; ignored when runs are compared. */
  readonly nodeVersion: string;
  /** Set if a node ran installed software, which chooses its code by the CPU model; ignored when runs are compared. */
  readonly machine?: RealMachine;
  /** The scenario after defaults, as JSON. */
  readonly scenario: Plain;
  /** Set if `scenario` has masks in place of secrets, as in `result.json`: the hash of the whole one, which is in `trace.bin`. */
  readonly masked?: { readonly sha256: string };
  /** Of a stored finding: the file that it was shrunk from. That file has its code and secrets, where its own file is missing. */
  readonly shrunkFrom?: string;
  /** The command that makes such a run again, where `faultline run` does not: that of a test, `confirm`, or `replay` for the generated faults of a sweep. */
  readonly testCommand?: string;
  /** The named steps of a test's script, and the error that ended it; absent if it has neither. */
  readonly test?: TestScript;
  readonly scenarioName: string;
  /** Where it came from; `path` is relative to the working directory. */
  readonly source?: {
    readonly path: string;
    readonly sha256: string;
    /** Rules that replaced those of the file, in the syntax of `--checks`. */
    readonly checks?: string;
    /** Set if `--strict` made the scenario strict. */
    readonly strict?: true;
  };
  readonly seed: string;
  /** Nodes in order, with the program each ran; clients are nodes whose `role` is `client`. */
  readonly nodes: readonly {
    readonly id: string;
    readonly program: string;
    readonly role: "node" | "client";
    readonly config: Plain;
    /** Name of its cluster, where that is not the name of its program. */
    readonly cluster?: string;
    /** The name or prefix of its entry in `nodes`, where that is not its own id. */
    readonly group?: string;
    /** Installed software that the node ran, such as `PostgreSQL 15.18`. The digest depends on it. */
    readonly software?: string;
    /** The signal that asks it to stop, such as `SIGQUIT`, where that is not SIGTERM. */
    readonly stopSignal?: string;
  }[];
  /** SHA-256 of the files that nodes ran, by path from the working directory; absent where nodes ran none. */
  readonly files?: Readonly<Record<string, string>>;
  /** The other files of the project that Node.js programs have read, by path from the working directory; absent if there are none. */
  readonly dataFiles?: readonly string[];
  /** For each node that runs a file: the times at which it met its `ready` condition, or else began to listen. */
  readonly readyTimes?: Readonly<Record<string, readonly Micros[]>>;
  readonly faults: readonly FaultOutcome[];
  readonly verdicts: readonly Verdict[];
  readonly expects: readonly ExpectOutcome[];
  /** Errors that left programs; absent where there was none. */
  readonly errors?: readonly ErrorOutcome[];
  /** Reasons why a run without violations proves less than requested, one sentence each; absent if there are none. */
  readonly unproven?: readonly string[];
  /** Patterns of `observe` that no line matched while others of their state did, a sentence each; absent where there is none. */
  readonly unmatched?: readonly string[];
  /** Everything that weakens a pass; absent if there is nothing. A strict run with a warning is inconclusive. */
  readonly warnings?: readonly Warning[];
  /** Events that are no violation but can explain a failure: the texts of such warnings, and plain information. Absent if there are none. */
  readonly notes?: readonly string[];
  /** If the seed stands for a timing of an incident: its row, with the verdict and the reason that a table gives this timing. */
  readonly row?: {
    readonly name: string;
    readonly verdict: string;
    readonly reason?: string;
    /** What only a table counts, such as `cured failures 2`. */
    readonly counts?: readonly string[];
    /** The costs of this timing that exceed the accepted ones by more than their margins, each with both figures. */
    readonly excess?: readonly string[];
  };
  /** The assertions of its programs, and its `sometimes`. Absent without any. */
  readonly properties?: readonly Property[];
  /** The main failure and what led to it, as all outputs show it. Absent if no rule failed. */
  readonly account?: RunAccount;
  /** The main failure in requests and lines of code; absent without an explaining run, or if no request bears on it. */
  readonly explanation?: Explanation;
  /** The failure of a cluster: its faults, and the operations of its nodes. Reports show it in place of `explanation`. */
  readonly clusterExplanation?: ClusterExplanation;
  /** The output of the `status` commands just before the violation; absent if no group has one. */
  readonly status?: readonly GroupStatus[];
  readonly story: readonly StoryLine[];
  /** Figures of the run's own subject; empty where there are none. */
  readonly summary: readonly SummaryRow[];
  /** What the faults cost: `unserved`, `downtime` and `recovery`. Absent without a fault that had an effect, or without work to measure. */
  readonly metrics?: Metrics;
  /** For a metric that a run with faults lacks, such as `downtime`: the reason, as a clause. */
  readonly unmeasured?: Readonly<Record<string, string>>;
  /** What is behind the metrics `lost` and `repeated`, where they are not 0. Empty for a service whose work could not be counted, too. */
  readonly workCounts?: readonly WorkCount[];
  /** Set for the worst timing of a row that is worse than its accepted result. */
  readonly regression?: Regression;
  /** Present if the nodes were real processes in real time. Such a run cannot be repeated, and its digest is empty. */
  readonly live?: LiveFacts;
  readonly digest: string;
  readonly endTime: Micros;
  readonly counts: {
    readonly records: number;
    readonly events: number;
    readonly sent: number;
    readonly delivered: number;
    readonly dropped: number;
    readonly operations: number;
    readonly ok: number;
    readonly fail: number;
    readonly info: number;
  };
  readonly outcome: Outcome;
  readonly exitCode: number;
  /** Set if the run was aborted: by a non-deterministic call, an endless loop, or a bug in Faultline. */
  readonly error?: { readonly code: string; readonly message: string; readonly node: string; readonly facts: Fields };
  /** Wall times; ignored when runs are compared. */
  readonly timing: { readonly startedAt: string; readonly wallMs: number };
}

/** Joins the `software` of nodes into one text, each name once. */
export function joinSoftware(names: readonly (string | undefined)[]): string {
  return [...new Set(names.filter((name) => name !== undefined))].join(", ");
}
