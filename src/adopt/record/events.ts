// The events of a recording. Each process of the user's command writes them to a file of its own, one JSON text a line.

/** Names the folder of those files, in the processes of the command. */
export const FOLDER_VARIABLE = "FAULTLINE_RECORD";
/** The subfolder with the pulses: files whose time of change is all that they say. */
export const PULSES = "pulses";
export const PULSE_MS = 500;
/** The id of a process that is responsive, the last work of any process, or the last request. */
export type Pulse = `${number}` | "busy" | "request";
/** A longer body is no step, and a longer answer offers no values. */
export const BODY_MAX = 256 * 1_024;

export type Headers = Readonly<Record<string, string>>;
/** Numbers of changed rows, by verb and table: `UPDATE orders`. */
export type Changes = Readonly<Record<string, number>>;

interface Timed {
  /** ms of a clock that all processes share. */
  readonly start: number;
  readonly end: number;
}

/** A request of a test, with its answer. */
export interface Exchange extends Timed {
  readonly type: "exchange";
  readonly method: string;
  readonly url: string;
  /** Names in lower case. */
  readonly headers: Headers;
  /** Bytes, one character each. Absent if the body is too long, or could not be read. */
  readonly body?: string | undefined;
  readonly status: number;
  readonly answerHeaders: Headers;
  /** The lines of Set-Cookie. */
  readonly cookies: readonly string[];
  readonly answer: string;
}

/** A statement that was sent outside of any request handler. */
export interface Statement extends Timed {
  readonly type: "statement";
  /** With its parameters as literals. */
  readonly sql: string;
  readonly rows: readonly Readonly<Record<string, string | null>>[];
}

/** The end of a transaction that a test shared with its service, to undo all that both did. */
export interface Undone extends Timed {
  readonly type: "undone";
}

/** A request as its server saw it. */
export interface Served extends Timed {
  readonly type: "served";
  readonly method: string;
  readonly path: string;
  readonly changes: Changes;
}

/** A write to a store other than PostgreSQL, outside of any request handler. A process logs each text once. */
export interface Missed {
  readonly type: "missed";
  readonly store: "MySQL" | "MongoDB" | "Redis";
  /** Its command and its table, without values. */
  readonly text: string;
}

/** The first line of a file. */
export interface Started {
  readonly type: "started";
  /** The script of the process. */
  readonly file: string;
  /** Its variables, by which the secrets in its requests are recognised. */
  readonly variables: Readonly<Record<string, string | undefined>>;
}

export type RecordedEvent = Exchange | Statement | Undone | Served | Missed | Started;
