import type { NodeId } from "../ports/node.ts";
import type { RedisPort } from "../ports/redis.ts";
import type { IsolationService } from "../ports/services.ts";

/** Moves the switch of a host: a power outlet, a firewall, the API of a cloud. */
export interface HostSwitch {
  /** Cuts the host off, whatever it thinks itself; resolves when it is. Called again for one that is cut off already. */
  cut(host: string): Promise<unknown>;
  /** Lets it back. Default: operators do that. */
  restore?(host: string): Promise<unknown>;
}

/** Takes the order of `ARGV[2]` if no newer leader has given one. `KEYS[1]` holds the last epoch, and the hosts that are cut off. */
const ISOLATE = `
if tonumber(ARGV[2]) < tonumber(redis.call("HGET", KEYS[1], "epoch") or "0") then
  return 0
end
redis.call("HSET", KEYS[1], "epoch", ARGV[2], "host:" .. ARGV[1], ARGV[2])
return 1
`;

/** Takes the host `ARGV[1]` from those that are cut off, if that is still by the order of epoch `ARGV[2]`. */
const RELEASE = `
if redis.call("HGET", KEYS[1], "host:" .. ARGV[1]) == ARGV[2] then
  return redis.call("HDEL", KEYS[1], "host:" .. ARGV[1])
end
return 0
`;

/** Gives the epoch whose leader had the host `ARGV[1]` cut off, or nil. */
const ORDER = `
return redis.call("HGET", KEYS[1], "host:" .. ARGV[1])
`;

/**
 * {@link IsolationService} for nodes that move the switches themselves, one after the other. A Redis stores the epoch
 * of the last order, so a late decision of a slow successor isolates no host.
 *
 * @remarks It uses one key without a TTL, with a field for each isolated host.
 */
export class RedisIsolation implements IsolationService {
  readonly #redis: RedisPort;
  readonly #switch: HostSwitch;
  readonly #key: string;

  constructor(options: { readonly redis: RedisPort; readonly hostSwitch: HostSwitch; readonly key: string }) {
    this.#redis = options.redis;
    this.#switch = options.hostSwitch;
    this.#key = options.key;
  }

  /** Not confirmed when the order is an old one. Rejects with what Redis or the switch failed with. */
  async isolate(host: NodeId, epoch: number): Promise<{ readonly isConfirmed: boolean }> {
    if ((await this.#redis.eval(ISOLATE, [this.#key], [host, String(epoch)])) !== 1) return { isConfirmed: false };
    await this.#switch.cut(host);
    return { isConfirmed: true };
  }

  /** Has a host let back that is cut off; rejects as {@link isolate} does. */
  async release(host: NodeId): Promise<void> {
    if (this.#switch.restore === undefined) return;
    const order = await this.#redis.eval(ORDER, [this.#key], [host]);
    if (typeof order !== "string") return;
    await this.#switch.restore(host);
    // Another leader may have had it cut off meanwhile.
    if ((await this.#redis.eval(RELEASE, [this.#key], [host, order])) !== 1) await this.#switch.cut(host);
  }
}
