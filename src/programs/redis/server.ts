import { FaultlineError } from "../../ports/errors.ts";
import type { NodeEnv, NodeId, Program, RunningProgram } from "../../ports/node.ts";
import type { Message } from "../../ports/transport.ts";
import { ALL_PPM, shareOf } from "../share.ts";
import { MessageFrontEnd } from "./front-ends/message-front-end.ts";
import type { ServerMode } from "./front-ends/server-mode.ts";
import { TcpFrontEnd } from "./front-ends/tcp-front-end.ts";
import { Engine } from "./engine/engine.ts";
import type { DemotedConnections } from "./engine/role.ts";
import { Session } from "./engine/session.ts";
import { createImage, loadImage, type Image } from "./persistence/image.ts";
import { Primaries } from "./primaries.ts";
import type { RedisConfig } from "./settings/settings.ts";

/** Longest interval between expiry sweeps, which bounds the delay after a forward clock step. */
const SWEEP_MS_MAX = 1_000;

/**
 * A Redis server for unmodified clients on port 6379, and for the messages of a `SimRedisClient`. It has commands,
 * scripts, and expiry on its wall clock. Its defaults are those of Redis: it takes snapshots, and has no append-only file. Each
 * incarnation has its own run id. It omits replication, Sentinel and Cluster.
 *
 * Admin commands: `redis.slow`, `redis.failover`, `redis.serve`, `redis.role`, `redis.loading`, `redis.flush`,
 * `redis.divert` and `redis.restore`. A failover promotes a replica under the same name. It lacks the last writes, and has a new run id and
 * no connections.
 */
export const redisServer: Program<RedisConfig | null> = {
  name: "redis",
  ambient: "refuse",
  start: (env, config) => new Server(env, config ?? {}),
};

/** {@link redisServer} for one run. A snapshot keeps its keys, whether it writes them to its disk or not. */
export function createRedisServer(): Program<RedisConfig | null> {
  const servers = new Map<NodeId, Server>();
  const images = new Map<NodeId, string>();
  return {
    ...redisServer,
    start(env, config) {
      const image = env.incarnation === 1 ? images.get(env.id) : undefined;
      const server = new Server(env, config ?? {}, JSON.parse(image ?? "[]") as Image);
      servers.set(env.id, server);
      return server;
    },
    capture: (id) => JSON.stringify(servers.get(id)?.createImage()),
    resumeFrom: (id, image) => void images.set(id, image as string),
  };
}

/** Access to the keys of a running server, for a test that compares and rolls back data. */
export interface RedisData {
  /** Wall time, ms. */
  readonly now: number;
  createImage(): Image;
  /** Removes some keys, and sets those of the image. */
  replaceKeys(removed: readonly (readonly [database: number, key: string])[], image: Image): void;
}

class Server implements RunningProgram, RedisData {
  readonly #env: NodeEnv;
  readonly #engine: Engine;
  readonly #primaries: Primaries;
  readonly #messages: MessageFrontEnd;
  /** Absent without a simulated machine, as in a real process. */
  readonly #connections: TcpFrontEnd | undefined;
  readonly #mode: ServerMode = { isServing: true, slowMs: 0, slowSharePpm: ALL_PPM };
  readonly #sweep;

  constructor(env: NodeEnv, given: RedisConfig, keys: Image = []) {
    // In a real process the server cannot write files.
    const config = env.disk.now === undefined ? { save: "", ...given } : given;
    this.#env = env;
    this.#sweep = env.timers.create("expiry", () => this.#expire());
    this.#engine = new Engine(env, () => this.#expire(), config);
    this.#engine.load(() => new Session(this.#engine, env.id), keys);
    this.#primaries = new Primaries(env, this.#engine, config);
    this.#messages = new MessageFrontEnd(env, this.#primaries, this.#mode);
    const { machine } = env;
    if (machine !== undefined)
      this.#connections = new TcpFrontEnd({ env, machine, primaries: this.#primaries, mode: this.#mode });
    this.#observe();
  }

  get now(): number {
    return this.#env.clock.wall();
  }

  createImage(): Image {
    return createImage(this.#engine);
  }

  replaceKeys(removed: readonly (readonly [database: number, key: string])[], image: Image): void {
    for (const [database, key] of removed) this.#engine.database(database).delete(key);
    loadImage(this.#engine, image);
    this.#engine.settle();
  }

  stop(): void {
    this.#engine.persist();
  }

  /** @throws {FaultlineError} `REDIS_ORDER` */
  control(message: Message): void {
    const order = parseAdminCommand(message);
    switch (order.type) {
      case "redis.slow":
        this.#mode.slowMs = order.byMs;
        this.#mode.slowSharePpm = shareOf(message);
        break;
      case "redis.failover":
        this.#mode.isServing = false;
        this.#connections?.close();
        this.#messages.forget();
        this.#primaries.failOver(order.loseMs);
        this.#expire();
        break;
      case "redis.loading":
        this.#engine.isLoading = order.isLoading;
        break;
      case "redis.role":
        if (order.demotes === "open")
          for (const { by } of this.#engine.clients.values()) this.#env.observer.point("redis.demoted", { to: by });
        if (order.demotes === "none") this.#engine.role.promote();
        else this.#engine.role.demote({ host: "primary", port: this.#engine.settings.port }, order.demotes);
        this.#engine.settle();
        break;
      case "redis.flush": {
        const operator = new Session(this.#engine, this.#env.id);
        this.#engine.run(operator, this.#engine.commands.find(["FLUSHALL"]), ["FLUSHALL"]);
        operator.close();
        this.#engine.settle();
        break;
      }
      case "redis.divert":
        this.#primaries.divert(order.clients, order.restarts === true);
        this.#messages.disconnect(order.clients);
        break;
      case "redis.restore":
        this.#primaries.restore(order.clients);
        this.#messages.disconnect(order.clients);
        break;
      case "redis.serve":
        this.#mode.isServing = true;
        this.#connections?.open();
        break;
    }
    this.#observe();
  }

  /** Deletes expired keys, and schedules the next sweep. */
  #expire(): void {
    const nextMs = this.#engine.sweep();
    if (nextMs === Infinity) this.#sweep.cancel();
    else this.#sweep.arm(Math.min(nextMs, SWEEP_MS_MAX));
  }

  #observe(): void {
    const value = this.#mode.isServing ? "serving" : "failing-over";
    this.#env.observer.state("redis", value, { runId: this.#engine.runId, slowMs: this.#mode.slowMs });
  }
}

/** Delays every reply by this many ms; 0 ends the delay. */
interface RedisSlow extends Message {
  readonly type: "redis.slow";
  readonly byMs: number;
}

/**
 * Fails the server, and loses the writes of the last `loseMs`, 0…60,000. No client gets a reply until `redis.serve`.
 */
interface RedisFailover extends Message {
  readonly type: "redis.failover";
  readonly loseMs: number;
}

/** The promoted replica starts serving. */
interface RedisServe extends Message {
  readonly type: "redis.serve";
}

/** Makes the server a read-only replica for these connections. */
interface RedisRole extends Message {
  readonly type: "redis.role";
  readonly demotes: DemotedConnections | "none";
}

/** Begins or ends the time in which commands on data fail with `LOADING`. */
interface RedisLoading extends Message {
  readonly type: "redis.loading";
  readonly isLoading: boolean;
}

/** Runs `FLUSHALL`. */
interface RedisFlush extends Message {
  readonly type: "redis.flush";
}

/** Sends these clients to the old primary, or back to the current one. */
interface RedisRoute extends Message {
  readonly type: "redis.divert" | "redis.restore";
  readonly clients: readonly string[];
  /** With `redis.divert`: the old primary restarts first. */
  readonly restarts?: boolean;
}

type AdminCommand = RedisSlow | RedisFailover | RedisServe | RedisRole | RedisLoading | RedisFlush | RedisRoute;

/** @throws {FaultlineError} `REDIS_ORDER` for an unknown admin command. */
function parseAdminCommand(order: Message): AdminCommand {
  if (order.type === "redis.serve" || order.type === "redis.flush") return order as RedisServe | RedisFlush;
  if ((order.type === "redis.divert" || order.type === "redis.restore") && Array.isArray(order["clients"]))
    return order as RedisRoute;
  if (order.type === "redis.role" && ["all", "open", "none"].includes(order["demotes"] as string))
    return order as RedisRole;
  if (order.type === "redis.loading" && typeof order["isLoading"] === "boolean") return order as RedisLoading;
  const key = order.type === "redis.slow" ? "byMs" : order.type === "redis.failover" ? "loseMs" : undefined;
  const ms = key === undefined ? undefined : order[key];
  if (typeof ms !== "number" || !Number.isSafeInteger(ms) || ms < 0)
    throw new FaultlineError(
      "REDIS_ORDER",
      `a Redis server takes redis.slow with byMs, redis.failover with loseMs (integers ≥ 0), redis.role with demotes, redis.loading with isLoading, redis.divert and redis.restore with clients, redis.flush and redis.serve; got ${JSON.stringify(order)}.`,
      { order },
    );
  return order as AdminCommand;
}
