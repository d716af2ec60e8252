import { OptionChecks } from "../option-checks.ts";
import { RedisError, type RedisPort, type RedisReply, type RedisSetOptions } from "../redis.ts";
import { convertOptions, toDelay } from "./convert-options.ts";

/** Twice this is still a delay that `setTimeout` supports. */
const TIMEOUT_MS_MAX = 1_000_000_000;

export interface RedisClientOptions {
  /**
   * Time limit of a call, integer ms ≥ 1. Default 1,000. Keep it well below a third of a lock's TTL. A call that must
   * send its script again may take twice as long.
   */
  readonly timeoutMs?: number;
}

/** {@link RedisPort} over a client library that can send any command. */
export abstract class RedisCommands implements RedisPort {
  readonly timeoutMs: number;
  wait: RedisPort["wait"] = async (replicas, timeoutMs) =>
    Number(await this.#call("WAIT", String(replicas), String(timeoutMs)));
  readonly #digests = new Map<string, string>();

  constructor(options: RedisClientOptions) {
    const { timeoutMs = 1_000 } = convertOptions("a lock", options, { timeoutMs: toDelay({ max: TIMEOUT_MS_MAX }) });
    new OptionChecks("a lock").delayMs("timeoutMs", timeoutMs, { max: TIMEOUT_MS_MAX });
    this.timeoutMs = timeoutMs;
  }

  /** Sends one command, and rejects with a {@link RedisError}. */
  protected abstract send(command: string, args: readonly string[]): Promise<unknown>;

  /** A command has had no answer in time. */
  protected onTimeout?(): void;

  /** The key as it is passed to {@link send}. */
  protected toKey(key: string): string {
    return key;
  }

  async get(key: string): Promise<string | undefined> {
    return ((await this.#call("GET", this.toKey(key))) as string | null) ?? undefined;
  }

  async set(key: string, value: string, options: RedisSetOptions = {}): Promise<boolean> {
    const end = options.ttlMs === undefined ? [] : ["PX", String(options.ttlMs)];
    const absent = options.onlyIfAbsent === true ? ["NX"] : [];
    return (await this.#call("SET", this.toKey(key), value, ...end, ...absent)) === "OK";
  }

  // Numbers are texts where the client has the option stringNumbers.
  async del(key: string): Promise<boolean> {
    return Number(await this.#call("DEL", this.toKey(key))) === 1;
  }

  async pttl(key: string): Promise<number | undefined> {
    const left = Number(await this.#call("PTTL", this.toKey(key)));
    return left === -2 ? undefined : left === -1 ? Infinity : left;
  }

  /** By digest, and by its text when the server does not know it (`NOSCRIPT`: after a restart, once). */
  async eval(script: string, keys: readonly string[], args: readonly string[]): Promise<RedisReply> {
    const rest = [String(keys.length), ...keys.map((key) => this.toKey(key)), ...args];
    try {
      return await this.#call("EVALSHA", this.#digestOf(script), ...rest);
    } catch (error) {
      const isUnknown = error instanceof RedisError && String(error.facts["reply"]).startsWith("NOSCRIPT");
      if (!isUnknown) throw error;
      return await this.#call("EVAL", script, ...rest);
    }
  }

  #digestOf(script: string): string {
    const digest =
      this.#digests.get(script) ??
      process.getBuiltinModule("node:crypto").createHash("sha1").update(script).digest("hex");
    this.#digests.set(script, digest);
    return digest;
  }

  #call(command: string, ...args: string[]): Promise<RedisReply> {
    return new Promise((resolve, reject) => {
      const timeout = setTimeout(() => {
        reject(new RedisError("REDIS_TIMEOUT", command));
        this.onTimeout?.();
      }, this.timeoutMs);
      this.send(command, args)
        .finally(() => clearTimeout(timeout))
        .then((reply) => resolve(reply as RedisReply), reject);
    });
  }
}
