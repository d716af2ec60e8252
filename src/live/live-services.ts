import { FaultlineError } from "../ports/errors.ts";
import type { Log } from "../ports/log.ts";
import type { OfdPort } from "../ports/ofd.ts";
import type { RedisPort } from "../ports/redis.ts";
import type { IsolationService, Services } from "../ports/services.ts";
import { HttpOfdClient } from "./http-ofd-client.ts";
import { IoRedisClient, type IoRedisLike } from "./ioredis-client.ts";
import { connectRedis, type RedisConnection } from "./redis-connection.ts";
import { RedisIsolation, type HostSwitch } from "./redis-isolation.ts";

/** Hosts that are cut off by a switch of yours; the Redis keeps the order of the requests. */
export interface SwitchedIsolation extends HostSwitch {
  /** Name of another service. */
  readonly redis: string;
  /** Key there: clusters that share a Redis need one each. Default `isolation`. */
  readonly key?: string;
}

/**
 * Meaning of a name in a program's settings.
 *
 * - a Redis: `redis://user:password@host:port`, `rediss://…` or `host:port`; a list for the servers of a Redis
 * Cluster; or your own ioredis client, for Sentinel and everything else
 * - an OFD: `https://…`, or your own {@link OfdPort}
 * - an isolation device: the code that moves its switches
 * - a node with another program: `tcp://host:port`
 */
export type LiveService =
  | string
  | readonly string[]
  | IoRedisLike
  | RedisPort
  | OfdPort
  | IsolationService
  | SwitchedIsolation;

export type LiveServiceMap = Readonly<Record<string, LiveService>>;

const NODE = /^tcp:\/\/([^/]+)\/?$/;

/** Nodes among services, name → `host:port`. */
export function nodesAmong(services: LiveServiceMap): Readonly<Record<string, string>> {
  const addresses: Record<string, string> = {};
  for (const [name, service] of Object.entries(services)) {
    const address = typeof service === "string" ? NODE.exec(service)?.[1] : undefined;
    if (address !== undefined) addresses[name] = address;
  }
  return addresses;
}

/** {@link Services} of this machine: each is connected when the program first asks for it. */
export class LiveServices implements Services {
  readonly #services: LiveServiceMap;
  readonly #log: Log;
  readonly #connections = new Map<string, RedisConnection>();
  readonly #closes: (() => void)[] = [];

  constructor(options: { readonly services: LiveServiceMap; readonly log: Log }) {
    this.#services = options.services;
    this.#log = options.log;
  }

  redis(name: string, options: { readonly timeoutMs?: number } = {}): RedisPort | undefined {
    const service = this.#find(name, "a Redis", `"redis://127.0.0.1:6379"`);
    if (isNode(service)) return undefined;
    if (typeof service === "string" || isList(service)) {
      const connection = this.#connections.get(name) ?? this.#connect(name, service);
      return new IoRedisClient(connection.client, options);
    }
    if ("call" in service) return new IoRedisClient(service, options);
    if ("eval" in service) return service;
    throw this.#wrong(name, "a Redis", `"redis://127.0.0.1:6379"`);
  }

  ofd(name: string, options: { readonly onStamp?: (hlc: string) => void } = {}): OfdPort | undefined {
    const service = this.#find(name, "an OFD", `"https://ofd.example"`);
    if (isNode(service)) return undefined;
    if (typeof service === "string") {
      const client = new HttpOfdClient({
        url: /^https?:\/\//i.test(service) ? service : `http://${service}`,
        ...options,
      });
      this.#closes.push(() => client.close());
      return client;
    }
    if ("register" in service) return service;
    throw this.#wrong(name, "an OFD", `"https://ofd.example"`);
  }

  isolation(name: string): IsolationService | undefined {
    const example = '{ redis: "redis1", cut: (host) => …, restore: (host) => … }';
    const service = this.#find(name, "an isolation device", example);
    if (isNode(service)) return undefined;
    if (typeof service === "object" && "isolate" in service) return this.#guarded(service);
    if (typeof service !== "object" || !("cut" in service)) throw this.#wrong(name, "an isolation device", example);
    const redis = this.redis(service.redis);
    if (redis === undefined) throw this.#wrong(service.redis, "a Redis", `"redis://127.0.0.1:6379"`);
    return this.#guarded(new RedisIsolation({ redis, hostSwitch: service, key: service.key ?? "isolation" }));
  }

  /** Ends the connections made here; a client of the caller's is the caller's. */
  async close(): Promise<void> {
    for (const close of this.#closes) close();
    await Promise.all([...this.#connections.values()].map((connection) => connection.close()));
  }

  #connect(name: string, address: string | readonly string[]): RedisConnection {
    const connection = connectRedis(address, (what) => this.#log("warning", `The Redis "${name}" ${what}`, { name }));
    this.#connections.set(name, connection);
    return connection;
  }

  /**
   * Wraps a device so that it never rejects: a failed switch has isolated no host. Repeated requests of a host for
   * its release are joined into one call.
   */
  #guarded(device: IsolationService): IsolationService {
    let last = "";
    const failed = (host: string, error: unknown): void => {
      const text = `The isolation device failed for ${host}: ${error instanceof Error ? error.message : String(error)}`;
      if (text !== last) this.#log("error", text, { host });
      last = text;
    };
    let isReleasing = false;
    return {
      isolate: async (host, epoch) => {
        try {
          return await device.isolate(host, epoch);
        } catch (error) {
          failed(host, error);
          return { isConfirmed: false };
        }
      },
      release: async (host, epoch) => {
        if (isReleasing) return;
        isReleasing = true;
        try {
          await device.release?.(host, epoch);
        } catch (error) {
          failed(host, error);
        } finally {
          isReleasing = false;
        }
      },
    };
  }

  #find(name: string, what: string, example: string): LiveService {
    const service = this.#services[name];
    if (service !== undefined) return service;
    throw serviceError(name, `Missing service "${name}", which must be ${what}`, example);
  }

  #wrong(name: string, what: string, example: string): FaultlineError {
    return serviceError(name, `Invalid service "${name}", which must be ${what}`, example);
  }
}

function serviceError(name: string, what: string, example: string): FaultlineError {
  const entry = /^[A-Za-z_$][\w$]*$/.test(name) ? name : JSON.stringify(name);
  return new FaultlineError("LIVE_CONFIG", `${what}; expected runLive({ services: { ${entry}: ${example} } }).`, {
    name,
  });
}

function isNode(service: LiveService): boolean {
  return typeof service === "string" && NODE.test(service);
}

function isList(service: LiveService): service is readonly string[] {
  return Array.isArray(service);
}
