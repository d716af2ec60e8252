import { FaultlineError } from "../../ports/errors.ts";
import type { NodeEnv, NodeId, Program, RunningProgram } from "../../ports/node.ts";
import type { OfdPort } from "../../ports/ofd.ts";
import type { RedisPort } from "../../ports/redis.ts";
import type { Message } from "../../ports/transport.ts";
import { HlcClock } from "../../components/hlc/hlc-clock.ts";
import { decodeStamp, encodeStamp } from "../../components/hlc/stamp.ts";
import type { LockPort } from "../../components/lock/lock-port.ts";
import { RedisLock } from "../../components/lock/redis-lock.ts";
import { BufferUnavailableError, type ReceiptBuffer } from "../../components/receipts/receipt-buffer.ts";
import { JournalReceiptBuffer } from "../../components/receipts/journal-receipt-buffer.ts";
import type { SyncReport } from "../../components/receipts/sync-worker.ts";
import { SimOfdClient } from "../ofd/client.ts";
import { redisOf } from "../redis/client.ts";
import { Adapter } from "../../components/receipts/adapter.ts";
import {
  MAX_OFFSET_MS_DEFAULT,
  POS_ADAPTER_SETTINGS,
  POS_SERVICES,
  resolvePosAdapterConfig,
  type PosAdapterConfig,
} from "./config.ts";
import type { PosCreate, PosCreated, PosSync } from "./protocol.ts";
import { ReplicatedBufferHost } from "./replicated-buffer-host.ts";
import { settingsTaken } from "../settings-taken.ts";
import { StampedTransport } from "../stamped-transport.ts";

/** Manual syncs remembered: one asked for twice under one number runs once. */
const SYNCS_MAX = 64;

/**
 * The program `pos-adapter`: a point of sale with a hybrid logical clock, a receipt buffer, and a sender that uses a
 * lock and a circuit breaker. Its clients reach it by messages.
 *
 * The usual setup has two adapters, one Redis and one OFD.
 */
export const posAdapter: Program<PosAdapterConfig> = {
  name: "pos-adapter",
  ambient: "refuse",
  resolve: resolvePosAdapterConfig,
  start(env: NodeEnv, config: PosAdapterConfig): RunningProgram {
    const node = new PosAdapter(env, settingsTaken("pos-adapter", config, POS_ADAPTER_SETTINGS));
    void node.open();
    return { stop: () => node.stop() };
  },
};

class PosAdapter {
  readonly #env: NodeEnv;
  readonly #config: PosAdapterConfig;
  readonly #transport: StampedTransport;
  /** `undefined` where nothing asks for it. */
  readonly #redis: RedisPort | undefined;
  readonly #ofd: OfdPort;
  readonly #replicas: ReplicatedBufferHost | undefined;
  readonly #syncs = new Map<string, Promise<SyncReport>>();
  #adapter: Adapter | undefined;
  #hlc: HlcClock | undefined;
  #isStopped = false;

  constructor(env: NodeEnv, config: PosAdapterConfig) {
    this.#env = env;
    this.#config = config;
    const { timers, random } = env;
    const transport = new StampedTransport(env.transport);
    this.#transport = transport;
    transport.subscribe((from, message) => this.#receive(from, message));
    const { redis = POS_SERVICES.redis, ofd = POS_SERVICES.ofd } = config;
    // The group's lock needs none. A simulated node has a client all the same: that drew a number, and runs stay as they were.
    const needsRedis = config.lock !== "raft" || env.services === undefined;
    this.#redis = needsRedis ? redisOf({ ...env, transport }, redis) : undefined;
    this.#ofd =
      env.services?.ofd(ofd, { onStamp: (hlc) => void this.#hear(hlc) }) ??
      new SimOfdClient({ server: ofd, transport, timers, random });
    this.#replicas =
      config.buffer === "replicated" ? new ReplicatedBufferHost({ ...env, transport }, config) : undefined;
  }

  async open(): Promise<void> {
    const { id, clock, timers, random, disk, observer } = this.#env;
    const { maxOffsetMs = MAX_OFFSET_MS_DEFAULT } = this.#config;
    const hlc = await HlcClock.open({ nodeId: id, clock, timers, disk, observer, maxOffsetMs });
    this.#hlc = hlc;
    this.#transport.connect(hlc);
    // It may be stopped while it opens.
    if (this.#isStopped) hlc.close();
    const buffer = this.#isStopped ? undefined : await this.#openBuffer();
    if (buffer === undefined || this.#isStopped) return;
    const epochOf = (serverId: string): Promise<number> => buffer.epochOf(serverId);
    const redis = this.#redis;
    const isGroups = this.#config.lock === "raft" || redis === undefined;
    // A sync is not urgent, so a waiting till need not ask often. A program tells of a warning only by its event.
    const sharesEpochs = this.#config.buffer === "replicated";
    const { allowEviction } = this.#config;
    const settings = { epochOf, sharesEpochs, allowEviction, retryMs: 100, onWarning: () => undefined };
    const lock = isGroups ? this.#groupLock() : new RedisLock({ redis, clock, timers, random, observer, ...settings });
    const parts = { id, clock, timers, random, observer, hlc, buffer, lock, ofd: this.#ofd };
    this.#adapter = new Adapter(parts, this.#config);
    this.#adapter.start();
  }

  stop(): void {
    this.#isStopped = true;
    this.#hlc?.close();
    this.#adapter?.stop();
    this.#replicas?.stop();
  }

  /** Receives the stamp of an answer that was no message; what the clock refuses is left out. */
  async #hear(hlc: string): Promise<void> {
    try {
      await this.#hlc?.receiveWhenDurable(decodeStamp(hlc));
    } catch {
      // The clock has recorded it.
    }
  }

  #groupLock(): LockPort {
    if (this.#replicas !== undefined) return this.#replicas.lock;
    throw new FaultlineError(
      "POS_CONFIG",
      'lock "raft" is the lock of a replicated buffer; give buffer: "replicated" too.',
      { lock: "raft", buffer: this.#config.buffer ?? "own" },
    );
  }

  async #openBuffer(): Promise<ReceiptBuffer & { epochOf(serverId: string): Promise<number> }> {
    const { disk, observer } = this.#env;
    const { capacity } = this.#config;
    if (this.#replicas !== undefined) {
      await this.#replicas.open();
      return this.#replicas.buffer;
    }
    return JournalReceiptBuffer.open({
      disk,
      observer,
      path: "receipts",
      ...(capacity === undefined ? {} : { capacity }),
    });
  }

  #receive(from: NodeId, message: Message): void {
    switch (message.type) {
      case "pos.create":
        void this.#create(from, message as PosCreate);
        return;
      case "pos.sync":
        void this.#sync(from, message as PosSync);
        return;
      default:
        this.#replicas?.receive(from, message);
    }
  }

  async #create(from: NodeId, { id, receipt, payload }: PosCreate): Promise<void> {
    const answer = (outcome: PosCreated["outcome"], receiptHlc: string, error: string): void =>
      this.#transport.send(from, { type: "pos.created", id, outcome, receiptHlc, error });
    if (this.#adapter === undefined) {
      answer("fail", "", "NOT_READY");
      return;
    }
    try {
      const { hlc } = await this.#adapter.create(receipt, payload);
      answer("ok", hlc, "");
    } catch (error) {
      if (!(error instanceof FaultlineError)) throw error;
      const isUnknown = error instanceof BufferUnavailableError && !error.definite;
      answer(isUnknown ? "info" : "fail", "", error.code);
      return;
    }
    this.#announce(receipt).catch(() => undefined);
  }

  /** Announces a receipt to the peers, which stamp later events after it. Without a valid stamp it is not sent. */
  async #announce(receipt: string): Promise<void> {
    if (this.#config.announce !== true || this.#hlc === undefined) return;
    const hlc = encodeStamp(await this.#hlc.nowWhenDurable());
    for (const peer of this.#env.peers) this.#transport.send(peer, { type: "pos.announce", receipt, hlc });
  }

  async #sync(from: NodeId, { id }: PosSync): Promise<void> {
    if (this.#adapter === undefined) return;
    const name = `${from}/${String(id)}`;
    let sync = this.#syncs.get(name);
    if (sync === undefined) {
      this.#syncs.set(name, (sync = this.#adapter.triggerSync()));
      for (const key of this.#syncs.keys()) {
        if (this.#syncs.size <= SYNCS_MAX) break;
        this.#syncs.delete(key);
      }
    }
    const { result, synced } = await sync;
    this.#transport.send(from, { type: "pos.synced", id, result, synced });
  }
}
