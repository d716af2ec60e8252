import { EventEmitter, once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { config, FETCH_WAIT_MS, logger, MIN_ISR, REPLICA_LAG_MS, REQUEST_TIMEOUT_MS } from "../common/config.ts";
import { callController, LogError, type Fetched, type PartitionState, type RequestOf } from "../common/protocol.ts";
import type { RpcPool } from "../common/rpc.ts";
import { fatal, Mutex } from "../common/util.ts";
import type { SegmentLog } from "./segment-log.ts";

const me = config.NODE_NAME;

/** This broker's copy of one partition, as its leader or as a follower. */
export class Replica {
  readonly #log: SegmentLog;
  readonly #lock = new Mutex();
  readonly #changed = new EventEmitter().setMaxListeners(0);
  readonly #followers = new Map<string, { offset: number; caughtUpAt: number }>();
  #state: PartitionState;
  #leaderUrl: string | undefined;
  #proposedIsr: string[] | undefined;
  #highWatermark = 0;
  #epochStart = 0;
  #epochSince = 0;

  constructor(id: number, log: SegmentLog) {
    this.#log = log;
    this.#state = { id, leader: null, epoch: -1, isr: [], version: -1 };
  }

  applyState(next: PartitionState, leaderUrl = this.#leaderUrl): Promise<void> {
    return this.#lock.run(async () => {
      if (next.version < this.#state.version) return;
      this.#leaderUrl = leaderUrl;
      if (next.version === this.#state.version) return;
      if (next.epoch !== this.#state.epoch) {
        this.#followers.clear();
        this.#epochStart = this.#log.end;
        this.#epochSince = performance.now();
        logger.info(
          { partition: next.id, epoch: next.epoch, leader: next.leader },
          next.leader === me ? "became leader" : "became follower",
        );
      }
      this.#state = next;
      this.#proposedIsr = undefined;
      this.#advance();
    });
  }

  async produce({ producer, seq, key, value }: RequestOf<"produce">): Promise<{ offset: number }> {
    const { offset, epoch } = await this.#lock.run(async () => {
      const epoch = this.#requireLeader();
      if (this.#state.isr.length < MIN_ISR) throw new LogError("NOT_ENOUGH_REPLICAS");
      const last = this.#log.lastFrom(producer);
      if (last && seq < last.seq) throw new LogError("OUT_OF_ORDER_SEQUENCE");
      if (last && seq === last.seq) return { offset: last.offset, epoch };
      const offset = this.#log.end;
      await this.#log.append([{ offset, epoch, producer, seq, key, value }]).catch(fatal);
      this.#advance();
      return { offset, epoch };
    });
    await this.#until(() => this.#highWatermark > offset || this.#state.epoch !== epoch, REQUEST_TIMEOUT_MS - 1_000);
    this.#requireLeader(epoch);
    if (this.#highWatermark <= offset) throw new LogError("REPLICATION_TIMEOUT");
    return { offset };
  }

  async consume({ offset }: RequestOf<"consume">): Promise<Fetched> {
    const epoch = this.#requireLeader();
    await this.#until(() => this.#highWatermark > offset, FETCH_WAIT_MS);
    this.#requireLeader(epoch);
    if (this.#highWatermark < this.#epochStart) throw new LogError("OFFSET_NOT_AVAILABLE");
    return { records: this.#log.read(offset, this.#highWatermark), highWatermark: this.#highWatermark };
  }

  async replicate({ replica, epoch, offset, lastEpoch }: RequestOf<"replicate">): Promise<Fetched> {
    this.#requireLeader(epoch);
    const shared = this.#log.endOfEpoch(lastEpoch);
    if (shared.epoch !== lastEpoch || shared.end < offset) return { records: [], highWatermark: 0, diverging: shared };
    const caughtUpAt =
      offset >= this.#log.end ? performance.now() : (this.#followers.get(replica)?.caughtUpAt ?? this.#epochSince);
    this.#followers.set(replica, { offset, caughtUpAt });
    this.#advance();
    await this.#until(() => this.#log.end > offset, FETCH_WAIT_MS);
    this.#requireLeader(epoch);
    return { records: this.#log.read(offset, this.#log.end), highWatermark: this.#highWatermark };
  }

  /** Until the controller answers, a proposed member counts as in sync, and the same proposal is repeated. */
  async maintainIsr(): Promise<void> {
    const { id, leader, isr, version } = this.#state;
    if (leader !== me) return;
    const wanted = this.#proposedIsr ?? config.BROKERS.filter((broker) => broker === me || this.#inSync(broker));
    if (wanted.length === isr.length && wanted.every((broker) => isr.includes(broker))) return;
    this.#proposedIsr = wanted;
    await this.applyState(
      await callController<PartitionState>(`/partitions/${id}/isr`, { leader, version, isr: wanted }),
    );
  }

  async follow(pool: RpcPool): Promise<never> {
    for (;;) {
      const { id, leader, epoch } = this.#state;
      try {
        if (leader === me || !leader || !this.#leaderUrl) throw new LogError("NOT_FOLLOWER");
        const reply = await pool.call<Fetched>(this.#leaderUrl, {
          type: "replicate",
          partition: id,
          replica: me,
          epoch,
          offset: this.#log.end,
          lastEpoch: this.#log.lastEpoch,
        });
        await this.#lock.run(() => this.#applyFetched(reply, epoch)).catch(fatal);
      } catch (err) {
        logger.debug({ err, partition: id }, "replica fetch failed");
        await sleep(500);
      }
    }
  }

  async #applyFetched({ records, highWatermark, diverging }: Fetched, epoch: number): Promise<void> {
    if (this.#state.epoch !== epoch) return;
    if (diverging) {
      const end = Math.min(diverging.end, this.#log.endOfEpoch(diverging.epoch).end);
      logger.warn({ partition: this.#state.id, from: this.#log.end, to: end }, "truncating diverged log");
      return this.#log.truncate(end);
    }
    if (records.length > 0) await this.#log.append(records);
    this.#highWatermark = Math.max(this.#highWatermark, Math.min(highWatermark, this.#log.end));
  }

  #inSync(broker: string): boolean {
    const follower = this.#followers.get(broker);
    if (performance.now() - (follower?.caughtUpAt ?? this.#epochSince) > REPLICA_LAG_MS) return false;
    return (
      this.#state.isr.includes(broker) || (follower?.offset ?? -1) >= Math.max(this.#highWatermark, this.#epochStart)
    );
  }

  #advance(): void {
    if (this.#state.leader === me && this.#state.isr.length >= MIN_ISR) {
      const members = [...this.#state.isr, ...(this.#proposedIsr ?? [])];
      const ends = members.map((broker) =>
        broker === me ? this.#log.end : (this.#followers.get(broker)?.offset ?? 0),
      );
      this.#highWatermark = Math.max(this.#highWatermark, Math.min(...ends));
    }
    this.#changed.emit("change");
  }

  #requireLeader(epoch = this.#state.epoch): number {
    if (this.#state.leader !== me || this.#state.epoch !== epoch) throw new LogError("NOT_LEADER");
    return epoch;
  }

  async #until(done: () => boolean, timeoutMs: number): Promise<void> {
    const signal = AbortSignal.timeout(timeoutMs);
    while (!done() && !signal.aborted) await once(this.#changed, "change", { signal }).catch(() => {});
  }
}
