import type { Client, Command, Queued } from "../commands/command.ts";
import { ReplyError } from "../data/reply-error.ts";
import { CommandParser, ProtocolError } from "../resp/command-parser.ts";
import { encodeReply, ErrorReply, type Push, QUEUED, type Reply, type RespVersion } from "../resp/reply.ts";
import { admit, isPaused } from "./admission.ts";
import type { Engine } from "./engine.ts";
import { OutputLimiter } from "./output-limiter.ts";
import { Wait } from "./waiting.ts";

/** Output of a session; one character for each byte. */
export interface Wire {
  /** The client's port. */
  readonly port?: number;
  /** Written bytes for which the socket has no room yet. */
  readonly unsentBytes?: number;
  write(bytes: string): void;
  /** @param isGraceful  False if unsent bytes are dropped. */
  close(isGraceful: boolean): void;
}

/** Commands that a transaction does not queue. */
const AT_ONCE: ReadonlySet<string> = new Set(["exec", "discard", "multi", "watch", "quit", "reset"]);

/** State of one client connection: parser, selected database, watches, subscriptions and transaction. */
export class Session implements Client {
  readonly id: number;
  readonly by: string;
  readonly address: string;
  readonly isTrusted: boolean;
  isAuthenticated: boolean;
  user = "default";
  readonly openedMs: number;
  activeMs: number;
  name = "";
  version: RespVersion = 2;
  database = 0;
  isWatchDirty = false;
  readonly subscriptions = { channel: new Set<string>(), pattern: new Set<string>(), shard: new Set<string>() };
  readonly #engine: Engine;
  readonly #wire: Wire | undefined;
  readonly #limiter: OutputLimiter;
  readonly #parser = new CommandParser();
  #queue: Queued[] | undefined;
  #isRefused = false;
  #blocked: { readonly wait: Wait; readonly cancel: () => void } | undefined;
  /** The command that waits for the end of a pause. */
  #postponed: readonly string[] | undefined;
  #isWorking = false;
  #isLeaving = false;
  #isClosed = false;
  #output = "";

  /** @param by  The client's node. @param wire  None for a trusted client, whose owner runs its commands. */
  constructor(engine: Engine, by: string, wire?: Wire) {
    this.#engine = engine;
    this.by = by;
    this.address = `${by}:${wire?.port ?? 0}`;
    this.#wire = wire;
    this.isTrusted = wire === undefined;
    this.isAuthenticated = this.isTrusted || engine.users.isOpen;
    this.openedMs = this.activeMs = engine.clock.monotonic();
    this.#limiter = new OutputLimiter(engine, this, () => {
      this.#output = "";
      this.close();
    });
    this.id = engine.admit(this);
  }

  get queue(): readonly Queued[] | undefined {
    return this.#queue;
  }
  get unsentBytes(): number {
    return this.#output.length + (this.#wire?.unsentBytes ?? 0);
  }
  get unreadBytes(): number {
    return this.#parser.unreadBytes;
  }
  get isQueueing(): boolean {
    return this.#queue !== undefined;
  }
  get isListening(): boolean {
    const { channel, pattern, shard } = this.subscriptions;
    return channel.size + pattern.size + shard.size > 0;
  }
  get isWaiting(): boolean {
    return this.#blocked !== undefined;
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

  unblock(reply?: Reply): void {
    const blocked = this.#blocked;
    if (blocked === undefined) return;
    blocked.cancel();
    this.#resume(reply ?? blocked.wait.late);
  }

  reset(): void {
    this.#queue = undefined;
    this.#blocked?.cancel();
    this.#blocked = undefined;
    this.#engine.unwatch(this);
    this.#engine.channels.unsubscribeAll(this);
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
    this.#engine.release(() => this.#wire?.close(this.#isLeaving));
  }

  #work(first?: readonly string[]): void {
    this.#isWorking = true;
    try {
      if (first !== undefined && !this.#isClosed) this.#run(first);
      while (!this.isWaiting && this.#postponed === undefined && !this.#isLeaving && !this.#isClosed) {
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
    this.activeMs = this.#engine.clock.monotonic();
    const reply = this.#replyTo(words);
    if (reply === undefined) this.#postpone(words);
    else if (reply instanceof Wait)
      this.#blocked = { wait: reply, cancel: this.#engine.wait(this, reply, (late) => this.#resume(late)) };
    else this.#answer(reply);
    this.#engine.serveBlocked();
  }

  #resume(reply: Reply): void {
    this.#blocked = undefined;
    this.activeMs = this.#engine.clock.monotonic();
    this.#answer(reply);
    this.#engine.resumeLater(() => this.#work());
  }

  #postpone(words: readonly string[]): void {
    this.#postponed = words;
    this.#engine.pause.postpone(() => {
      this.#postponed = undefined;
      this.#work(words);
      this.#engine.settle();
    });
  }

  /** Runs a command. @returns its reply, a wait for a blocking command, or `undefined` during a pause. */
  #replyTo(words: readonly string[]): Reply | Wait | undefined {
    try {
      const command = this.#accept(words);
      if (isPaused(this.#engine, this, command)) return undefined;
      if (this.#queue !== undefined && !AT_ONCE.has(command.name)) {
        this.#queue.push({ command, words });
        return QUEUED;
      }
      return this.#engine.run(this, command, words);
    } catch (error) {
      if (error instanceof ReplyError) return new ErrorReply(error.message);
      throw error;
    }
  }

  /** Looks up and validates a command. A rejected one aborts the transaction. @throws {ReplyError} */
  #accept(words: readonly string[]): Command {
    let command: Command | undefined;
    try {
      command = this.#engine.commands.find(words);
      admit(this.#engine, this, command, words);
      return command;
    } catch (error) {
      this.#isRefused = true;
      if (command?.name !== "exec" || !(error instanceof ReplyError)) throw error;
      this.#queue = undefined;
      this.#engine.unwatch(this);
      throw new ReplyError(`EXECABORT Transaction discarded because of: ${error.message}`);
    }
  }

  #answer(reply: Reply): void {
    if (this.#isClosed) return;
    const bytes = encodeReply(reply, this.version);
    this.#output += bytes;
    this.#limiter.check(bytes.length);
  }

  #flush(): void {
    const output = this.#output;
    if (output === "" || this.#isClosed) return;
    this.#output = "";
    this.#engine.release(() => this.#wire?.write(output));
  }
}
