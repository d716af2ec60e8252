import type { Disk, DiskCall } from "../../ports/disk.ts";
import { FaultlineError } from "../../ports/errors.ts";
import type { NodeEnv, NodeId, RunningProgram } from "../../ports/node.ts";
import { silentObserver } from "../../ports/observer.ts";
import type { Timers } from "../../ports/timers.ts";
import type { Plain, Transport } from "../../ports/transport.ts";
import type { DatabaseMachine } from "../ha-node/async-store.ts";
import type { HaNodeConfig } from "../ha-node/config.ts";
import { type HaNodeFacts, startHaNode } from "../ha-node/ha-node.ts";
import type { Committed } from "../ha-node/store-backend.ts";
import { isOfHistory } from "./peer-reports.ts";
import { EARLIER_RELEASE, isFoundedEmpty, type Origin } from "./origin.ts";

export interface SessionOptions {
  readonly env: NodeEnv;
  readonly config: HaNodeConfig;
  readonly origin: Origin;
  readonly machine?: DatabaseMachine;
  /** True if a peer has sent a report. Only then does it get the messages of a history that began with rows or a restore. */
  readonly hasReported?: (peer: NodeId) => boolean;
}

/**
 * An `ha-node` within one history. It exchanges messages only with nodes of the same origin, and can end like a killed
 * process while its real process goes on.
 */
export class Session {
  readonly id: number;
  readonly facts: HaNodeFacts;
  readonly running: RunningProgram;
  readonly #ends = new Set<() => void>();
  #isOver = false;

  constructor(options: SessionOptions) {
    const { env, config, machine } = options;
    this.id = env.random.uint32();
    const scoped = {
      ...env,
      timers: this.#timers(env.timers),
      transport: this.#transport(options),
      disk: scopeDisk(env.disk, () => this.#isOver),
    };
    const { facts, ...running } = startHaNode(scoped, config, machine);
    this.facts = facts;
    this.running = running;
  }

  /** @throws what an `ha-node` throws for its settings, without starting one. */
  static checkConfig(env: NodeEnv, config: HaNodeConfig): void {
    const disk = scopeDisk(env.disk, () => true);
    new Session({ env: { ...env, disk, observer: silentObserver }, config, origin: EARLIER_RELEASE }).#abandon();
  }

  commit(changes: Plain): Promise<Committed> {
    return new Promise((resolve, reject) => {
      const end = (): void => {
        reject(
          new FaultlineError(
            "WRITE_UNCONFIRMED",
            "this node has stopped, or its copy is being replaced; the write may still take effect.",
          ),
        );
      };
      this.#ends.add(end);
      void this.facts
        .commit(changes)
        .then(resolve, reject)
        .finally(() => this.#ends.delete(end));
    });
  }

  /** Gives up any leadership. No timer fires, no message arrives and no disk call starts or returns afterwards. */
  end(): void {
    this.running.stop?.();
    this.#abandon();
  }

  #abandon(): void {
    this.#isOver = true;
    for (const end of this.#ends) end();
    this.#ends.clear();
  }

  #timers(timers: Timers): Timers {
    return {
      create: (name, callback) =>
        timers.create(name, () => {
          if (!this.#isOver) callback();
        }),
    };
  }

  #transport({ env: { transport, peers }, origin, hasReported }: SessionOptions): Transport {
    const isForAllPeers = isFoundedEmpty(origin);
    return {
      send: (to, message) => {
        if (this.#isOver) return;
        if (!isOfHistory(message)) transport.send(to, message);
        else if (isForAllPeers || hasReported?.(to) === true) transport.send(to, { ...message, origin: origin.id });
      },
      subscribe: (handler) => {
        const unsubscribe = transport.subscribe((from, message) => {
          const isForeign = peers.includes(from) && isOfHistory(message) && message["origin"] !== origin.id;
          if (!this.#isOver && !isForeign) handler(from, message);
        });
        this.#ends.add(unsubscribe);
        return unsubscribe;
      },
    };
  }
}

/** A disk whose calls never settle once `isOver`. */
export function scopeDisk(disk: Disk, isOver: () => boolean): Disk {
  const never = (): Promise<never> => new Promise(() => undefined);
  const scope =
    <Call extends DiskCall>(call: Call) =>
    (...values: Parameters<Disk[Call]>): ReturnType<Disk[Call]> => {
      const work = disk[call] as (...all: unknown[]) => Promise<unknown>;
      const done = isOver() ? never() : work.apply(disk, values).finally(() => (isOver() ? never() : undefined));
      return done as ReturnType<Disk[Call]>;
    };
  return {
    read: scope("read"),
    write: scope("write"),
    append: scope("append"),
    truncate: scope("truncate"),
    rename: scope("rename"),
    remove: scope("remove"),
    list: scope("list"),
    sync: scope("sync"),
    syncDirectory: scope("syncDirectory"),
  };
}
