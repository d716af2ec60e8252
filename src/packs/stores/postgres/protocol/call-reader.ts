import { maskIds, type CallAnswer, type CallReader, type CallRequest } from "../../../../trace/calls/call.ts";
import {
  BodyReader,
  describeOpening,
  MessageParser,
  parseBind,
  parseDataRow,
  parseError,
  parseRowDescription,
  type ServerError,
  type WireMessage,
} from "./messages.ts";
import { memoizeByText } from "../../sql/memoize.ts";
import { normalizeSql } from "../../sql/text.ts";
import { ROWS_MAX } from "../../sql/values.ts";
import { classifyError, createAnswer, Statement, type Reply, type TransactionStatus } from "./statement.ts";
import { FateLog, TransactionLog } from "./transaction.ts";

const STATUSES: Readonly<Record<string, TransactionStatus>> = { I: "idle", T: "open", E: "failed" };

/** The server describes the columns again at each execution of a query, also of one that finds no row. */
const readColumnNames = memoizeByText((body): readonly string[] => parseRowDescription(body).map(({ name }) => name));

/** A statement that the server has parsed. */
interface Prepared {
  readonly sql: string;
  columns?: readonly string[];
}

interface Pending extends Reply {
  readonly request: CallRequest;
  /** The message that completes it: ReadyForQuery, the end of an Execute, or ParseComplete. */
  readonly endsWith: "ready" | "execute" | "parse";
  readonly prepared?: Prepared | undefined;
}

/** The requests up to a Sync, which ReadyForQuery ends. A simple query is a batch of its own. */
interface Batch {
  readonly calls: Pending[];
  /** Index of the first call that is not complete. */
  next: number;
  isClosed: boolean;
}

/**
 * Calls of PostgreSQL: the log-in, each simple query, and each execution of the extended protocol. A call is answered by ReadyForQuery,
 * because an implicit commit can still fail after CommandComplete.
 */
export class PostgresCallReader implements CallReader {
  readonly #requests = new MessageParser();
  readonly #answers = new MessageParser();
  readonly #transaction = new TransactionLog();
  readonly #fates = new FateLog();
  readonly #batches: Batch[] = [];
  readonly #statements = new Map<string, Prepared>();
  readonly #portals = new Map<
    string,
    { readonly prepared: Prepared; statement: Statement; readonly values: (string | null)[] }
  >();
  #hasStarted = false;
  /** Answers of one byte to requests for encryption that are due. */
  #bytesDue = 0;
  /** A Parse that no Bind has followed, with its index in the stream. */
  #unbound: { readonly prepared: Prepared; readonly start: number } | undefined;
  /** The statement that was parsed last without a Bind, whose description arrives after its call has ended. */
  #described: Prepared | undefined;

  readRequests(data: string): CallRequest[] {
    const parser = this.#requests;
    const before = parser.length;
    const found: CallRequest[] = [];
    parser.push(data);
    for (let message = parser.next(this.#hasStarted); message !== undefined; message = parser.next(this.#hasStarted)) {
      const offset = Math.max(0, (this.#unbound?.start ?? message.start) - before);
      const call = this.#onRequest(message, offset);
      if (call === undefined) continue;
      found.push(call.request);
      if (call.request instanceof Statement) this.#transaction.add(call.request);
      const batch = this.#openBatch();
      batch.calls.push(call);
      batch.isClosed = call.endsWith === "ready" || message.type === "S";
    }
    return found;
  }

  readAnswers(data: string): CallAnswer[] {
    const skipped = Math.min(this.#bytesDue, data.length);
    this.#bytesDue -= skipped;
    this.#answers.push(data.slice(skipped));
    const found: CallAnswer[] = [];
    for (let message = this.#answers.next(); message !== undefined; message = this.#answers.next())
      this.#onAnswer(message, found);
    return found;
  }

  /** A `NotificationResponse` has its type, its length and a process id before the channel. */
  nameUnasked(data: string): string | undefined {
    if (!data.startsWith("A")) return undefined;
    return `notification ${maskIds(new BodyReader(data.slice(1 + 4 + 4)).text())}`.trimEnd();
  }

  #onRequest({ type, body, start }: WireMessage, offset: number): Pending | undefined {
    const reader = new BodyReader(body);
    switch (type) {
      case "":
        return this.#onOpening(body, offset);
      case "Q":
        return createPending(new Statement(reader.text(), [], offset), "ready");
      case "P": {
        const name = reader.text();
        const prepared = { sql: reader.text() };
        this.#statements.set(name, prepared);
        this.#unbound = { prepared, start };
        return undefined;
      }
      case "B":
        return this.#onBind(body, offset);
      case "E":
        return this.#onExecute(reader.text(), offset);
      case "C":
        (body.startsWith("S") ? this.#statements : this.#portals).delete(new BodyReader(body.slice(1)).text());
        return undefined;
      case "H":
      case "S":
        return this.#onFlush(type === "S", offset);
      default:
        return undefined;
    }
  }

  #onOpening(body: string, offset: number): Pending | undefined {
    const operation = describeOpening(body) ?? "";
    if (operation === "SSL" || operation === "GSS") this.#bytesDue++;
    else this.#hasStarted = true;
    // A request to cancel has no answer.
    if (!operation.startsWith("CONNECT")) return undefined;
    return createPending({ operation, kind: "CONNECT", offset, isHandshake: true }, "ready");
  }

  /** A call begins at its Bind, where a query takes its snapshot. */
  #onBind(body: string, offset: number): Pending {
    const { portal, statement: name, values } = parseBind(body);
    const prepared = this.#statements.get(name) ?? { sql: `EXECUTE ${name}` };
    const statement = new Statement(prepared.sql, values, offset);
    statement.isPartial = true;
    this.#unbound = undefined;
    this.#portals.set(portal, { prepared, statement, values: [...values] });
    return createPending(statement, "execute", prepared);
  }

  /** A further Execute of a portal fetches more rows of a cursor. */
  #onExecute(name: string, offset: number): Pending | undefined {
    const portal = this.#portals.get(name);
    if (portal === undefined) return undefined;
    const { prepared, statement, values } = portal;
    if (!statement.isPartial) {
      const fetch = new Statement(prepared.sql, values, offset);
      fetch.fate = { type: "none" };
      return createPending(fetch, "execute", prepared);
    }
    statement.isPartial = false;
    return undefined;
  }

  /** Some drivers parse a statement in a round trip of its own, to learn the types of its parameters. */
  #onFlush(isSync: boolean, offset: number): Pending | undefined {
    const { prepared } = this.#unbound ?? {};
    this.#unbound = undefined;
    if (prepared === undefined) {
      if (isSync) this.#openBatch().isClosed = true;
      return undefined;
    }
    const operation = `PREPARE ${normalizeSql(prepared.sql)}`;
    const kind = `PREPARE ${normalizeSql(prepared.sql, true)}`;
    return createPending(
      { operation, kind, offset, isHandshake: true, details: { text: prepared.sql } },
      "parse",
      prepared,
    );
  }

  #openBatch(): Batch {
    const last = this.#batches.at(-1);
    if (last?.isClosed === false) return last;
    const batch = { calls: [], next: 0, isClosed: false };
    this.#batches.push(batch);
    return batch;
  }

  #onAnswer({ type, body }: WireMessage, found: CallAnswer[]): void {
    const [batch] = this.#batches;
    if (batch === undefined) return;
    const call = batch.calls[batch.next];
    if (type === "Z") {
      const last = batch.calls.at(-1)?.request;
      this.#fates.finish(body === "I", last instanceof Statement ? last : undefined);
      this.#finish(this.#batches.splice(0, 1), found, STATUSES[body]);
      if (body === "I" && this.#batches.length === 0) this.#transaction.reset();
    } else if (type === "E") this.#onError(batch, parseError(body), found);
    else if (type === "T") this.#onColumns(call, readColumnNames(body));
    else if (type === "G" && call?.endsWith === "execute") this.#ignoreSync(batch);
    if (call === undefined) return;
    if (type === "D" && call.rows.length < ROWS_MAX) call.rows.push(parseDataRow(body));
    else if (type === "C") this.#onComplete(call, new BodyReader(body).text());
    else if (type === "s" && call.request instanceof Statement) this.#fates.complete(call.request, "", call.request);
    const isComplete = call.endsWith === "execute" ? "CIs".includes(type) : call.endsWith === "parse" && type === "1";
    if (!isComplete) return;
    this.#described = call.endsWith === "parse" ? call.prepared : undefined;
    batch.next++;
    // The client asked with Flush, and waits.
    if (!batch.isClosed) this.#answerOpen(batch, found);
  }

  #onComplete({ request, tags }: Pending, tag: string): void {
    if (request instanceof Statement) this.#fates.complete(request.parts?.[tags.length] ?? request, tag, request);
    tags.push(tag);
  }

  #onColumns(call: Pending | undefined, columns: readonly string[]): void {
    const prepared = this.#described ?? call?.prepared;
    this.#described = undefined;
    if (prepared !== undefined) prepared.columns = columns;
    else if (call !== undefined) Object.assign(call, { columns, rows: [] });
  }

  /** The server skips the rest of the batch, and rolls its implicit transaction back. */
  #onError(batch: Batch, error: ServerError, found: CallAnswer[]): void {
    const { calls } = batch;
    const failed = Math.min(batch.next, calls.length - 1);
    const unfinished = calls
      .slice(batch.next)
      .flatMap(({ request, tags }) =>
        request instanceof Statement ? (request.parts ?? [request]).slice(tags.length) : [],
      );
    this.#fates.fail(unfinished, classifyError(error).isConflict === true);
    const committed = calls.findLastIndex(({ tags }) => tags.includes("COMMIT"));
    calls.forEach((call, i) => {
      if (i === failed) call.error = error;
      else if (i > failed) call.undone = "skipped";
      else if (i > committed && call.request.isTentative !== true) call.undone = "rolled back";
    });
    batch.next = calls.length;
    if (error.isFatal) {
      for (const later of this.#batches.slice(1)) for (const call of later.calls) call.error = error;
      this.#finish(this.#batches.splice(0), found);
    } else if (!batch.isClosed) this.#answerOpen(batch, found);
  }

  /** During `COPY … FROM STDIN` the server ignores Sync, so the batch lasts until the next one. */
  #ignoreSync(batch: Batch): void {
    if (this.#batches.length === 1) batch.isClosed = false;
  }

  #answerOpen(batch: Batch, found: CallAnswer[]): void {
    this.#finish([{ ...batch, calls: batch.calls.splice(0, batch.next) }], found);
    batch.next = 0;
  }

  #finish(batches: readonly Batch[], found: CallAnswer[], status?: TransactionStatus): void {
    for (const { calls } of batches)
      for (const call of calls) {
        call.columns ??= call.prepared?.columns;
        found.push(createAnswer(call.request, call, status));
      }
  }
}

function createPending(request: CallRequest, endsWith: Pending["endsWith"], prepared?: Prepared): Pending {
  return { request, endsWith, prepared, tags: [], rows: [] };
}
