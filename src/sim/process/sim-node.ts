import { FailStopError, ProcessExit } from "../../system/ports/errors.ts";
import type { NodeId, RunningProgram } from "../../system/ports/node.ts";
import type { Message } from "../../system/ports/transport.ts";
import type { RecordId } from "../../trace/record.ts";
import type { NameId } from "../../trace/trace.ts";
import { recordClock } from "../clock/clock-record.ts";
import type { NodeClock } from "../clock/node-clock.ts";
import type { SimDisk } from "../disk/sim-disk.ts";
import { EscapeError, type StandIns } from "../node/patches/calls.ts";
import type { Entrant, Kernel } from "../kernel/kernel.ts";
import type { Address, Station } from "../network/sim-network.ts";
import { Backlog, type Slowdown } from "./backlog.ts";
import { Incarnation } from "./incarnation.ts";
import type { NodeSpec, NodeWorld } from "./node-world.ts";
import { machinePort, SimMachine, type MachineHost } from "./sim-machine.ts";
import type { Due, TimerHost } from "./sim-timers.ts";
import type { SimTransport } from "./sim-transport.ts";

export interface SimNodeOptions {
  readonly world: NodeWorld;
  readonly spec: NodeSpec;
  readonly index: number;
  readonly clock: NodeClock;
  readonly disk: SimDisk;
  /** The disk's rules at a power loss when no fault says otherwise. */
  readonly powerLoss: { readonly loseUnsynced: boolean; readonly tornWrites: boolean; readonly orderFree: boolean };
}

/** A process without stand-ins finds none. */
const NO_STAND_INS: StandIns = { find: () => undefined };

type EndReason = "crash" | "kill" | "stop" | "uncaught" | "fail-stop" | "exit" | "watchdog";

/** Recorded reason of an end: the error, or the process's exit code. */
interface EndFields {
  readonly error?: string;
  readonly code?: number;
}

/**
 * A virtual machine and the process on it. The machine keeps its clock and its disk; each start of the process is a new
 * {@link Incarnation}. Orders come from the world, outside of node code, and return whether they changed anything.
 */
export class SimNode implements Entrant, Station, TimerHost, MachineHost {
  // Fields that each arriving message reads come first, so that they are together in memory.
  #state: "down" | "up" | "paused" = "down";
  /** True if an event can be handled at once: see {@link SimNode.#changed}. */
  #isFree = false;
  /** {@link Station} */
  restarted: RecordId = -1;
  /** {@link Station}: made with the cluster's first service. */
  machine: SimMachine | undefined;
  #transport: SimTransport | undefined;
  readonly nameId: NameId;
  /** Its id, for the kernel's errors. */
  readonly name: string;
  /** {@link Entrant}: of the process that runs now. */
  standIns: StandIns | undefined;
  readonly id: NodeId;
  readonly index: number;
  readonly role: "node" | "client";
  readonly clock: NodeClock;
  readonly disk: SimDisk;
  readonly #options: SimNodeOptions;
  readonly #kernel: Kernel;
  #number = 0;
  #life: Incarnation | undefined;
  /** Of processes that have ended, and of the machine. */
  #hasSent = false;
  #running: RunningProgram | undefined;
  #spareStandIns: StandIns | undefined;
  /** Orders that stand, by type: told again after each start. */
  readonly #orders = new Map<string, Message>();
  /** The disk that its next process is given: {@link SimNode.disk}, or by mistake another machine's. */
  #mounted: SimDisk;
  /** True if the machine has power; without it the next start is a boot. */
  #isPowered = false;
  readonly #backlog: Backlog;

  constructor(options: SimNodeOptions) {
    const { spec, world } = options;
    this.id = spec.id;
    this.name = spec.id;
    this.nameId = world.kernel.trace.name(spec.id);
    this.index = options.index;
    this.role = spec.role;
    this.clock = options.clock;
    this.disk = options.disk;
    this.#mounted = options.disk;
    this.#options = options;
    this.#kernel = world.kernel;
    this.#backlog = new Backlog({ kernel: world.kernel, handler: world.backlogHandler, index: options.index });
    this.clock.onChange = (what) => {
      recordClock(this.#kernel, this.id, this.clock);
      if (what !== "rate") return;
      this.#life?.timers.remap();
      this.machine?.remap();
    };
  }

  /** Name of the program it runs. */
  get program(): string {
    return this.#options.spec.program.name;
  }
  get state(): "down" | "up" | "paused" {
    return this.#state;
  }
  /** 0 before the first start. */
  get incarnation(): number {
    return this.#number;
  }

  /** True if any of its processes ever sent a message. */
  get hasSent(): boolean {
    return this.#hasSent || this.#life?.transport.hasSent === true;
  }

  /** {@link MachineHost} */
  get isPowered(): boolean {
    return this.#isPowered;
  }

  /** Gives back what the runtime keeps for its process, which runs no more. */
  close(): void {
    this.standIns?.end?.();
  }

  /** Gives the machine services: the cluster has its first. */
  equip(): void {
    this.machine ??= new SimMachine(this, this.#options.world);
  }

  /** {@link MachineHost}: a service sent something. */
  onSent(): void {
    this.#hasSent = true;
  }

  /** {@link MachineHost}: runs a service's work as the process's own. */
  wake(work: () => void, cause: RecordId): void {
    const number = this.#number;
    const run = (): void => {
      this.#kernel.enter(this, cause, work);
    };
    this.#kernel.schedule(this.#kernel.now, this.#options.world.workHandler, 0, cause, () => {
      if (this.#state !== "down" && this.#number === number) this.take({ run });
    });
  }

  /** Gives the processes from the next start on a disk, which may be another machine's; its power losses stay that machine's. */
  mount(disk: SimDisk): void {
    this.#mounted = disk;
  }

  /** Starts the process, in an event of its own at this moment. */
  start(reason: "start" | "restart"): boolean {
    if (this.#state !== "down") return false;
    this.#inOwnEvent(() => {
      this.#start(reason);
    });
    return true;
  }

  /** Power loss: the process is gone, the disk keeps what its rules say, `monotonic` starts at 0 with the next start. */
  crash(): boolean {
    if (!this.#isPowered) return false;
    this.#isPowered = false;
    const trace = this.#kernel.trace;
    const before = trace.cause;
    if (this.#state !== "down") trace.cause = this.#end("crash");
    this.machine?.onPowerLoss();
    this.disk.powerLoss(this.#options.powerLoss);
    trace.cause = before;
    return true;
  }

  /** Ends the process alone: the page cache survives, `monotonic` runs on. */
  kill(): boolean {
    if (this.#state === "down") return false;
    this.#end("kill");
    return true;
  }

  /**
   * From now on the process fires nothing and hears nothing; its clocks run on.
   *
   * @param isWhole  The machine stands still with it, and acknowledges nothing.
   */
  pause(isWhole = false): boolean {
    if (this.#state !== "up") return false;
    this.#state = "paused";
    this.#changed();
    if (isWhole) this.machine?.freeze();
    this.#writeProcess("paused", "pause");
    return true;
  }

  /** Ends a pause: what fell due meanwhile happens now, late and in order, each in an event of its own. */
  resume(): boolean {
    if (this.#state !== "paused") return false;
    this.#state = "up";
    this.#changed();
    this.#writeProcess("up", "resume");
    this.machine?.thaw((work) => {
      this.#inOwnEvent(work);
    });
    this.#backlog.resume();
    return true;
  }

  /** From now on every event of the process takes its time on the CPU, one after the other. @returns Ends it: what waits happens now, in order. */
  slow(slowdown: Slowdown): () => void {
    this.#backlog.addSlowdown(slowdown);
    this.#changed();
    return () => {
      if (!this.#backlog.removeSlowdown(slowdown)) return;
      this.#changed();
      if (this.#state === "up") this.#backlog.resume();
    };
  }

  /** An orderly end: the program's own `stop`, then down. A paused process cannot do it. */
  stop(): boolean {
    if (this.#state !== "up") return false;
    const number = this.#number;
    this.#inOwnEvent((cause) => {
      if (this.#state !== "up" || this.#number !== number) return;
      this.#kernel.enter(this, cause, () => this.#running?.stop?.());
      // In an event of its own: what `stop` leads to comes to rest first.
      this.#inOwnEvent(() => {
        if (this.#state !== "down" && this.#number === number) this.#end("stop");
      });
    });
    return true;
  }

  /**
   * Tells the program an order, in an event of its own; a paused process hears it late.
   *
   * @param isStanding  It is told again after each start, until another order of its type comes that does not stand.
   * @returns whether there is a process now that takes orders.
   */
  control(order: Message, isStanding = false): boolean {
    if (isStanding) this.#orders.set(order.type, order);
    else this.#orders.delete(order.type);
    if (this.#running?.control === undefined) return false;
    const number = this.#number;
    this.#inOwnEvent((cause) => {
      if (this.#state === "down" || this.#number !== number) return;
      this.take({ run: () => this.#kernel.enter(this, cause, () => this.#running?.control?.(order)) });
    });
    return true;
  }

  /** {@link Station}: a message came in over the network. */
  receive(from: Address, sent: RecordId, message: Message): void {
    if (this.#isFree) {
      this.#hear(from, sent, message);
      return;
    }
    this.take({
      run: () => {
        this.#hear(from, sent, message);
      },
      drop: () => {
        this.#kernel.trace.cause = sent;
        this.#kernel.trace.dropped(this.id, from.id, sent, message, "crashed", "");
      },
    });
  }

  /** {@link TimerHost}: runs it now, or when its turn comes. */
  take(due: Due): void {
    if (this.#isFree) {
      due.run();
      return;
    }
    this.#backlog.add(due, this.#state === "up");
  }

  /** One item of the backlog, in its own event. */
  onBacklog(generation: number): void {
    if (this.#state !== "up") return;
    const due = this.#backlog.next(generation);
    this.#changed();
    due?.run();
  }

  /** {@link Entrant}: of the process that runs now. */
  get spareStandIns(): StandIns | undefined {
    if (this.#life === undefined || this.standIns !== undefined) return this.#life && NO_STAND_INS;
    this.#spareStandIns ??= this.#options.world.standIns?.(this.#life.env);
    return this.#spareStandIns;
  }

  /** {@link Entrant}: takes what the program threw. */
  onError(error: unknown, isRejection = false): void {
    // The kernel already fails the run for an escape, also when the program swallows it.
    if (error instanceof EscapeError || this.#state === "down") return;
    if (error instanceof FailStopError) {
      this.#end("fail-stop", { error: error.message });
      return;
    }
    if (error instanceof ProcessExit) {
      this.#end("exit", { code: error.exitCode });
      return;
    }
    if (this.#running?.caught?.(error, isRejection) === true || this.#hasEnded()) return;
    const known = error instanceof Error ? error : new Error(String(error));
    const { now: time, trace } = this.#kernel;
    const record = trace.cause;
    const text = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
    const ended = this.#end("uncaught", { error: text });
    this.#options.world.errors.push({ node: this.id, time, error: known, isRejection, record, ended });
  }

  #start(reason: "start" | "restart"): void {
    if (this.#state !== "down") return;
    const { world, spec, index } = this.#options;
    if (!this.#isPowered) {
      this.clock.reboot(this.#kernel.now);
      this.#isPowered = true;
      if (this.#number === 0 && (this.clock.offsetUs !== 0 || this.clock.ppm !== 0))
        recordClock(this.#kernel, this.id, this.clock);
    }
    this.#number++;
    this.#state = "up";
    this.#changed();
    const cause = this.#writeProcess("up", reason);
    if (this.#number > 1) this.restarted = cause;
    const life = new Incarnation({
      ...world,
      id: this.id,
      index,
      number: this.#number,
      peers: spec.peers,
      host: this,
      disk: this.#mounted,
      machine: machinePort(index, () => this.machine as SimMachine, world),
      onWatchdog: () => {
        if (life.isOpen) this.#end("watchdog");
      },
      runCompletion: (work, since) => {
        if (!life.isOpen) return;
        if (this.#isFree) this.#kernel.enter(this, since, work);
        else this.take({ run: () => this.#kernel.enter(this, since, work) });
      },
    });
    this.#life = life;
    this.#transport = life.transport;
    this.#spareStandIns = undefined;
    this.standIns = spec.program.ambient === "refuse" ? undefined : world.standIns?.(life.env);
    this.#kernel.enter(this, cause, () => {
      this.#running = spec.program.start(life.env, spec.config);
      for (const order of this.#orders.values()) this.#running.control?.(order);
    });
  }

  #hear(from: Address, sent: RecordId, message: Message): void {
    const kernel = this.#kernel;
    const { trace } = kernel;
    trace.cause = sent;
    kernel.begin(this, trace.deliveredTo(this.nameId, from.nameId, sent, message));
    try {
      this.#transport?.deliver(from.id, message);
    } catch (error) {
      this.onError(error);
    }
    kernel.end();
  }

  #end(reason: EndReason, fields: EndFields = {}): RecordId {
    this.#state = "down";
    this.#isFree = false;
    this.#hasSent = this.hasSent;
    this.#life?.close();
    this.close();
    this.#life = undefined;
    this.#transport = undefined;
    this.#running = undefined;
    const record = this.#writeProcess("down", reason, fields);
    const trace = this.#kernel.trace;
    const before = trace.cause;
    this.#backlog.clear();
    if (reason !== "crash") this.#endOnMachine(record);
    trace.cause = before;
    return record;
  }

  /** The machine ends what its process had open, as an event of its own. */
  #endOnMachine(cause: RecordId): void {
    const { machine } = this;
    if (machine === undefined) return;
    const { trace } = this.#kernel;
    trace.cause = cause;
    machine.thaw((work) => {
      this.#inOwnEvent(work);
    });
    machine.onProcessEnd();
  }

  /** Asked after code of the program ran, which may have ended its process. */
  #hasEnded(): boolean {
    return this.#state === "down";
  }

  /** To be called after each change of the state, the backlog or the slowdowns. */
  #changed(): void {
    this.#isFree = this.#state === "up" && this.#backlog.isClear;
  }

  /** Runs world work in an event at this moment; its records have the cause that holds now. */
  #inOwnEvent(work: (cause: RecordId) => void): void {
    const kernel = this.#kernel;
    kernel.schedule(kernel.now, this.#options.world.workHandler, 0, kernel.trace.cause, work);
  }

  #writeProcess(value: "up" | "down" | "paused", reason: string, fields: EndFields = {}): RecordId {
    return this.#kernel.trace.state(1, this.id, "process", value, { incarnation: this.#number, reason, ...fields });
  }
}
