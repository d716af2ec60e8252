import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { crc32 } from "node:zlib";
import { config, DELIVERY_TIMEOUT_MS } from "../common/config.ts";
import { callController, LogError, type Fetched, type Metadata, type Request } from "../common/protocol.ts";
import { RpcPool } from "../common/rpc.ts";
import { Mutex } from "../common/util.ts";

export class LogClient {
  readonly #pool = new RpcPool();
  readonly #producer = randomUUID();
  readonly #lanes = Array.from({ length: config.PARTITIONS }, () => ({ lock: new Mutex(), seq: 0 }));
  #metadata: Metadata | undefined;
  #stale = true;

  /** Resolves once every in-sync replica has the record on disk. After a rejection it may or may not be in the log. */
  send(key: string, value: string): Promise<{ partition: number; offset: number }> {
    const partition = crc32(key) % config.PARTITIONS;
    const lane = this.#lanes[partition];
    const deadline = performance.now() + DELIVERY_TIMEOUT_MS;
    return lane.lock.run(async () => {
      const seq = lane.seq++;
      for (let backoff = 100; performance.now() < deadline; backoff = Math.min(backoff * 2, 1_000)) {
        try {
          const { offset } = await this.#toLeader<{ offset: number }>({
            type: "produce",
            partition,
            producer: this.#producer,
            seq,
            key,
            value,
          });
          return { partition, offset };
        } catch {
          await sleep(backoff * (0.8 + Math.random() * 0.4));
        }
      }
      throw new LogError("DELIVERY_TIMEOUT");
    });
  }

  fetch(partition: number, offset: number): Promise<Fetched> {
    return this.#toLeader({ type: "consume", partition, offset });
  }

  async #toLeader<T>(request: Request): Promise<T> {
    if (this.#stale) this.#metadata = await callController<Metadata>("/metadata").catch(() => this.#metadata);
    this.#stale = false;
    try {
      const url = this.#metadata?.urls[this.#metadata.partitions[request.partition].leader ?? ""];
      if (!url) throw new LogError("LEADER_NOT_AVAILABLE");
      return await this.#pool.call<T>(url, request);
    } catch (err) {
      this.#stale = true;
      throw err;
    }
  }
}
