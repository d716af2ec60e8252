// The two common client libraries of Redis, as ports. The caller brings the package.
import { FaultlineError, toError } from "../errors.ts";
import { RedisError, type RedisPort } from "../redis.ts";
import { reconnectIfDead, reconnectIfDemoted, type ReconnectableClient } from "./node-redis-reconnect.ts";
import { RedisCommands, type RedisClientOptions } from "./redis-commands.ts";

/** Part of an ioredis `Redis` or `Cluster` (version 5 and 6) that is used. */
export interface IoRedisLike {
  readonly status: string;
  readonly options?: { readonly keyPrefix?: string | Uint8Array | undefined };
  call(command: string, ...args: string[]): Promise<unknown>;
}

/** Part of a node-redis client from `createClient` that is used. */
export interface NodeRedisLike {
  readonly isOpen: boolean;
  readonly options?: object | undefined;
  sendCommand(args: string[], options?: never): Promise<unknown>;
}

/** What a lock accepts as its server. */
export type RedisClient = RedisPort | IoRedisLike | NodeRedisLike;

/**
 * Options of an ioredis client that a lock uses: `new Redis({ host, ...LOCK_REDIS_OPTIONS })`, and for a cluster
 * `new Cluster(nodes, { redisOptions: LOCK_REDIS_OPTIONS })`.
 *
 * @remarks Do not send blocking commands with such a client, because it drops a connection that is silent for 2 s.
 */
export const LOCK_REDIS_OPTIONS = {
  /** Each call fails at once: commands of a broken connection are not repeated, and new ones do not wait. */
  autoResendUnfulfilledCommands: false,
  enableOfflineQueue: false,
  maxRetriesPerRequest: 0,
  /** A connection that is dead and looks open is replaced; TCP itself takes some 15 minutes. Since ioredis 5.4. */
  connectTimeout: 2_000,
  socketTimeout: 2_000,
  retryStrategy: (times: number): number => Math.min(1_000, 50 * times),
  /** A primary that became a replica keeps its connections: the next one may lead to its successor. */
  reconnectOnError: (error: Error): boolean => error.message.startsWith("READONLY"),
} as const;

/** Where an ioredis client refuses a command at once because it is not connected. */
const NOT_SENT = /^(?:Stream isn't writeable|Cluster isn't ready)/;

export class IoRedisAdapter extends RedisCommands {
  readonly keyPrefix: string;
  readonly host: string;
  readonly isCluster: boolean;
  readonly #client: IoRedisLike;

  constructor(client: IoRedisLike, options: RedisClientOptions = {}) {
    super(options);
    this.#client = client;
    this.keyPrefix = client.options?.keyPrefix?.toString() ?? "";
    const { host = "", sentinels } = (client.options ?? {}) as { host?: string; sentinels?: unknown };
    this.host = Array.isArray(sentinels) ? "" : host;
    this.isCluster = (client as { isCluster?: boolean }).isCluster === true;
    if (this.isCluster) this.wait = undefined;
  }

  protected async send(command: string, args: readonly string[]): Promise<unknown> {
    const wasEnded = this.#client.status === "end";
    try {
      // Older versions of ioredis 5 find the keys of a command, for `keyPrefix` and a cluster's slots, only in lower case.
      const name = command.toLowerCase();
      return await (sortsPipelines(this.#client)
        ? callAlone(this.#client, name, args)
        : this.#client.call(name, ...args));
    } catch (error) {
      const { name, message } = toError(error);
      if (name === "ReplyError") throw new RedisError("REDIS_REPLY", command, { reply: message, cause: error });
      const isUnsent = wasEnded || NOT_SENT.test(message);
      throw new RedisError(isUnsent ? "REDIS_UNAVAILABLE" : "REDIS_LOST", command, { cause: error });
    }
  }
}

interface IoRedisPipelining extends IoRedisLike {
  pipeline(): { call(command: string, ...args: string[]): { exec(): Promise<[Error | null, unknown][] | null> } };
}

/** True for a cluster that sorts commands into one automatic pipeline for each primary. */
function sortsPipelines(client: IoRedisLike): client is IoRedisPipelining {
  const { isCluster, options } = client as { isCluster?: boolean; options?: { enableAutoPipelining?: boolean } };
  return isCluster === true && options?.enableAutoPipelining === true;
}

/** ioredis 5 sorts a script by its digest and not by its keys, and then rejects that pipeline with the application's commands. */
async function callAlone(client: IoRedisPipelining, command: string, args: readonly string[]): Promise<unknown> {
  const [[error, reply] = [null, null]] =
    (await client
      .pipeline()
      .call(command, ...args)
      .exec()) ?? [];
  if (error !== null) throw error;
  return reply;
}

interface NodeRedisOptions {
  readonly keyPrefix?: string | Buffer;
  readonly socket?: { readonly host?: string };
  readonly legacyMode?: boolean;
}

// The errors of node-redis differ only in their messages and in the names of their classes, which a minifier changes.
/** Every error of Redis begins with a word in capitals. The errors of Node.js that do so have a `code`. */
const SERVER_REPLY = /^[A-Z]{3,}(?: |$)/;
const REPLICA_REPLY = /^(?:READONLY|MASTERDOWN) /;
const NODE_REDIS_NOT_SENT = /^The client is (?:closed|offline)$/;
/** Replies as texts and numbers, whatever `typeMapping` the client has. */
const PLAIN_REPLIES = { typeMapping: {} };

class NodeRedisAdapter extends RedisCommands {
  readonly keyPrefix: string;
  readonly host: string;
  readonly #client: NodeRedisLike;
  /** Replies and refusals of the server so far. */
  #answers = 0;
  /** When a command first had no answer in time, since the last answer. */
  #silence: { readonly answers: number; readonly sinceMs: number } | undefined;
  /** The clients whose connection is being checked. A pool has several. */
  readonly #checked = new Set<object>();

  constructor(client: NodeRedisLike, options: RedisClientOptions) {
    super(options);
    // A pool has no `options`.
    const { _keyPrefix: prefixOfPool } = client as { _keyPrefix?: string | Buffer };
    const { keyPrefix = prefixOfPool, socket }: NodeRedisOptions = client.options ?? {};
    this.#client = client;
    this.keyPrefix = keyPrefix?.toString() ?? "";
    this.host = socket?.host ?? "";
    if (client.options === undefined) this.wait = undefined;
  }

  /** `sendCommand` does not know which arguments are keys, and adds no prefix. */
  protected override toKey(key: string): string {
    return this.keyPrefix + key;
  }

  protected async send(command: string, args: readonly string[]): Promise<unknown> {
    let sender = this.#client;
    const sendWith = (client: NodeRedisLike): Promise<unknown> =>
      (sender = client).sendCommand([command, ...args], PLAIN_REPLIES as never);
    try {
      const reply = await (isPool(this.#client) ? this.#client.execute(sendWith) : sendWith(this.#client));
      this.#answers++;
      return reply;
    } catch (error) {
      const { message, code }: NodeJS.ErrnoException = toError(error);
      if (code === undefined && SERVER_REPLY.test(message)) {
        this.#answers++;
        if (REPLICA_REPLY.test(message)) this.#check(sender, (client) => reconnectIfDemoted(client, this.timeoutMs));
        throw new RedisError("REDIS_REPLY", command, { reply: message, cause: error });
      }
      const isUnsent = NODE_REDIS_NOT_SENT.test(message);
      throw new RedisError(isUnsent ? "REDIS_UNAVAILABLE" : "REDIS_LOST", command, { cause: error });
    }
  }

  protected override onTimeout(): void {
    const answers = this.#answers;
    const nowMs = performance.now();
    if (this.#silence?.answers !== answers) this.#silence = { answers, sinceMs: nowMs };
    const silence = { lastedMs: nowMs - this.#silence.sinceMs, lasts: () => this.#answers === answers };
    this.#check(this.#client, (client) => reconnectIfDead(client, this.timeoutMs, silence));
  }

  #check(client: NodeRedisLike, reconnect: (client: ReconnectableClient) => Promise<void>): void {
    if (this.#checked.has(client) || !("duplicate" in client)) return;
    this.#checked.add(client);
    reconnect(client as unknown as ReconnectableClient)
      // The client reports a connection that failed to its own `error` listeners.
      .catch(() => undefined)
      .finally(() => this.#checked.delete(client));
  }
}

interface NodeRedisPool extends NodeRedisLike {
  execute(use: (client: NodeRedisLike) => Promise<unknown>): Promise<unknown>;
}

function isPool(client: NodeRedisLike): client is NodeRedisPool {
  return "idleClients" in client && "execute" in client;
}

/** @throws {FaultlineError} `REDIS_CLIENT` for anything else, and for a cluster or sentinel of node-redis. */
export function toRedisPort(client: RedisClient, options: RedisClientOptions = {}): RedisPort {
  const has = (method: string): boolean => typeof (Object(client) as Record<string, unknown>)[method] === "function";
  if (has("call") && has("sendCommand")) return new IoRedisAdapter(client as IoRedisLike, options);
  if (has("getSlotMaster") || has("getMasterNode")) throw invalidClient("a cluster or sentinel client of node-redis");
  if (has("send_command")) throw invalidClient("a client of node-redis 3 or older");
  if ((Object(client) as { options?: NodeRedisOptions }).options?.legacyMode === true)
    throw invalidClient("a client of node-redis in legacyMode");
  if (has("sendCommand")) return new NodeRedisAdapter(client as NodeRedisLike, options);
  if (has("eval")) return client as RedisPort;
  if (has("call")) return new IoRedisAdapter(client as IoRedisLike, options);
  throw invalidClient(has("then") ? "a promise, which you must await first" : typeof client);
}

function invalidClient(got: string): FaultlineError {
  return new FaultlineError(
    "REDIS_CLIENT",
    `Invalid option redis of a lock; expected a client of ioredis 5 or later, or one from createClient of node-redis 4 or later, but got ${got}.`,
    { got },
  );
}
