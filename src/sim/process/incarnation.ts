import type { Caches } from "../../ports/caches.ts";
import type { Machine } from "../../ports/machine.ts";
import type { NodeEnv, NodeId } from "../../ports/node.ts";
import { SimClock } from "../clock/sim-clock.ts";
import type { SimDisk } from "../disk/sim-disk.ts";
import type { VolumeDisk } from "../disk/volume.ts";
import type { Kernel } from "../kernel/kernel.ts";
import type { Rng } from "../kernel/rng.ts";
import type { Micros, RecordId } from "../../trace/record.ts";
import { BusyTime, type BusyHost } from "./busy-time.ts";
import { SimObserver } from "./sim-observer.ts";
import { SimTimers, type TimerHost } from "./sim-timers.ts";
import { SimTransport, type NetworkInterface } from "./sim-transport.ts";
import { SimWatchdog } from "./sim-watchdog.ts";
import type { AuthorListener } from "../node/patches/assertion-patches.ts";
import type { AssertionLog, Caller } from "./assertion-log.ts";
import type { Assertion } from "./assertion-log.ts";

export interface IncarnationOptions {
  readonly id: NodeId;
  readonly index: number;
  readonly number: number;
  readonly peers: readonly NodeId[];
  readonly kernel: Kernel;
  readonly rng: Rng;
  readonly caches: Caches;
  readonly network: NetworkInterface;
  readonly host: TimerHost & BusyHost;
  readonly timerHandler: number;
  readonly disk: SimDisk;
  readonly machine: Machine;
  readonly workHandler: number;
  readonly assertions: AssertionLog;
  /** Ends the process, because its watchdog expired. */
  readonly onWatchdog: () => void;
  /** Runs a disk completion as node code; `cause` is the record during which the operation was issued. */
  readonly runCompletion: (work: () => void, cause: RecordId) => void;
}

/**
 * One incarnation of a process, from start to end. It owns the ports of a {@link NodeEnv} and closes them at its end.
 */
export class Incarnation implements AuthorListener, Caller {
  readonly node: NodeId;
  readonly env: NodeEnv;
  readonly transport: SimTransport;
  readonly timers: SimTimers;
  readonly disk: VolumeDisk;
  readonly busy: BusyTime;
  /** True after an exit or uncaught error that waits for the world to catch up. */
  isEnding = false;
  readonly #observer: SimObserver;
  readonly #watchdog: SimWatchdog;
  readonly #assertions: AssertionLog;
  #isOpen = true;

  constructor(options: IncarnationOptions) {
    const { id, kernel, rng, network, host } = options;
    this.node = id;
    this.#assertions = options.assertions;
    this.transport = new SimTransport({ network, self: options.index });
    this.timers = new SimTimers({ kernel, host, handler: options.timerHandler });
    this.#observer = new SimObserver({ trace: kernel.trace, node: id });
    this.#watchdog = new SimWatchdog({ kernel, workHandler: options.workHandler, onExpiry: options.onWatchdog });
    const busy = (this.busy = new BusyTime(host, options));
    this.disk = options.disk.forIncarnation(() => this.#isOpen && !this.isEnding, options.runCompletion);
    this.env = {
      id,
      incarnation: options.number,
      peers: options.peers,
      clock: new SimClock({ time: kernel, clock: host.clock, process: host }),
      timers: this.timers,
      random: rng.stream(`node/${id}/${options.number}`),
      transport: this.transport,
      disk: this.disk,
      observer: this.#observer,
      watchdog: this.#watchdog,
      machine: options.machine,
      scheduler: {
        random: rng.stream(`scheduler/${id}/${options.number}`),
        now: () => Math.max(kernel.now, host.busyUntil),
        aheadUs: () => Math.max(0, host.busyUntil - kernel.now),
        commit: () => busy.commit(),
        spend: (us) => busy.spend(us),
        block: () => busy.block(),
        inTurn: (effect) => busy.inTurn(effect),
      },
      caches: options.caches,
    };
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  get now(): Micros {
    return this.env.scheduler?.now() ?? 0;
  }

  onAssertion(call: object): void {
    if (!this.isEnding) this.#assertions.note(this, call as Assertion);
  }

  onOwnState(key: string, value: string): void {
    if (this.#isOpen) for (const watch of this.#assertions.stateWatchers) watch(this, key, value);
  }

  /** Disables the timers, messages, files and observations of the ended process. */
  close(): void {
    this.busy.close();
    this.#isOpen = false;
    this.transport.close();
    this.timers.close();
    this.#observer.close();
    this.#watchdog.close();
  }
}
