import type { NodeEnv, NodeId } from "../../ports/node.ts";
import { RedisError, type RedisPort, type RedisReply, type RedisSetOptions } from "../../ports/redis.ts";
import type { Timer } from "../../ports/timers.ts";
import type { Message } from "../../ports/transport.ts";
import { type RedisAnswer, type RedisRequest, scriptDigest } from "./protocol.ts";

export interface SimRedisClientOptions extends Pick<NodeEnv, "transport" | "timers" | "random"> {
  readonly server: NodeId;
  /** Time limit of a call, integer ms ≥ 1. Default 1,000. */
  readonly timeoutMs?: number;
  /** First pause after which a command is sent again, doubled each time, integer ms ≥ 1. Default 200: TCP's shortest on Linux. */
  readonly resendMs?: number;
}

interface Call {
  readonly timer: Timer;
  readonly resolve: (value: RedisReply) => void;
  readonly reject: (error: RedisError) => void;
  readonly name: string;
  readonly otherwise: readonly string[] | undefined;
}

/**
 * {@link RedisPort} over messages to a {@link redisServer}. It hides loss and duplication as TCP would, but has no
 * connection. It cannot detect that the server is down, so it fails only with error replies and `REDIS_TIMEOUT`. A live
 * client may also fail at once, with `REDIS_UNAVAILABLE` or `REDIS_LOST`.
 */
export class SimRedisClient implements RedisPort {
  readonly timeoutMs: number;
  readonly host: string;
  readonly #options: SimRedisClientOptions;
  readonly #session: string;
  readonly #calls = new Map<number, Call>();
  readonly #digests = new Map<string, string>();
  #nextId = 1;

  constructor(options: SimRedisClientOptions) {
    this.#options = options;
    this.timeoutMs = options.timeoutMs ?? 1_000;
    this.host = options.server;
    this.#session = options.random.uint32().toString(16).padStart(8, "0");
    options.transport.subscribe((from, message) => {
      if (from === options.server && message.type === "redis.reply") this.#receive(message);
    });
  }

  async get(key: string): Promise<string | undefined> {
    return ((await this.#call(["GET", key])) as string | null) ?? undefined;
  }

  async set(key: string, value: string, options: RedisSetOptions = {}): Promise<boolean> {
    const end = options.ttlMs === undefined ? [] : ["PX", String(options.ttlMs)];
    const absent = options.onlyIfAbsent === true ? ["NX"] : [];
    return (await this.#call(["SET", key, value, ...end, ...absent])) === "OK";
  }

  async del(key: string): Promise<boolean> {
    return (await this.#call(["DEL", key])) === 1;
  }

  async pttl(key: string): Promise<number | undefined> {
    const left = (await this.#call(["PTTL", key])) as number;
    return left === -2 ? undefined : left === -1 ? Infinity : left;
  }

  async wait(replicas: number, timeoutMs: number): Promise<number> {
    return (await this.#call(["WAIT", String(replicas), String(timeoutMs)])) as number;
  }

  /** Sends `EVALSHA`, and `EVAL` if the server does not know the script. */
  eval(script: string, keys: readonly string[], args: readonly string[]): Promise<RedisReply> {
    let digest = this.#digests.get(script);
    if (digest === undefined) this.#digests.set(script, (digest = scriptDigest(script)));
    const rest = [String(keys.length), ...keys, ...args];
    return this.#call(["EVALSHA", digest, ...rest], ["EVAL", script, ...rest]);
  }

  /** @param otherwise  Command to send after the reply `NOSCRIPT`. */
  #call(command: readonly string[], otherwise?: readonly string[]): Promise<RedisReply> {
    const { timers, resendMs = 200 } = this.#options;
    const request: RedisRequest = { type: "redis.request", session: this.#session, id: this.#nextId++, command };
    return new Promise((resolve, reject) => {
      let leftMs = this.timeoutMs;
      let pauseMs = resendMs;
      const wait = (): void => {
        const nextMs = Math.min(leftMs, pauseMs);
        leftMs -= nextMs;
        pauseMs *= 2;
        timer.arm(nextMs);
      };
      const timer = timers.create("redis answer", () => {
        if (leftMs === 0) {
          this.#calls.delete(request.id);
          reject(new RedisError("REDIS_TIMEOUT", command[0] ?? ""));
          return;
        }
        this.#options.transport.send(this.#options.server, request);
        wait();
      });
      this.#calls.set(request.id, { timer, resolve, reject, name: command[0] ?? "", otherwise });
      this.#options.transport.send(this.#options.server, request);
      wait();
    });
  }

  #receive(message: Message): void {
    const { session, id, value, error } = message as RedisAnswer;
    const call = session === this.#session ? this.#calls.get(id) : undefined;
    if (call === undefined) return;
    this.#calls.delete(id);
    call.timer.cancel();
    if (error === "") call.resolve(value);
    else if (call.otherwise !== undefined && error.startsWith("NOSCRIPT"))
      this.#call(call.otherwise).then(call.resolve, call.reject);
    else call.reject(new RedisError("REDIS_REPLY", call.name, { reply: error }));
  }
}

/**
 * Returns a client for the Redis server with this name: a node of a scenario, or under `runLive` the real server in its
 * `services`.
 *
 * @param options.timeoutMs  How long a call waits for its answer, integer ms ≥ 1. Default 1,000.
 * @throws {FaultlineError} `LIVE_CONFIG` under `runLive`, when `services` has nothing of that name.
 * @example
 * const lock = new RedisLock({ ...env, redis: redisOf(env, "redis1") });
 */
export function redisOf(
  env: Pick<NodeEnv, "services" | "transport" | "timers" | "random">,
  name: string,
  options: { readonly timeoutMs?: number } = {},
): RedisPort {
  const { services, transport, timers, random } = env;
  return services?.redis(name, options) ?? new SimRedisClient({ server: name, transport, timers, random, ...options });
}
