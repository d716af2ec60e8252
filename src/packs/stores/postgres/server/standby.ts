// Makes one connection look like one to a standby, from a failover on. `sql/demote.ts` has the idea.
import { mayEndReadOnly, withoutReadWrite } from "../../sql/demote.ts";
import { encodeMessage, MessageParser, type WireMessage } from "../protocol/messages.ts";

const SET_READ_ONLY = encodeMessage("Q", "SET default_transaction_read_only = on\0");
/** Query, Sync and FunctionCall, which the server answers with ReadyForQuery. */
const ENDS_BATCH = "QSF";
/** CommandComplete, ParameterStatus and ReadyForQuery. A notification may come between them, and is the client's. */
const OWN_ANSWERS = "CSZ";
const IN_RECOVERY = /\b(?:pg_catalog\.)?pg_is_in_recovery\s*\(\s*\)/gi;

/** Sits between a client and its backend. It counts their messages from the start, since it may speak only while neither does. */
export class StandbyFilter {
  readonly #requests = new MessageParser();
  readonly #answers = new MessageParser();
  /** The ReadyForQuery messages that are due, including that of the log-in. */
  #awaited = 1;
  #isBetweenTransactions = false;
  /** `due` until the session is idle, and `setting` until the server has answered. */
  #phase: "primary" | "due" | "setting" | "standby" = "primary";
  /** The number of the client's bytes that belong to whole messages. */
  #parsed = 0;
  /** From the first switch on, messages pass only as a whole. */
  #isRewriting = false;

  /** A transaction that is under way may still commit. */
  demote(): void {
    if (this.#phase === "primary") this.#phase = "due";
  }

  /** @returns the bytes that the backend must get before any further ones of the client. */
  interject(): string {
    const isIdle = this.#awaited === 0 && this.#isBetweenTransactions && this.#parsed === this.#requests.length;
    if (this.#phase !== "due" || !isIdle) return "";
    this.#phase = "setting";
    this.#isRewriting = true;
    return SET_READ_ONLY;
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
    }
    return this.#isRewriting ? rewritten : bytes;
  }

  toClient(bytes: string): string {
    let passed = "";
    this.#answers.push(bytes);
    for (let message; (message = this.#answers.next()) !== undefined;) {
      const { type, body } = message;
      if (this.#phase === "setting" && OWN_ANSWERS.includes(type)) {
        if (type === "Z") this.#phase = "standby";
        continue;
      }
      if (type === "Z") {
        this.#awaited--;
        this.#isBetweenTransactions = body === "I";
      }
      if (this.#isRewriting) passed += encodeMessage(type, body);
    }
    return this.#isRewriting ? passed : bytes;
  }

  /** True while the client's next bytes must wait. */
  get isBusy(): boolean {
    return this.#phase === "setting";
  }

  #rewrite({ type, body }: WireMessage): string {
    if (type !== "Q" && type !== "P") return body;
    // Parse has the name of its statement before the text, and the types of its parameters after it.
    const from = type === "P" ? body.indexOf("\0") + 1 : 0;
    const to = body.indexOf("\0", from);
    const sql = body.slice(from, to);
    if (mayEndReadOnly(sql)) this.#phase = "due";
    const onStandby = withoutReadWrite(sql).replace(IN_RECOVERY, "(SELECT true AS pg_is_in_recovery)");
    return body.slice(0, from) + onStandby + body.slice(to);
  }
}
