import { BROKER_SESSION_MS, config, logger } from "../common/config.ts";
import type { Metadata, PartitionState } from "../common/protocol.ts";
import type { Store } from "./store.ts";

export class Cluster {
  readonly #store: Store<Metadata>;
  readonly #seen = new Map(config.BROKERS.map((broker) => [broker, performance.now()]));

  constructor(store: Store<Metadata>) {
    this.#store = store;
  }

  static initial(): Metadata {
    const partitions = Array.from({ length: config.PARTITIONS }, (_, id) => ({
      id,
      leader: config.BROKERS[id % config.BROKERS.length],
      epoch: 0,
      isr: config.BROKERS,
      version: 0,
    }));
    return { partitions, urls: {} };
  }

  heartbeat(broker: string, url: string): Promise<Metadata> {
    this.#seen.set(broker, performance.now());
    return this.#store.update((metadata) => {
      metadata.urls[broker] = url;
      return metadata;
    });
  }

  /** Compare and set on the version. The answer is always the current state. */
  alterIsr(id: number, leader: string, version: number, isr: string[]): Promise<PartitionState> {
    return this.#store.update(({ partitions }) => {
      const partition = partitions[id];
      if (partition.leader === leader && partition.version === version) {
        partition.isr = isr.filter((broker) => broker === leader || this.#alive(broker));
        partition.version++;
      }
      return partition;
    });
  }

  fenceAndElect(): Promise<void> {
    return this.#store.update(({ partitions }) => {
      for (const partition of partitions) {
        const live = partition.isr.filter((broker) => this.#alive(broker));
        const leader = live.includes(partition.leader!) ? partition.leader : (live[0] ?? null);
        const isr = live.length > 0 ? live : partition.isr;
        if (leader === partition.leader && isr.length === partition.isr.length) continue;
        if (leader !== partition.leader) partition.epoch++;
        Object.assign(partition, { leader, isr, version: partition.version + 1 });
        logger.info({ partition }, "partition changed");
      }
    });
  }

  #alive(broker: string): boolean {
    return performance.now() - this.#seen.get(broker)! < BROKER_SESSION_MS;
  }
}
