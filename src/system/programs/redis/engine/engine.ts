import type { Clock } from "../../../ports/clock.ts";
import type { NodeEnv } from "../../../ports/node.ts";
import type { Random } from "../../../ports/random.ts";
import { COMMANDS } from "../commands/all.ts";
import { CommandTable } from "../commands/command-table.ts";
import type { Client, Command, Host, Words } from "../commands/command.ts";
import { Database } from "../data/database.ts";
import { ReplyError } from "../data/reply-error.ts";
import { LockLedger, type Grant } from "../lock-ledger.ts";
import type { Reply } from "../resp/reply.ts";
import { ScriptStore } from "../scripting/script-store.ts";
import { Channels } from "./channels.ts";
import { Wait, BlockedClients } from "./waiting.ts";

const DATABASES = 16;

/** State that all clients of one server share, across front ends. */
export class Engine implements Host {
  readonly clock: Clock;
  readonly random: Random;
  readonly ledger: LockLedger;
  readonly commands: CommandTable;
  readonly channels = new Channels();
  readonly scripts = new ScriptStore();
  readonly clients = new Map<number, Client>();
  readonly databases = new Map<number, Database<Grant>>();
  readonly startedMs: number;
  runId: string;
  readonly #onSettled: () => void;
  readonly #waiting: BlockedClients;
  /** Clients that watch a key, by {@link keyIn}. */
  readonly #watches = new Map<string, Set<Client>>();
  #lastClient = 0;

  /** @param onSettled  Called after each batch of commands, because expiry times may have changed. */
  constructor(env: NodeEnv, onSettled: () => void) {
    this.#onSettled = onSettled;
    this.clock = env.clock;
    this.random = env.random;
    this.ledger = new LockLedger(env.observer);
    this.commands = new CommandTable(COMMANDS, (name) =>
      env.observer.point("redis.unknown", { command: name.replace("|", " ") }),
    );
    this.startedMs = env.clock.monotonic();
    this.#waiting = new BlockedClients(env.timers);
    this.runId = this.#newRunId();
  }

  database(index: number): Database<Grant> {
    const known = this.databases.get(index);
    if (known !== undefined) return known;
    if (index < 0 || index >= DATABASES) throw new ReplyError("ERR DB index is out of range");
    const { clock, ledger } = this;
    const db = new Database<Grant>({
      now: () => clock.wall(),
      monotonic: () => clock.monotonic(),
      watcher: {
        ended: (key, entry, how) => ledger.ended(key, entry, how),
        timed: (key, entry, ttlMs) => ledger.timed(key, entry, ttlMs),
        changed: (key) => this.#onChange(index, key),
      },
    });
    this.databases.set(index, db);
    return db;
  }

  /** @returns the new client's number. */
  admit(client: Client): number {
    this.clients.set(++this.#lastClient, client);
    return this.#lastClient;
  }

  /** Runs a command for a client. @throws {ReplyError} */
  run(client: Client, command: Command, words: readonly string[]): Reply | Wait {
    this.ledger.actor(client.by, []);
    return this.#call(client, command, words);
  }

  /** {@link Host}: commands never block here. */
  runInside(client: Client, command: Command, words: readonly string[]): Reply {
    const reply = this.#call(client, command, words);
    return reply instanceof Wait ? (reply.attempt() ?? reply.late) : reply;
  }

  /** Blocks a client. @returns a function that cancels the wait without a reply. */
  wait({ database }: Client, wait: Wait, answer: (reply: Reply) => void): () => void {
    return this.#waiting.add(wait, database, answer);
  }

  /** Serves blocked clients after a batch of commands. */
  settle(): void {
    this.#waiting.serve();
    this.#onSettled();
  }

  /** Deletes expired keys. @returns wall ms until the next expiry; `Infinity` for none. */
  sweep(): number {
    let next = Infinity;
    for (const db of this.databases.values()) next = Math.min(next, db.sweep());
    return next;
  }

  /** Becomes a replica that missed the writes of the last `loseMs`, and has no clients. */
  failOver(loseMs: number): void {
    this.runId = this.#newRunId();
    for (const client of [...this.clients.values()]) client.close();
    for (const db of this.databases.values())
      for (const change of db.lose(loseMs)) this.ledger.lost(change, this.clock.wall());
  }

  watch(client: Client, key: string): void {
    const name = keyIn(client.database, key);
    const all = this.#watches.get(name);
    if (all === undefined) this.#watches.set(name, new Set([client]));
    else all.add(client);
  }
  unwatch(client: Client): void {
    client.isWatchDirty = false;
    for (const [name, clients] of this.#watches)
      if (clients.delete(client) && clients.size === 0) this.#watches.delete(name);
  }

  #call(client: Client, command: Command, words: readonly string[]): Reply | Wait {
    const call = { host: this, client, db: this.database(client.database) };
    return command.run(call, words.slice(command.name.includes("|") ? 2 : 1) as readonly string[] as Words);
  }

  #onChange(database: number, key: string): void {
    this.#waiting.changed(database, key);
    if (this.#watches.size === 0) return;
    for (const client of this.#watches.get(keyIn(database, key)) ?? []) client.isWatchDirty = true;
  }

  /** As `INFO` has it. */
  #newRunId(): string {
    let id = "";
    for (let i = 0; i < 5; i++) id += this.random.uint32().toString(16).padStart(8, "0");
    return id;
  }
}

function keyIn(database: number, key: string): string {
  return `${database}/${key}`;
}
