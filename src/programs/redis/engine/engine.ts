import type { Clock } from "../../../ports/clock.ts";
import type { NodeEnv } from "../../../ports/node.ts";
import type { Observer } from "../../../ports/observer.ts";
import type { Random } from "../../../ports/random.ts";
import { Users } from "../access/users.ts";
import { COMMANDS } from "../commands/all.ts";
import { CommandTable } from "../commands/command-table.ts";
import { type Client, type Command, hasFlag, type Host, type Words } from "../commands/command.ts";
import type { ChangedPart } from "../data/collections.ts";
import { Database } from "../data/database.ts";
import { ReplyError } from "../data/reply-error.ts";
import { LockLedger, type Grant } from "../lock-ledger.ts";
import { AppendLog } from "../persistence/append-log.ts";
import { loadImage, type Image } from "../persistence/image.ts";
import { Snapshots } from "../persistence/snapshots.ts";
import type { Reply } from "../resp/reply.ts";
import { ScriptStore } from "../scripting/script-store.ts";
import { parseSettings, type RedisConfig, type Settings, toLines } from "../settings/settings.ts";
import { Channels } from "./channels.ts";
import { Memory } from "./memory.ts";
import { Pause } from "./pause.ts";
import { Propagation } from "./propagation.ts";
import { Role } from "./role.ts";
import { Wait, BlockedClients } from "./waiting.ts";

/** Interval of the check for idle clients. */
const IDLE_CHECK_MS = 1_000;
/** A scenario begins with a server that has long been running: for longer than any TTL of a lock. */
const FIRST_UPTIME_MS = 2 * 86_400_000;

/** State that all clients of one server share, across front ends. */
export class Engine implements Host {
  readonly clock: Clock;
  readonly random: Random;
  readonly observer: Observer;
  readonly timers: NodeEnv["timers"];
  readonly ledger: LockLedger;
  readonly commands = new CommandTable(COMMANDS, (name) => this.reportUnknown(name));
  readonly channels: Channels = new Channels((client) => this.role.findOldServer(client));
  readonly scripts = new ScriptStore();
  readonly clients = new Map<number, Client>();
  readonly databases = new Map<number, Database<Grant>>();
  readonly role: Role<Client> = new Role(this);
  readonly users: Users;
  readonly pause: Pause;
  readonly snapshots: Snapshots;
  readonly appendLog: AppendLog;
  startedMs: number;
  settings: Settings;
  memory: Memory = new Memory(this);
  runId: string;
  isLoading = false;
  readonly #onSettled: () => void;
  readonly #waiting: BlockedClients;
  readonly #propagation: Propagation = new Propagation(this);
  readonly #idleCheck;
  /** Clients that watch a key, by {@link keyIn}. */
  readonly #watches = new Map<string, Set<Client>>();
  /** Continue the clients whose wait has ended. */
  readonly #resumptions: (() => void)[] = [];
  #lastClient = 0;
  /** The wall time that commands see while the append-only file is replayed. */
  #replayedMs: number | undefined;

  /** @param onSettled  Called after each batch of commands, because expiry times may have changed. */
  constructor(env: NodeEnv, onSettled: () => void, config: RedisConfig = {}) {
    this.#onSettled = onSettled;
    this.clock = env.clock;
    this.random = env.random;
    this.observer = env.observer;
    this.timers = env.timers;
    this.settings = parseSettings(config);
    this.users = new Users(this.settings.requirepass, toLines(config.user));
    this.ledger = new LockLedger(env.observer);
    this.pause = new Pause(env, () => this.settle());
    this.snapshots = new Snapshots(env, this);
    this.appendLog = new AppendLog(env, this);
    this.startedMs = env.clock.monotonic() - (env.incarnation === 1 ? FIRST_UPTIME_MS : 0);
    this.#waiting = new BlockedClients(env.timers, () => this.settle());
    this.#idleCheck = env.timers.create("idle clients", () => this.#closeIdleClients());
    this.runId = this.#newRunId();
  }

  database(index: number): Database<Grant> {
    const known = this.databases.get(index);
    if (known !== undefined) return known;
    if (index < 0 || index >= this.settings.databases) throw new ReplyError("ERR DB index is out of range");
    const { clock, ledger } = this;
    const db = new Database<Grant>({
      now: () => this.#replayedMs ?? clock.wall(),
      monotonic: () => clock.monotonic(),
      watcher: {
        ended: (key, entry, how) => {
          ledger.ended(key, entry, how);
          if (this.#replayedMs === undefined) this.#propagation.onEnd(index, key, how);
        },
        timed: (key, entry, ttlMs) => ledger.timed(key, entry, ttlMs),
        changed: (key, part) => this.#onChange(index, key, part),
        ready: (key, value) => this.#waiting.markReady(index, key, value),
        writing: (key) => this.#propagation.onWrite(index, key),
      },
    });
    this.databases.set(index, db);
    return db;
  }

  /**
   * Loads the data from the disk. With `appendonly` only that file counts, as in Redis.
   *
   * @param createClient  Creates the client that runs the logged commands.
   * @throws {FailStopError} for a damaged file.
   */
  load(createClient: () => Client, keys: Image = []): void {
    if (this.settings.appendonly) {
      const { image, writes } = this.appendLog.load();
      const client = createClient();
      loadImage(this, image);
      for (const [wallMs, database, words] of writes) {
        this.#replayedMs = wallMs;
        client.database = database;
        this.#replay(client, words);
      }
      this.#replayedMs = undefined;
      client.close();
    } else this.snapshots.load();
    loadImage(this, keys);
    for (const db of this.databases.values()) db.clearJournal();
    this.snapshots.changes = 0;
    this.settle();
  }

  configure(settings: Settings): void {
    const old = this.settings;
    this.settings = settings;
    if (settings.requirepass !== old.requirepass) this.users.requirePassword(settings.requirepass);
    if (settings.appendonly && !old.appendonly) this.appendLog.rewrite();
    this.#scheduleIdleCheck();
  }

  persist(isSaved = this.settings.save.length > 0): boolean {
    this.appendLog.close();
    return !isSaved || this.snapshots.save();
  }

  reject({ by }: Client, text: string): ReplyError {
    this.observer.point("redis.reject", { code: text.slice(0, text.indexOf(" ")), by });
    return new ReplyError(text);
  }

  reportUnknown(name: string): void {
    this.observer.point("redis.unknown", { command: name.replace("|", " ") });
  }

  /** Calls `send` when the output of the commands so far may leave. Calls keep their order. */
  release(send: () => void): void {
    this.#propagation.release(send);
  }

  /** @returns the new client's number. */
  admit(client: Client): number {
    this.clients.set(++this.#lastClient, client);
    this.#scheduleIdleCheck();
    return this.#lastClient;
  }

  /** Runs a command for a client. @throws {ReplyError} */
  run(client: Client, command: Command, words: readonly string[]): Reply | Wait {
    this.ledger.actor(client.by, []);
    return this.#propagation.runAtomically(() => this.#call(client, command, words));
  }

  /** {@link Host}: commands never block here. */
  runInside(client: Client, command: Command, words: readonly string[]): Reply {
    const reply = this.#call(client, command, words);
    return reply instanceof Wait ? reply.atOnce : reply;
  }

  /** Blocks a client. @returns a function that cancels the wait without a reply. */
  wait({ database }: Client, wait: Wait, answer: (reply: Reply) => void): () => void {
    return this.#waiting.add(wait, database, answer);
  }

  /** Serves the blocked clients whose keys are ready. Call it after each command. */
  serveBlocked(): void {
    this.#waiting.serve();
  }

  /** Lets a client whose wait has ended go on with its further commands, once the running batch is over. */
  resumeLater(resume: () => void): void {
    this.#resumptions.push(resume);
  }

  /** Call it after a batch of commands, and after anything else that may have ended a wait. */
  settle(): void {
    this.#waiting.serve();
    for (let resume; (resume = this.#resumptions.shift()) !== undefined;) resume();
    this.#onSettled();
    this.appendLog.flush();
    this.snapshots.schedule();
  }

  /** Deletes expired keys. @returns wall ms until the next expiry; `Infinity` for none. */
  sweep(): number {
    let next = Infinity;
    if (this.pause.mode !== undefined) return next;
    for (const db of this.databases.values()) next = Math.min(next, db.sweep());
    if (!this.#waiting.hasReadyKeys) return next;
    // A stream has expired while a consumer waited for it.
    this.settle();
    return this.sweep();
  }

  /** Becomes a replica that missed the writes of the last `loseMs`, and has no clients. */
  failOver(loseMs: number): void {
    this.role.predecessor = this.runId;
    this.role.fullSyncs = 0;
    this.runId = this.#newRunId();
    for (const client of [...this.clients.values()]) client.close();
    for (const db of this.databases.values())
      for (const change of db.lose(loseMs)) this.ledger.lost(change, this.clock.wall());
    this.memory = new Memory(this);
    this.appendLog.rewrite();
    this.appendLog.flush();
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
    const args = words.slice(command.name.includes("|") ? 2 : 1) as readonly string[] as Words;
    if (this.#replayedMs !== undefined) return command.run(call, args);
    const source = { database: client.database, command, words };
    const reply = this.#propagation.observe(source, () => command.run(call, args));
    if (!(reply instanceof Wait) || reply.awaited === undefined || !hasFlag(command, "write")) return reply;
    const { awaited, timeoutMs, late, atOnce } = reply;
    const serve = (key: string): Reply | undefined => {
      const narrowed = [command.name, ...(awaited.narrow?.(key) ?? args)];
      return this.#propagation.observe({ ...source, words: narrowed }, () => awaited.serve(key));
    };
    return new Wait({ awaited: { ...awaited, serve }, timeoutMs, late, atOnce });
  }

  /** A command may have failed after its first change, and then does so again. */
  #replay(client: Client, words: readonly string[]): void {
    try {
      this.runInside(client, this.commands.find(words), words);
    } catch (error) {
      if (!(error instanceof ReplyError)) throw error;
    }
  }

  #scheduleIdleCheck(): void {
    if (this.settings.timeout > 0 && this.clients.size > 0 && !this.#idleCheck.isArmed)
      this.#idleCheck.arm(IDLE_CHECK_MS);
  }

  #closeIdleClients(): void {
    const { timeout } = this.settings;
    if (timeout > 0 && this.pause.mode === undefined)
      for (const client of [...this.clients.values()]) {
        const isIdle = this.clock.monotonic() - client.activeMs > timeout * 1_000;
        if (isIdle && !client.isListening && !client.isWaiting && !client.isTrusted) client.close();
      }
    this.#scheduleIdleCheck();
  }

  #onChange(database: number, key: string, part: ChangedPart): void {
    this.memory.onChange(database, key);
    if (this.#watches.size === 0 || part === "groups") return;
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
