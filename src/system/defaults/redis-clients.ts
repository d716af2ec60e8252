// The two common client libraries of Redis, as ports. The caller brings the package.
import { FaultlineError } from "../ports/errors.ts";
import { RedisError, type RedisPort } from "../ports/redis.ts";
import { RedisCommands, type RedisClientOptions } from "./redis-commands.ts";

/** Part of an ioredis `Redis` or `Cluster` (version 5 and 6) that is used. */
export interface IoRedisLike {
  readonly status: string;
  readonly options?: { readonly keyPrefix?: string | Buffer | undefined };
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
 * @remarks Such a client is not for blocking commands: a connection on which nothing comes for 2 s is given up.
 */
export const LOCK_REDIS_OPTIONS = {
  /** Each call fails at once: commands of a broken connection are not repeated, and new ones do not wait. */
  autoResendUnfulfilledCommands: false,
  enableOfflineQueue: false,
  maxRetriesPerRequest: 0,
  /** A connection that is dead and looks open is replaced; TCP itself takes some 15 minutes. */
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
  readonly #client: IoRedisLike;

  constructor(client: IoRedisLike, options: RedisClientOptions = {}) {
    super(options);
    this.#client = client;
    this.keyPrefix = client.options?.keyPrefix?.toString() ?? "";
    const { host = "", sentinels } = (client.options ?? {}) as { host?: string; sentinels?: unknown };
    this.host = Array.isArray(sentinels) ? "" : host;
  }

  protected async send(command: string, args: readonly string[]): Promise<unknown> {
    const wasEnded = this.#client.status === "end";
    try {
      return await this.#client.call(command, ...args);
    } catch (error) {
      const { name, message } = toError(error);
      if (name === "ReplyError") throw new RedisError("REDIS_REPLY", command, { reply: message, cause: error });
      const isUnsent = wasEnded || NOT_SENT.test(message);
      throw new RedisError(isUnsent ? "REDIS_UNAVAILABLE" : "REDIS_LOST", command, { cause: error });
    }
  }
}

interface NodeRedisOptions {
  readonly keyPrefix?: string | Buffer;
  readonly socket?: { readonly host?: string };
}

class NodeRedisAdapter extends RedisCommands {
  readonly keyPrefix: string;
  readonly host: string;
  readonly #client: NodeRedisLike;

  constructor(client: NodeRedisLike, options: RedisClientOptions) {
    super(options);
    const { keyPrefix, socket }: NodeRedisOptions = client.options ?? {};
    this.#client = client;
    this.keyPrefix = keyPrefix?.toString() ?? "";
    this.host = socket?.host ?? "";
  }

  /** `sendCommand` does not know which arguments are keys, and adds no prefix. */
  protected override toKey(key: string): string {
    return this.keyPrefix + key;
  }

  protected async send(command: string, args: readonly string[]): Promise<unknown> {
    try {
      return await this.#client.sendCommand([command, ...args]);
    } catch (error) {
      // The errors of node-redis have no names of their own.
      const { constructor, message } = toError(error);
      if (["ErrorReply", "SimpleError", "BlobError"].includes(constructor.name))
        throw new RedisError("REDIS_REPLY", command, { reply: message, cause: error });
      const isUnsent = ["ClientClosedError", "ClientOfflineError"].includes(constructor.name);
      throw new RedisError(isUnsent ? "REDIS_UNAVAILABLE" : "REDIS_LOST", command, { cause: error });
    }
  }
}

/** @throws {FaultlineError} `REDIS_CLIENT` for anything else, and for a cluster or sentinel of node-redis. */
export function toRedisPort(client: RedisClient, options: RedisClientOptions = {}): RedisPort {
  const has = (method: string): boolean => typeof (Object(client) as Record<string, unknown>)[method] === "function";
  if (has("call") && has("sendCommand")) return new IoRedisAdapter(client as IoRedisLike, options);
  if (has("getSlotMaster") || has("getMasterNode")) throw invalidClient("a cluster or sentinel client of node-redis");
  if (has("sendCommand")) return new NodeRedisAdapter(client as NodeRedisLike, options);
  if (has("eval")) return client as RedisPort;
  if (has("call")) return new IoRedisAdapter(client as IoRedisLike, options);
  throw invalidClient(has("then") ? "a promise, which you must await first" : typeof client);
}

function invalidClient(got: string): FaultlineError {
  return new FaultlineError(
    "REDIS_CLIENT",
    `Invalid option redis of a lock; expected a client of ioredis 5 or later, or one from createClient of node-redis, but got ${got}.`,
    { got },
  );
}

function toError(error: unknown): Error {
  return error instanceof Error ? error : new Error(String(error));
}
