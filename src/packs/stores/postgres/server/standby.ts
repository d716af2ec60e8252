// Makes one connection look like one to a standby, from a failover on. `sql/demote.ts` has the idea, and `standby-sql.ts` the statements.
import { mayEndReadOnly } from "../../sql/demote.ts";
import { encodeMessage, MessageParser, parseError, type WireMessage } from "../protocol/messages.ts";
import { mayDifferOnStandby, moveAdvisoryLocks, rewriteForStandby, toStandbyError } from "./standby-sql.ts";

const SET_READ_ONLY = encodeMessage("Q", "SET default_transaction_read_only = on\0");
const READY = encodeMessage("Z", "I");
/** Query, Sync and FunctionCall, which the server answers with ReadyForQuery. */
const ENDS_BATCH = "QSF";
const NOTIFICATION = "A";
const WAITS_FOR_LOCK = /\bpg_advisory_lock/i;
const DROPS_STATEMENTS = /^\s*(?:DISCARD\s+ALL|DEALLOCATE)\b/i;

/** Sits between a client and its backend. It counts their messages from the start, since it may speak only while neither does. */
export class StandbyFilter {
  readonly #requests = new MessageParser();
  readonly #answers = new MessageParser();
  /** The ReadyForQuery messages that are due, including that of the log-in. */
  #awaited = 1;
  /** Those that are due for the filter's own requests. */
  #ownAwaited = 0;
  #isBetweenTransactions = false;
  /** The number of the failover that has left it behind. */
  #failover: number | undefined;
  /** True if the session must be set up as soon as it is idle. */
  #isDue = false;
  /** The number of the client's bytes that belong to whole messages. */
  #parsed = 0;
  /** From the first switch on, messages pass only as a whole. */
  #isRewriting = false;
  /** Until that switch: the Parse messages of the named statements that must then be prepared again. */
  readonly #prepared = new Map<string, string>();
  #usesAdvisoryLocks = false;
  /** True if the latest statement may wait for an advisory lock. */
  #mayWaitForLock = false;
  /**
   * The answer to a statement that was waiting for an advisory lock at the failover. It gets that lock as soon as the holder has moved
   * its own, so the client must not know until the session has the moved lock.
   */
  #withheld: string | undefined;

  /** A transaction that is under way may still commit. @param failover  Its number. */
  demote(failover: number): void {
    if (this.#failover !== undefined) return;
    this.#failover = failover;
    this.#isDue = true;
    if (this.#awaited > 0 && this.#mayWaitForLock) this.#withheld = "";
  }

  /** @returns the bytes that the backend must get before any further ones of the client. */
  interject(): string {
    if (this.#failover === undefined || !this.#isDue || !this.#isIdle) return "";
    const batches = [SET_READ_ONLY, ...(this.#isRewriting ? [] : this.#listFirstBatches(this.#failover))];
    this.#isDue = false;
    this.#isRewriting = true;
    this.#ownAwaited = batches.length;
    return batches.join("");
  }

  fromClient(bytes: string): string {
    let rewritten = "";
    this.#requests.push(bytes);
    // Only the startup message has no type.
    for (let message; (message = this.#requests.next(this.#parsed > 0)) !== undefined;) {
      const { type, body, start } = message;
      this.#parsed = start + type.length + 4 + body.length;
      this.#isBetweenTransactions = false;
      if (type !== "" && ENDS_BATCH.includes(type)) this.#awaited++;
      if (this.#isRewriting) rewritten += encodeMessage(type, this.#rewrite(message));
      else this.#note(message);
    }
    return this.#isRewriting ? rewritten : bytes;
  }

  toClient(bytes: string): string {
    let passed = "";
    this.#answers.push(bytes);
    for (let message; (message = this.#answers.next()) !== undefined;) {
      const { type, body } = message;
      if (this.isBusy) {
        passed += this.#takeOwnAnswer(message);
        continue;
      }
      if (type === "Z") {
        this.#awaited--;
        this.#isBetweenTransactions = body === "I";
      }
      if (this.#isRewriting && type !== NOTIFICATION)
        passed += encodeMessage(type, type === "E" ? toStandbyError(body) : body);
      else if (type === "E") passed += this.#release();
    }
    if (this.#isRewriting) return passed;
    if (this.#withheld === undefined) return passed + bytes;
    this.#withheld += bytes;
    // A session that is not idle after its answer cannot move its lock yet.
    return this.#awaited === 0 && !this.#isIdle ? this.#release() : "";
  }

  /** True while the client's next bytes must wait. */
  get isBusy(): boolean {
    return this.#ownAwaited > 0;
  }

  get #isIdle(): boolean {
    return this.#awaited === 0 && this.#isBetweenTransactions && this.#parsed === this.#requests.length;
  }

  /** Brings along what the session has from its time on the primary. Each batch is answered with one ReadyForQuery. */
  #listFirstBatches(failover: number): string[] {
    const batches = [...this.#prepared].map(
      ([name, body]) =>
        encodeMessage("C", `S${name}\0`) +
        encodeMessage("P", this.#rewrite({ type: "P", body })) +
        encodeMessage("S", ""),
    );
    if (!this.#usesAdvisoryLocks) return batches;
    const mayWait = this.#withheld !== undefined;
    return [...batches, encodeMessage("Q", `${moveAdvisoryLocks(failover, { mayWait })}\0`)];
  }

  /** @returns what the client gets of it. */
  #takeOwnAnswer({ type, body }: WireMessage): string {
    if (type === "Z" && --this.#ownAwaited === 0) return this.#release();
    if (type !== "E") return "";
    if (parseError(body).isFatal) return encodeMessage(type, body);
    // A timeout or a cancel request has ended the wait for the lock.
    if (this.#withheld !== undefined) this.#withheld = encodeMessage(type, body) + READY;
    return "";
  }

  #release(): string {
    const withheld = this.#withheld ?? "";
    this.#withheld = undefined;
    return withheld;
  }

  /** Notes what a request to the primary leaves in the session. */
  #note({ type, body }: WireMessage): void {
    if (type === "B") {
      const [, statement = ""] = body.split("\0", 2);
      if (statement !== "") this.#mayWaitForLock = WAITS_FOR_LOCK.test(this.#prepared.get(statement) ?? "");
    } else if (type === "C" && body.startsWith("S")) this.#prepared.delete(body.slice(1, -1));
    if (type !== "Q" && type !== "P") return;
    const { before, sql } = splitRequest({ type, body });
    if (DROPS_STATEMENTS.test(sql)) this.#prepared.clear();
    const mayDiffer = mayDifferOnStandby(sql);
    this.#mayWaitForLock = mayDiffer && WAITS_FOR_LOCK.test(sql);
    if (!mayDiffer) return;
    this.#usesAdvisoryLocks ||= /_advisory_/i.test(sql);
    if (before.length > 1) this.#prepared.set(before.slice(0, -1), body);
  }

  #rewrite(message: Request): string {
    if (this.#failover === undefined || (message.type !== "Q" && message.type !== "P")) return message.body;
    const { before, sql, after } = splitRequest(message);
    if (mayEndReadOnly(sql)) this.#isDue = true;
    return before + rewriteForStandby(sql, this.#failover) + after;
  }
}

type Request = Pick<WireMessage, "type" | "body">;

/** Splits a Query or a Parse. The latter has the name of its statement before the text, and the types of its parameters after it. */
function splitRequest({ type, body }: Request): Record<"before" | "sql" | "after", string> {
  const from = type === "P" ? body.indexOf("\0") + 1 : 0;
  const to = body.indexOf("\0", from);
  return { before: body.slice(0, from), sql: body.slice(from, to), after: body.slice(to) };
}
