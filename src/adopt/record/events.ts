// The events of a recording. Each process of the user's command writes them to a file of its own, one JSON text a line.
import type { StoreLogin } from "../../hosts/store-copy.ts";
import type { SourceLine } from "../../trace/origins.ts";
import type { Plain } from "../../data/plain.ts";

/** Names the folder of the recording, in the processes of the command. */
export const FOLDER_VARIABLE = "FAULTLINE_RECORD";
/** Names the hosts beside this machine whose stores may be copied, with commas. */
export const HOSTS_VARIABLE = "FAULTLINE_RECORD_HOSTS";
/** The subfolders with the events, and with the files of the copies. */
export const EVENTS = "events";
export const COPIES = "copies";
/** The subfolder with the pulses: files whose time of change is all that they say. */
export const PULSES = "pulses";
export const PULSE_MS = 500;
/** The id of a process that is responsive, the last work of any process, the last request, or a store that is too large. */
export type Pulse = `${number}` | "busy" | "request" | "refusal";
/** A longer body is no step, and a longer answer offers no values. */
export const BODY_MAX = 256 * 1_024;
/** The largest store that is copied. Each run of a search loads it. */
export const STORE_MEGABYTES_MAX = 64;

export type Headers = Readonly<Record<string, string>>;

/** A request with its answer. */
export interface Exchange {
  /** ms of a clock that all processes share. */
  readonly start: number;
  readonly end: number;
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
  /** The line of the project that sent it, such as `server.js:3`. */
  readonly place?: string | undefined;
}

/** A request as its client saw it: one of a test, or a call of the service to another host. */
export interface Sent extends Exchange {
  readonly type: "sent";
}

/** The files that hold a store, in the order in which they load. Each is named by the hash of its content. */
export type StoreCopy = readonly (readonly [table: string, file: string])[];
/** The stores at one moment, by {@link nameStore}. */
export type Copy = Readonly<Record<string, StoreCopy>>;

/** A request as its server saw it. */
export interface Served extends Exchange {
  readonly type: "served";
  /** The time of its start, in ms since 1970. */
  readonly date: number;
  /** The pattern of its path, if the framework shows it. */
  readonly pattern?: string | undefined;
  readonly before: Copy;
  readonly after: Copy;
  /** Identifies a transaction that was open before the request began. */
  readonly transaction?: string | undefined;
}

/** The state of a serving process, whenever it has changed. */
export interface ProcessState {
  readonly type: "process";
  /** Its script, and the arguments. */
  readonly argv: readonly string[];
  readonly cwd: string;
  readonly variables: Readonly<Record<string, string | undefined>>;
}

/** The place in the project's code that a serving process has its server from. */
export interface ServerOrigin {
  readonly type: "origin";
  /** The CommonJS module that exports the server or its handler. */
  readonly exporter?: string | undefined;
  /** The project's lines on the stack when the server was created, innermost first, with absolute paths. */
  readonly stack: readonly SourceLine[];
}

/** A store, after its first copy. */
export interface StoreFound {
  readonly type: "store";
  readonly login: StoreLogin;
  readonly program: string;
  readonly config: Readonly<Record<string, Plain>>;
}

/** A server to which a process has sent the hello of SMTP. */
export interface MailServer {
  readonly type: "mail";
  readonly host: string;
  readonly port: number;
}

/** The primary keys in a file of a copy. */
export interface FileIds {
  readonly type: "ids";
  readonly file: string;
  readonly ids: readonly string[];
}

/** A store that was not copied, or a thing in it. */
export interface CopyProblem {
  readonly type: "problem";
  readonly store: string;
  readonly reason: "remote" | "large" | "failed" | "omitted" | "native";
  readonly detail: string;
}

export type RecordedEvent =
  | Sent
  | Served
  | ProcessState
  | ServerOrigin
  | StoreFound
  | MailServer
  | FileIds
  | CopyProblem;

/** True for the path of a test, a test's helper or a package, from the project's folder. */
export function isTestFile(path: string): boolean {
  return /node_modules|(\b|__)(test|spec|e2e)s?(\b|__)/.test(path);
}

/** Such as `postgres://localhost:5432/shop`. All names of this machine count as one. */
export function nameStore(login: StoreLogin): string {
  return `${nameServer(login)}/${login.database}`;
}

export function nameServer({ kind, host, port }: StoreLogin): string {
  return `${kind}://${isLoopback(host) ? "localhost" : host}:${port}`;
}

export function isLoopback(hostname: string): boolean {
  return /^(localhost|.*\.localhost|127\.[\d.]+|0\.0\.0\.0|\[?::1?\]?|\[?::ffff:(7f|127\.).*)$/.test(hostname);
}
