// Calls: requests with their answers on TCP connections, as the decoders of packs read them.
//
// Models: pipelines, answers in any order, requests in several segments, retransmissions and the simulated TLS.
// Omits: protocols without a decoder, and datagrams. `message.ts` has what either side sends unasked, also after an upgrade.

import type { Access, RowValues } from "./access.ts";
import type { Upgrade } from "./message.ts";
import type { Plain } from "../../data/plain.ts";
import type { Micros, RecordId } from "../record.ts";

export type CallDetails = Readonly<Record<string, Plain>>;

/** A request, from the moment at which its operation is known. */
export interface CallRequest {
  /** The text that patterns match: `POST /charges?dry=1`, `SET lock:7 a1 NX`. */
  readonly operation: string;
  /** The operation without ids and values, equal for all calls from one place in a program: `SET lock:*`. */
  readonly kind: string;
  /** @internal A better name than `kind` for the injection point of a search; see `Step.site`. */
  readonly site?: string | undefined;
  /** @internal A better name than `kind` for a reader. Patterns do not match it. */
  readonly label?: string | undefined;
  /** Index of its first byte in the data that was just read. Default 0. */
  readonly offset?: number;
  /** True while a part of it, such as a body, has not been read. */
  readonly isPartial?: boolean;
  /** @internal True while its answer has begun and not ended, as that of a long poll with early headers. */
  readonly hasOpenAnswer?: boolean;
  /** True if the server may wait for an event before it answers, as for `BLPOP`. */
  readonly mayWait?: boolean;
  /** True if it only prepares the connection or a later call, as a log-in does. A driver makes it, not the program. */
  readonly isHandshake?: boolean;
  /** The operation for people, where it differs: with parameters in their places, without a script's text, and without passwords. */
  readonly summary?: string;
  /** A shorter summary for one line of an explanation. */
  readonly brief?: string;
  /** The value that it sets, whatever was there before. Absent for a relative or conditional change. */
  readonly assigns?: { readonly name: string; readonly value: string } | undefined;
  /**
   * `creates`: it makes a new row or document. `adds`: it has another effect each time, as an increment does. `removes`: it
   * deletes its subject, and so counts as a change even where there was nothing to delete.
   */
  readonly change?: "creates" | "adds" | "removes" | undefined;
  /** True if it changes nothing. */
  readonly isRead?: boolean;
  /** @internal True if it changes no data, but at most a setting or the state of its connection, such as a savepoint. */
  readonly isOfSession?: boolean;
  /** The key, table or route that it is about, without ids; and the ids that it names. */
  readonly subject?: { readonly name: string; readonly ids: readonly string[] } | undefined;
  /** All tables or keys that it uses, without ids. Default: its subject, read or written as `isRead` says. */
  readonly footprint?: Footprint | undefined;
  /** Lifetimes that it sets, such as that of a lock, ms. */
  readonly lifetimesMs?: readonly number[];
  /**
   * The tables, rows and columns that it uses. `footprint`, `subject`, `assigns` and `isRead` follow from these, unless it states them.
   * Default: its subject, as `isRead`, `change` and `assigns` describe the use.
   */
  readonly accesses?: readonly Access[];
  /** @internal Of a script that ends by appending to a list, and answers with its new length: that access. */
  readonly append?: Access | undefined;
  /** Set if it begins or ends a transaction. */
  readonly control?: "begin" | "commit" | "rollback" | undefined;
  /** True inside a transaction: its effect lasts only if {@link Call.commit} succeeds. */
  readonly isTentative?: boolean;
  /** The tentative requests of its connection whose effects it makes permanent. */
  readonly commits?: readonly CallRequest[] | undefined;
  /**
   * Identifies its transaction, in a protocol whose transactions may use several connections. The call with this name and
   * `control: "commit"` then commits the tentative ones, and needs no `commits`. The first call begins the transaction.
   */
  readonly transaction?: string | undefined;
  /** The operations of a request that has several. Patterns of `at-most-once` match each of them. */
  readonly parts?: readonly CallRequest[] | undefined;
  /** The result of its transaction, as far as the answers have shown it. Without it, its own answer decides. */
  readonly fate?: Fate | undefined;
  /**
   * Set by its answer, if that shows more than success: the result for each document or row of a batch, or one result for all.
   * Default: a successful call has changed something.
   */
  readonly changes?: readonly ChangeResult[] | undefined;
  /** The prepared transaction that it ends. */
  readonly resolves?: { readonly name: string; readonly isCommit: boolean } | undefined;
  /** Its parts in the terms of its protocol, for people. SQL has `text` and `parameters`. */
  readonly details?: CallDetails;
  /** A key by which a server may recognise a repetition. */
  readonly idempotencyKey?: string | undefined;
  /** Returns a part by the name that `by` has in a scenario, such as `json.order`. The name `""` means the whole request. */
  field?(name: string): string | undefined;
  /** For a batch: returns {@link field} for each of its documents or rows. `undefined` if they share that part. */
  listFields?(name: string): readonly (string | undefined)[] | undefined;
  /** The names that {@link field} has a value for, the most readable first. Lost and repeated work is learned only from these. */
  readonly fieldNames?: readonly string[];
  /** Returns the values that tell it from other calls of its kind, such as a tenant. Default: those of its first access. */
  listIds?(): readonly CallId[];
  /** Returns the values in it and in its answer that reports must not show, if only its protocol identifies them. */
  findSecrets?(answer?: Omit<CallAnswer, "request">): readonly CallSecret[];
}

export interface CallId {
  /** Its column, field or other place in the request. */
  readonly name: string;
  readonly value: string;
  /** True for a value that the call only carries, which may as well be a count or a status. Any other selects a key, row or resource. */
  readonly isPayload?: boolean;
}

/** Names as the store of the pack has them. `*` stands for any, as in the call of a stored procedure. */
export interface Footprint {
  readonly reads: readonly string[];
  readonly writes: readonly string[];
}

/** `by` is the request that ended the transaction. A prepared one waits for a request that resolves its `name`, on any connection. */
export type Fate =
  | { readonly type: "open" }
  | { readonly type: "none" }
  | { readonly type: "unknown" }
  | { readonly type: "committed"; readonly by: CallRequest | undefined }
  | { readonly type: "prepared"; readonly by: CallRequest; readonly name: string };

/** `unknown`: the answer would be the same either way. */
export type ChangeResult = "changed" | "unchanged" | "unknown";

export interface CallSecret {
  readonly value: string;
  /** Its column or field. With a name, the value is a secret only if the name suggests one, as `password` does. */
  readonly name?: string;
}

export interface CallAnswer {
  /** The object that {@link CallReader.readRequests} returned. */
  readonly request: CallRequest;
  /** A few words: `201 Created`, `nil`. */
  readonly text: string;
  /** The answer without any data, for a page that omits data; default its outcome. */
  readonly kind?: string;
  /** `ok`: the server did it. `rejected`: a working server did nothing, as with 404. `failed`: the server could not, as with 503. */
  readonly outcome: "ok" | "rejected" | "failed";
  /** True if a rejection is an error, such as 404 or `NOSCRIPT`, and not only a write that changed nothing. A conflict need not say so. */
  readonly isError?: boolean;
  /** Set if the error asks the client to make the call again, here or at another server: the {@link CallRequest.kind} of that call. */
  readonly retryKind?: string;
  /** True for an error that another request causes, such as a deadlock or a duplicate key. It is tolerated under no fault. */
  readonly isConflict?: boolean;
  /** The kind of such an error, where an explanation has a pattern for it. */
  readonly conflict?: "deadlock" | "duplicate";
  /** The first values of a list, which `text` and `details` omit. */
  readonly values?: readonly string[];
  /** True if the server gave up after a time limit. */
  readonly isTimeout?: boolean;
  /** True if the server declines all work for now, as with 503. */
  readonly isUnavailable?: boolean;
  /** True if the request asked for a lock with a lifetime, and did not get it. */
  readonly isLocked?: boolean;
  /**
   * Its parts in the terms of its protocol, for people. SQL has `tag`, `rowCount`, `columns`, the first `rows`, `sqlstate`,
   * `message`, and `transaction`: `idle`, `open` or `failed`.
   */
  readonly details?: CallDetails;
}

/** Reads one connection. Each method receives the next bytes of its direction, in pieces of any size, one character a byte. */
export interface CallReader {
  readRequests(data: string): readonly CallRequest[];
  /** Returns an answer as soon as a client could know the outcome. A message that answers no request is left out. */
  readAnswers(data: string): readonly CallAnswer[];
  /** True once the connection carries another protocol, as after an upgrade. */
  readonly hasEnded?: boolean;
  /**
   * Present in a protocol with upgrades, and set by the answer that agrees to one. `rest` has the server's bytes that followed that
   * answer in the same piece.
   */
  readonly upgrade?: (Upgrade & { readonly rest: string }) | undefined;
  /** True if bytes that belong to no call only keep a connection or a replica up to date, as heartbeats do. They are then no steps. */
  readonly hasUpkeep?: boolean;
  /** The channel of the latest message that the server has sent unasked. */
  readonly channel?: string | undefined;
  /** @internal Names bytes that the server has sent unasked, without their ids. */
  nameUnasked?(data: string): string | undefined;
}

export interface CallEvent {
  readonly time: Micros;
  readonly record: RecordId;
}

/** A call as far as the records show it. Its optional parts appear as the run goes on. */
export interface Call {
  /** Unique in its run: see {@link nameCall}. */
  readonly id: string;
  /** Its number among the calls from this port to this node, from 0. */
  readonly index: number;
  readonly protocol: string;
  readonly decoder: Protocol;
  readonly from: string;
  readonly to: string;
  /** The caller's port, which identifies the connection. */
  readonly port: number;
  readonly request: CallRequest;
  readonly sent: CallEvent;
  /** The whole request reached the server's machine. */
  readonly received?: CallEvent;
  /** The server let it wait for a lock. `holder` is the latest call on the connection that held the lock then. */
  readonly waited?: CallEvent & { readonly lock: string; readonly holder: Call | undefined };
  /** The server wrote the answer. */
  readonly answered?: CallEvent & Omit<CallAnswer, "request">;
  /** The answer reached the caller's machine. */
  readonly returned?: CallEvent;
  /** The connection ended at this side before the answer returned. */
  readonly lost?: CallEvent & { readonly by: "caller" | "server" };
  /** The same as the caller sees it. It is absent for as long as a server's reset has not arrived. */
  readonly closed?: CallEvent & { readonly by: "caller" | "server" };
  /** Of a tentative call: the call that asked to commit its transaction. */
  readonly commit?: Call;
  /** Of such a call: the tentative calls of its transaction. */
  readonly commits?: readonly Call[];
  /**
   * The server's own statement on whether the call had an effect. `isReplay` is set with the answer, if it had none because an earlier
   * call with its idempotency key had. A call with neither was refused.
   */
  readonly effect?: CallEvent & { readonly hasHappened: boolean; readonly isReplay?: boolean };
}

/** True for any error, whether the server has failed or has refused the call. */
export function isErrorAnswer({ outcome, isError, isConflict }: Omit<CallAnswer, "request">): boolean {
  return outcome === "failed" || isError === true || isConflict === true;
}

export type CallEnds = Pick<Call, "from" | "port" | "to">;

export function nameConnection({ from, port, to }: CallEnds): string {
  return `${from} ${port} ${to}`;
}

/** Calls with equal names can belong to one transaction. */
export function nameSession(call: Call): string {
  return call.request.transaction ?? nameConnection(call);
}

export function nameCall(call: CallEnds & Pick<Call, "index">): string {
  return `${nameConnection(call)} ${call.index}`;
}

/** The patterns of an explanation that a protocol can have a remedy for. */
export type PatternName =
  | "lost-update"
  | "check-then-insert"
  | "check-then-act"
  | "write-skew"
  | "stale-write"
  | "stale-snapshot"
  | "deadlock"
  | "read-before-commit"
  | "split-transaction"
  | "open-transaction"
  | "half-done"
  | "effect-twice"
  | "exhausted-pool";

/** The facts and words of a protocol that explanations and reports use. Where one is absent, they say nothing. */
export interface Protocol {
  /** True if a program handles each call as a request of its own, and may make calls for it. */
  readonly isForServices?: boolean;
  /** Advice in one sentence; backticks mark code. */
  readonly remedies?: Readonly<Partial<Record<PatternName, string>>>;
  /**
   * Returns the value that a read found for the field that a write assigns, in the row or key with this id.
   *
   * @returns `null` if the row or key was absent, and `undefined` if the answer does not show it.
   */
  readValue?(
    answer: Omit<CallAnswer, "request">,
    wanted: { readonly name: string | undefined; readonly id: string },
  ): string | null | undefined;
  /** Returns the first rows of an answer, in the columns of one of the call's tables. */
  readRows?(answer: Omit<CallAnswer, "request">, access: Access): readonly RowValues[];
  /**
   * Returns the parts of an answer, which a check names as `answer.NAME`. A name recurs for each row. Default: `answer` is its text.
   *
   * @param wanted  The only name that the caller needs. Without it, parts that say nothing about the work may be left out.
   */
  listAnswerFields?(answer: Omit<CallAnswer, "request">, wanted?: string): readonly Pick<CallId, "name" | "value">[];
  /** Attributes of a call for OpenTelemetry; default those of a database. @param text  The call, with secrets masked. */
  describeSpan?(text: string, answer: string | undefined): Readonly<Record<string, string | number | undefined>>;
}

/** The part of a {@link Call} that has just appeared. */
export type CallPhase = "sent" | "received" | "waited" | "answered" | "returned" | "lost" | "effect";

/** Replaces the ids in a path or key by `*`, for {@link CallRequest.kind}. An id is a part with a digit, except a version such as `v2`. */
export function maskIds(text: string): string {
  return DIGIT.test(text) ? text.replace(ID_PART, "*") : text;
}

/** The parts of a path or key that {@link maskIds} replaces, each named by the word before it. */
export function listMaskedIds(text: string): CallId[] {
  if (!DIGIT.test(text)) return [];
  return [...text.matchAll(ID_PART)].map(({ 0: value, index }) => ({
    name:
      maskIds(text.slice(0, index))
        .split(/[/:\s]/)
        .at(-2) || "id",
    value,
  }));
}

const DIGIT = /\d/;
const ID_PART = /(?<![^/:\s])(?!v\d+(?![^/:\s]))[^/:\s\d]*\d[^/:\s]*/g;
