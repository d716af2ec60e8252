import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { config, GROUP_HEARTBEAT_MS, GROUP_SESSION_MS, logger } from "../common/config.ts";
import { callController, type Assignment, type LogRecord } from "../common/protocol.ts";
import { LogClient } from "./client.ts";

export type Handler = (record: LogRecord, partition: number) => Promise<void>;

/** At least once, in offset order. A handler is started only while this member holds the partition's lease. */
export class GroupConsumer {
  readonly #client = new LogClient();
  readonly #member = `${config.NODE_NAME}-${randomUUID()}`;
  readonly #running = new Map<number, AbortController>();
  readonly #group: string;
  readonly #handler: Handler;
  #leaseEnd = 0;

  constructor(group: string, handler: Handler) {
    this.#group = group;
    this.#handler = handler;
  }

  async run(): Promise<never> {
    for (;;) {
      await this.#heartbeat().catch((err) => logger.warn({ reason: String(err) }, "group heartbeat failed"));
      await sleep(GROUP_HEARTBEAT_MS);
    }
  }

  #now(): number {
    return performance.now();
  }

  async #heartbeat(): Promise<void> {
    const sentAt = this.#now();
    const { partitions } = await callController<Assignment>(`/groups/${this.#group}/heartbeat`, {
      member: this.#member,
      holding: [...this.#running.keys()],
    });
    for (const [id, task] of this.#running)
      if (this.#now() > this.#leaseEnd || !partitions.some((p) => p.id === id)) task.abort();
    this.#leaseEnd = sentAt + GROUP_SESSION_MS - 1_000;
    for (const { id, committed } of partitions) {
      if (this.#running.has(id)) continue;
      const task = new AbortController();
      this.#running.set(id, task);
      void this.#consume(id, committed, task.signal).finally(() => this.#running.delete(id));
    }
  }

  async #consume(partition: number, position: number, signal: AbortSignal): Promise<void> {
    const owned = () => !signal.aborted && this.#now() < this.#leaseEnd;
    const commit = (offset: number) =>
      callController(`/groups/${this.#group}/commit`, { member: this.#member, partition, offset });
    logger.info({ partition, position }, "partition assigned");
    while (owned()) {
      try {
        const { records } = await this.#client.fetch(partition, position);
        for (const record of records) {
          if (!owned()) break;
          await this.#handler(record, partition);
          position = record.offset + 1;
        }
        if (records.length > 0) await commit(position);
      } catch (err) {
        logger.debug({ err, partition }, "poll failed");
        await sleep(500);
      }
    }
    logger.info({ partition, position }, "partition revoked");
  }
}
