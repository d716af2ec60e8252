import { FaultlineError } from "../../ports/errors.ts";
import type { NodeEnv, Program, RunningProgram } from "../../ports/node.ts";
import type { Message } from "../../ports/transport.ts";
import { MessageDoor } from "./front-ends/message-front-end.ts";
import type { Mood } from "./front-ends/server-mode.ts";
import { TcpDoor } from "./front-ends/tcp-front-end.ts";
import { Engine } from "./engine/engine.ts";

/** The longest it sleeps while keys have an end: so late it may notice that its clock was stepped forward. */
const SWEEP_MS_MAX = 1_000;

/**
 * One Redis server: it answers unmodified clients on port 6379, and the messages of a `SimRedisClient`. Commands and scripts, expiry on its own wall clock, no persistence. A crash or a kill loses everything, which is
 * what `save ""` and `appendonly no` mean. Each life of it has a run id of its own.
 *
 * Orders: `redis.slow`, `redis.failover` and `redis.serve`. A failover is a replica under the same name that lacks the last writes:
 * another run id, and no connection of the old one.
 */
export const redisServer: Program<Readonly<Record<string, never>>> = {
  name: "redis",
  ambient: "refuse",
  start(env: NodeEnv): RunningProgram {
    const server = new Server(env);
    return { control: (order) => server.control(order) };
  },
};

class Server {
  readonly #env: NodeEnv;
  readonly #engine: Engine;
  readonly #messages: MessageDoor;
  /** Not where no machine is known, as in a process of its own. */
  readonly #connections: TcpDoor | undefined;
  readonly #mood: Mood = { isServing: true, slowMs: 0 };
  readonly #sweep;

  constructor(env: NodeEnv) {
    this.#env = env;
    this.#sweep = env.timers.create("expiry", () => this.#expire());
    this.#engine = new Engine(env, () => this.#expire());
    this.#messages = new MessageDoor(env, this.#engine, this.#mood);
    const { machine } = env;
    if (machine !== undefined)
      this.#connections = new TcpDoor({ env, machine, engine: this.#engine, mood: this.#mood });
    this.#observe();
  }

  /** @throws {FaultlineError} `REDIS_ORDER` */
  control(message: Message): void {
    const order = redisOrder(message);
    switch (order.type) {
      case "redis.slow":
        this.#mood.slowMs = order.byMs;
        break;
      case "redis.failover":
        this.#mood.isServing = false;
        this.#connections?.close();
        this.#messages.forget();
        this.#engine.failOver(order.loseMs);
        this.#expire();
        break;
      case "redis.serve":
        this.#mood.isServing = true;
        this.#connections?.open();
        break;
    }
    this.#observe();
  }

  /** Ends what is over, and wakes again for what is next. */
  #expire(): void {
    const nextMs = this.#engine.sweep();
    if (nextMs === Infinity) this.#sweep.cancel();
    else this.#sweep.arm(Math.min(nextMs, SWEEP_MS_MAX));
  }

  #observe(): void {
    const value = this.#mood.isServing ? "serving" : "failing-over";
    this.#env.observer.state("redis", value, { runId: this.#engine.runId, slowMs: this.#mood.slowMs });
  }
}

/** Every answer is held back so long from now on, ms; 0 for not at all. */
interface RedisSlow extends Message {
  readonly type: "redis.slow";
  readonly byMs: number;
}

/** Ends the server with the writes of its last `loseMs`, 0…60,000. No client is answered until a replica starts. */
interface RedisFailover extends Message {
  readonly type: "redis.failover";
  readonly loseMs: number;
}

/** The replica serves. */
interface RedisServe extends Message {
  readonly type: "redis.serve";
}

type RedisOrder = RedisSlow | RedisFailover | RedisServe;

/** @throws {FaultlineError} `REDIS_ORDER` for one that a server does not know. */
function redisOrder(order: Message): RedisOrder {
  if (order.type === "redis.serve") return order as RedisServe;
  const key = order.type === "redis.slow" ? "byMs" : order.type === "redis.failover" ? "loseMs" : undefined;
  const ms = key === undefined ? undefined : order[key];
  if (typeof ms !== "number" || !Number.isSafeInteger(ms) || ms < 0)
    throw new FaultlineError(
      "REDIS_ORDER",
      `a Redis server takes redis.slow with byMs, redis.failover with loseMs (integers ≥ 0) and redis.serve; got ${JSON.stringify(order)}.`,
      { order },
    );
  return order as RedisOrder;
}
