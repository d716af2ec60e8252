import { hasFlag, type Client, type Command, type Queued } from "../commands/command.ts";
import { ReplyError } from "../data/reply-error.ts";
import { CommandParser, ProtocolError } from "../resp/command-parser.ts";
import { encodeReply, ErrorReply, type Push, QUEUED, type Reply, type RespVersion } from "../resp/reply.ts";
import type { Engine } from "./engine.ts";
import { Wait } from "./waiting.ts";

/** Output of a session; one character for each byte. */
export interface Wire {
  write(bytes: string): void;
  close(): void;
}

/** Commands that a transaction does not queue. */
const AT_ONCE: ReadonlySet<string> = new Set(["exec", "discard", "multi", "watch", "quit", "reset"]);
/** Commands that a subscribed RESP2 client may still send. */
const WHILE_LISTENING: ReadonlySet<string> = new Set([
  ...["subscribe", "unsubscribe", "psubscribe", "punsubscribe", "ping", "quit", "reset"],
]);

/** State of one client connection: parser, selected database, watches, subscriptions and transaction. */
export class Session implements Client {
  readonly id: number;
  readonly by: string;
  name = "";
  version: RespVersion = 2;
  database = 0;
  isWatchDirty = false;
  readonly channels = new Set<string>();
  readonly patterns = new Set<string>();
  readonly #engine: Engine;
  readonly #wire: Wire;
  readonly #parser = new CommandParser();
  #queue: Queued[] | undefined;
  #isRefused = false;
  #stopWaiting: (() => void) | undefined;
  #isWorking = false;
  #isLeaving = false;
  #isClosed = false;
  #output = "";

  /** @param by  The client's node. */
  constructor(engine: Engine, by: string, wire: Wire) {
    this.#engine = engine;
    this.by = by;
    this.#wire = wire;
    this.id = engine.admit(this);
  }

  get isQueueing(): boolean {
    return this.#queue !== undefined;
  }
  get isListening(): boolean {
    return this.channels.size + this.patterns.size > 0;
  }
  get isWaiting(): boolean {
    return this.#stopWaiting !== undefined;
  }

  /** Parses received bytes, and replies to each complete command. */
  receive(bytes: string): void {
    this.#parser.push(bytes);
    this.#work();
    this.#engine.settle();
  }

  begin(): void {
    this.#queue = [];
    this.#isRefused = false;
  }
  takeQueue(): readonly Queued[] | undefined {
    const queue = this.#queue;
    this.#queue = undefined;
    return this.#isRefused ? undefined : queue;
  }

  push(message: Push): void {
    this.#answer(message);
    if (!this.#isWorking) this.#flush();
  }

  reset(): void {
    this.#queue = undefined;
    this.#stopWaiting?.();
    this.#stopWaiting = undefined;
    this.#engine.unwatch(this);
    for (const name of this.channels) this.#engine.channels.unsubscribe(this, name);
    for (const pattern of this.patterns) this.#engine.channels.unsubscribePattern(this, pattern);
    this.channels.clear();
    this.patterns.clear();
  }
  leave(): void {
    this.#isLeaving = true;
  }
  close(): void {
    if (this.#isClosed) return;
    this.#flush();
    this.#isClosed = true;
    this.reset();
    this.#engine.clients.delete(this.id);
    this.#wire.close();
  }

  #work(): void {
    this.#isWorking = true;
    try {
      while (!this.isWaiting && !this.#isLeaving && !this.#isClosed) {
        const words = this.#parser.next();
        if (words === undefined) break;
        if (words.length > 0) this.#run(words);
      }
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.#answer(new ErrorReply(`ERR Protocol error: ${error.message}`));
      this.#isLeaving = true;
    } finally {
      this.#isWorking = false;
    }
    if (this.#isLeaving) this.close();
    else this.#flush();
  }

  #run(words: readonly string[]): void {
    const reply = this.#replyTo(words);
    if (!(reply instanceof Wait)) {
      this.#answer(reply);
      return;
    }
    this.#stopWaiting = this.#engine.wait(this, reply, (late) => {
      this.#stopWaiting = undefined;
      this.#answer(late);
      this.#work();
      this.#engine.settle();
    });
  }

  /** Runs a command. @returns its reply, or a wait for a blocking command. */
  #replyTo(words: readonly string[]): Reply | Wait {
    try {
      const command = this.#accept(words);
      if (this.#queue !== undefined && !AT_ONCE.has(command.name)) {
        this.#queue.push({ command, words });
        return QUEUED;
      }
      const reply = this.#engine.run(this, command, words);
      return reply instanceof Wait ? (reply.attempt() ?? reply) : reply;
    } catch (error) {
      if (error instanceof ReplyError) return new ErrorReply(error.message);
      throw error;
    }
  }

  /** Looks up and validates a command. A rejected one aborts the transaction. @throws {ReplyError} */
  #accept(words: readonly string[]): Command {
    try {
      const command = this.#engine.commands.find(words);
      if (this.isListening && this.version === 2 && !WHILE_LISTENING.has(command.name))
        throw new ReplyError(
          `ERR Can't execute '${command.name}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context`,
        );
      if (this.#queue !== undefined && hasFlag(command, "no_multi"))
        throw new ReplyError("ERR Command not allowed inside a transaction");
      return command;
    } catch (error) {
      this.#isRefused = true;
      throw error;
    }
  }

  #answer(reply: Reply): void {
    if (!this.#isClosed) this.#output += encodeReply(reply, this.version);
  }

  #flush(): void {
    const output = this.#output;
    if (output === "" || this.#isClosed) return;
    this.#output = "";
    this.#wire.write(output);
  }
}
