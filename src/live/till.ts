import { randomUUID } from "node:crypto";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { HlcClock } from "../components/hlc/hlc-clock.ts";
import { decodeStamp } from "../components/hlc/stamp.ts";
import type { Asked, Granter } from "../components/lock/granter.ts";
import { LockClient, type LockClientPorts } from "../components/lock/lock-client.ts";
import type { LockPort } from "../components/lock/lock-port.ts";
import { RedisLock } from "../components/lock/redis-lock.ts";
import { fencingEpoch } from "../components/lock/server-epochs.ts";
import { Adapter, type AdapterConfig } from "../components/receipts/adapter.ts";
import type { OfdPort } from "../ports/ofd.ts";
import type { ReceiptCounts } from "../components/receipts/receipt.ts";
import { SqliteReceiptBuffer } from "../components/receipts/sqlite-receipt-buffer.ts";
import type { Clock } from "../ports/clock.ts";
import { FaultlineError } from "../ports/errors.ts";
import type { Log } from "../ports/log.ts";
import { nodeId } from "../ports/node-id.ts";
import { type Observer, silentObserver } from "../ports/observer.ts";
import { FsDisk } from "../ports/defaults/fs-disk.ts";
import { HttpOfdClient } from "./http-ofd-client.ts";
import { IoRedisClient } from "./ioredis-client.ts";
import { connectRedis } from "./redis-connection.ts";
import { stderrLog } from "./stderr-log.ts";
import { SystemClock } from "../ports/defaults/system-clock.ts";
import { SystemRandom } from "../ports/defaults/system-random.ts";
import { SystemTimers } from "../ports/defaults/system-timers.ts";
import { openNodeSqlite } from "./node-sqlite.ts";

export interface TillOptions {
  /** Names the till: a letter, then up to 31 letters, digits and hyphens, all of them small. */
  readonly id: string;
  /** Keeps its receipts and its clock; made where it is missing. One process at a time. */
  readonly folder: string;
  /** Where the OFD is, `http:` or `https:`; or a way there of your own. */
  readonly ofd: string | OfdPort;
  /**
   * The Redis whose lock has one till at a time send, as `redis://127.0.0.1:6379`. Without it a till sends whenever it has something:
   * the OFD accepts each receipt once all the same.
   */
  readonly redis?: string | readonly string[];
  /** True to take the lock from a Redis that may evict keys. Default false. */
  readonly allowEviction?: boolean;
  /** True if that Redis cannot have lost a grant, as in a test that has just started it. Default false. */
  readonly assumeFirstStart?: boolean;
  /** The settings of the sync and the breaker. */
  readonly config?: AdapterConfig;
  readonly observer?: Observer;
  /** Receives a warning when the Redis is away. Default: the standard error output. */
  readonly log?: Log;
}

/** Tills whose clocks are so far apart work together. */
const MAX_OFFSET_MS = 10_000;

/** An {@link Adapter} on this machine, with a SQLite file for its receipts, and everything that it needs. */
export class Till {
  readonly id: string;
  readonly adapter: Adapter;
  readonly buffer: SqliteReceiptBuffer;
  /** Ends what was opened, the last one first. */
  readonly #closing: (() => unknown)[];

  private constructor(parts: {
    id: string;
    adapter: Adapter;
    buffer: SqliteReceiptBuffer;
    closing: (() => unknown)[];
  }) {
    this.id = parts.id;
    this.adapter = parts.adapter;
    this.buffer = parts.buffer;
    this.#closing = parts.closing;
  }

  /** Opens a till, and has it sync by itself. @throws {FaultlineError} `TILL_CONFIG`, and what the folder or the Redis refuses. */
  static async open(options: TillOptions): Promise<Till> {
    const { folder, config = {}, observer = silentObserver, log = stderrLog } = options;
    check(options);
    const closing: (() => unknown)[] = [];
    const opened = <T>(part: T, close: (part: T) => unknown): T => {
      closing.push(() => close(part));
      return part;
    };
    try {
      mkdirSync(folder, { recursive: true });
      const id = nodeId(options.id);
      const timers = opened(new SystemTimers(), (part) => part.close());
      const ports = { clock: new SystemClock(), timers, random: new SystemRandom(), observer };
      const disk = opened(await FsDisk.open(folder), (part) => part.close());
      const settings = { ...ports, nodeId: id, disk, maxOffsetMs: MAX_OFFSET_MS };
      const hlc = opened(await HlcClock.open(settings), (part) => part.close());
      const engine = opened(await openNodeSqlite(join(folder, "receipts.db")), (part) => part.close());
      const { capacity } = config;
      const buffer = SqliteReceiptBuffer.open({ engine, observer, ...(capacity === undefined ? {} : { capacity }) });
      const epochOf = (life: string): Promise<number> => buffer.epochOf(life);
      let lock: LockPort;
      if (options.redis === undefined) lock = ownLock(ports, await epochOf(randomUUID()));
      else {
        const tell = (what: string): void => log("warning", `The Redis of the till ${id} ${what}`, { till: id });
        const redis = opened(connectRedis(options.redis, tell), (part) => part.close());
        const onWarning = ({ message }: Error): void => log("warning", message, { till: id });
        lock = new RedisLock({
          ...ports,
          redis: new IoRedisClient(redis.client),
          epochOf,
          sharesEpochs: false,
          allowEviction: options.allowEviction,
          assumeFirstStart: options.assumeFirstStart,
          onWarning,
        });
      }
      // A stamp that cannot be believed changes nothing, and the clock has recorded it.
      const hear = (stamp: string): void => void hlc.receiveWhenDurable(decodeStamp(stamp)).catch(() => undefined);
      const ofd =
        typeof options.ofd === "string"
          ? opened(new HttpOfdClient({ url: options.ofd, onStamp: hear }), (part) => part.close())
          : options.ofd;
      const adapter = opened(new Adapter({ ...ports, id, hlc, buffer, lock, ofd }, config), (part) => part.end());
      adapter.start();
      return new Till({ id, adapter, buffer, closing });
    } catch (error) {
      await closeAll(closing);
      throw error;
    }
  }

  counts(): Promise<ReceiptCounts> {
    return this.buffer.counts();
  }

  /** Ends it in order: the receipt under way is settled, the rest waits in the folder. */
  async close(): Promise<void> {
    await closeAll(this.#closing);
  }
}

async function closeAll(closing: (() => unknown)[]): Promise<void> {
  for (let close = closing.pop(); close !== undefined; close = closing.pop()) await close();
}

function check({ id, ofd }: TillOptions): void {
  if (!/^[a-z][a-z0-9-]{0,31}$/.test(id))
    throw new FaultlineError("TILL_CONFIG", `Invalid till name "${id}"; expected a name such as "pos-1".`, { id });
  if (typeof ofd === "string" && !/^https?:\/\/./i.test(ofd))
    throw new FaultlineError(
      "TILL_CONFIG",
      `Invalid OFD address "${ofd}"; expected a URL such as "https://ofd.example".`,
      { ofd },
    );
}

/**
 * A lock within this process, for work that no other process could do meanwhile.
 *
 * @param epoch  Epoch of this process, larger than all earlier ones, so that its fencing tokens are larger, too.
 */
function ownLock(ports: LockClientPorts & { readonly clock: Clock }, epoch: number): LockPort {
  return new LockClient(ports, new OwnGranter(ports.clock, fencingEpoch(epoch)));
}

class OwnGranter implements Granter {
  readonly #clock: Clock;
  /** Tokens by key. Holders always release, even after the time was over: the process may have been asleep. */
  readonly #holders = new Map<string, string>();
  #last: bigint;

  constructor(clock: Clock, floor: bigint) {
    this.#clock = clock;
    this.#last = floor;
  }

  async acquire(key: string, token: string, _ttlMs: number, above: bigint): Promise<Asked> {
    if (this.#holders.has(key)) return { outcome: "busy" };
    this.#holders.set(key, token);
    this.#last = (above > this.#last ? above : this.#last) + 1n;
    return { outcome: "granted", fencing: this.#last, askedAtMs: this.#clock.monotonic() };
  }
  async extend(key: string, token: string): Promise<boolean> {
    return this.#holders.get(key) === token;
  }
  async release(key: string, token: string): Promise<boolean> {
    return this.#holders.get(key) === token && this.#holders.delete(key);
  }
}
