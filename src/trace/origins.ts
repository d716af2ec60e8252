// Origins: the request and the line of code behind each step of a run. An explaining run collects them beside its records,
// so they never enter a digest. Unknown facts are absent.
import type { Micros, RecordId } from "./record.ts";
import type { VariableLog } from "./variables.ts";

/** Version of `origins.json`. */
export const ORIGINS_VERSION = 1;

/** A line of the project's own code, after source maps. */
export interface SourceLine {
  /** A key of {@link Origins.sources}: the path from the working directory. */
  readonly file: string;
  /** From 1. */
  readonly line: number;
}

export function isDependencyLine({ file }: SourceLine): boolean {
  return /(^|[\\/])node_modules[\\/]/.test(file);
}

/** The lines of the project. Those of packages count only if it has none, as for an application that is installed as one. */
export function preferProject(lines: readonly SourceLine[]): readonly SourceLine[] {
  return lines.every(isDependencyLine) ? lines : lines.filter((line) => !isDependencyLine(line));
}

/** Work of a process with one reason, and everything that it starts. */
export interface Task {
  readonly node: string;
  /** `job`: an entry of a queue. `tick`: one round of a timer or a loop. `message`: a published message or a frame. `start`: the program's start. */
  readonly kind: "request" | "job" | "tick" | "message" | "start";
  /** For people: `POST /orders/7/pay`, `job welcome`, `timer at cron.js:12`. */
  readonly name: string;
  readonly time: Micros;
  /** The latest record at its beginning. */
  readonly record: RecordId;
  /** Of a request: its connection, on which requests arrive in order. */
  readonly caller?: { readonly node: string; readonly port: number };
}

export interface Origin {
  /** Index in {@link Origins.tasks}. */
  readonly task?: number;
  /** The project's frames at the entry of the driver, innermost first. */
  readonly stack: readonly SourceLine[];
}

export interface CallOrigin extends Origin {
  readonly from: string;
  /** The caller's port. */
  readonly port: number;
  readonly to: string;
  /** Number of the call among all calls of these three, from 0, as `CallTracker` finds them. */
  readonly index: number;
  /** When the program made the call, if it then waited for a connection. */
  readonly issuedAt?: Micros;
}

/** A call that a program made, and that was never sent because its connection did not open. */
export interface UnsentCall extends Origin, Pick<CallOrigin, "from" | "port" | "to"> {
  /** Equal for all calls from one place in a program: `POST /invoices`. */
  readonly kind: string;
  readonly issuedAt: Micros;
}

/** The origin of a record: a printed line, a change of a file, or a state of a program on ports. */
export interface PointOrigin extends Origin {
  readonly record: RecordId;
}

/** The origin of an uncaught error. */
export interface ErrorOrigin extends PointOrigin {
  /** Set if it was an `error` event without a listener: the name of its emitter, such as `pool`. The stack is then that of its creation. */
  readonly emitter?: string;
}

/** Code that sent messages, opened connections or wrote answers. */
export interface MessageOrigin extends Pick<Origin, "stack"> {
  /** Their `sent` records. */
  readonly records: readonly RecordId[];
}

/** The origin of the step at which a fault started. The step may never have left its process. */
export interface FaultOrigin extends Origin {
  readonly fault: string;
  /** The step's `summary`, or else its operation; and its kind. */
  readonly text: string;
  readonly kind: string;
}

/** An `await` of a request or job that lasted a second or more. */
export interface WaitOrigin extends Origin {
  readonly since: Micros;
  /** Absent if it never ended. */
  readonly until?: Micros;
}

/** The use of a connection from a pool, if the wait for it or the use itself was long. */
export interface LeaseOrigin extends Origin {
  /** Number of the pool in its run, and its limit on connections. */
  readonly pool: number;
  readonly size: number;
  readonly askedAt: Micros;
  readonly takenAt?: Micros;
  readonly releasedAt?: Micros;
}

/** The first time at which a line read the wall clock of a node, while a fault acted on that clock. */
export interface ClockRead extends Pick<Origin, "stack"> {
  readonly fault: string;
  readonly node: string;
  /** Such as `Date.now()`. */
  readonly call: string;
  readonly time: Micros;
}

/** A sentence about a failure that the steps prove, with its line. */
export interface CodeFact {
  readonly time: Micros;
  readonly record: RecordId;
  readonly node: string;
  /** Without the name of the node and the last period: `sets isLeader in elect()`. */
  readonly text: string;
  /** Its `role` has a few words for that line. */
  readonly place?: SourceLine & { readonly code: string; readonly role: string };
  /** A variable that it names. */
  readonly path?: string;
  /** Set if it only gives the line of a step that the records tell. */
  readonly isAside?: true;
  /** Set for a call with the lost value whose message never left its node. */
  readonly isAttempt?: true;
  /** Set if its step should name the message that the node was handling. */
  readonly isDecision?: true;
}

export interface Relay {
  /** The message to the client. */
  readonly answer: RecordId;
  /** The arrival at the node that has served the operation, and that node's answer. */
  readonly request: RecordId;
  readonly reply: RecordId;
}

export interface Origins {
  readonly schema: typeof ORIGINS_VERSION;
  /** Of the run that they belong to. */
  readonly digest: string;
  readonly tasks: readonly Task[];
  readonly calls: readonly CallOrigin[];
  readonly unsent?: readonly UnsentCall[];
  readonly points: readonly PointOrigin[];
  readonly faults: readonly FaultOrigin[];
  /** Uncaught errors, by the record of the end of their process. */
  readonly errors?: readonly ErrorOrigin[];
  /** By the same records: the call for which the process waited, if its error was a rejected promise. */
  readonly rejections?: readonly PointOrigin[];
  /** Only of a run in which a rule failed. */
  readonly messages?: readonly MessageOrigin[];
  readonly waits?: readonly WaitOrigin[];
  readonly leases?: readonly LeaseOrigin[];
  readonly clockReads?: readonly ClockRead[];
  /** Of a run with a page or a failure. */
  readonly variables?: VariableLog;
  /** Of a failure: what the steps of the code say about it, the most telling first. */
  readonly facts?: readonly CodeFact[];
  /** Of a failure: those of its operations that the asked node has only passed on. */
  readonly relays?: readonly Relay[];
  /** The text of each file that a stack names. */
  readonly sources: Readonly<Record<string, string>>;
}
