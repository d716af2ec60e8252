// The simulated world: machines with clocks, disks and processes, on a network, in virtual time.
//
// An example. At 2 s, the program of n1 sends a message to n2:
//
// 1. `network` writes a `sent` record, and draws a latency of 3 ms from the random *stream* of that link.
// 2. The *kernel* queues an *event* for 2.003 s. It runs the events in order, and sets the time to each, so waiting costs nothing.
// 3. If a *fault* has cut the link by then, the message is dropped. Otherwise the handler of n2 runs, with every promise that it starts.
//
// A *node* is one machine with one process, and an *incarnation* is one life of that process. A program reaches its machine through
// *ports*. `node` puts the API of Node.js on top of those ports, so that ordinary programs run too. One *seed* decides every stream,
// and a draw from one stream never moves another.
import { Clusters, type ClusterList } from "./clusters.ts";
import { Caches } from "../ports/caches.ts";
import { FaultlineError } from "../ports/errors.ts";
import type { NodeId } from "../ports/node.ts";
import type { Micros, RecordId } from "../trace/record.ts";
import type { TraceWriter } from "../trace/trace-writer.ts";
import { NodeClock } from "./clock/node-clock.ts";
import { drawWorstCase } from "./disk/power-loss/survivors.ts";
import { SimDisk, type Completion, type DiskConfig } from "./disk/sim-disk.ts";
import type { Kernel } from "./kernel/kernel.ts";
import type { Rng } from "./kernel/rng.ts";
import type { NetworkConfig } from "./network/link-effect.ts";
import { SimNetwork } from "./network/sim-network.ts";
import type { Deployer, Operator, OperatorClient } from "./operator.ts";
import type { ExecResult } from "./process/exec-result.ts";
import { ServiceRegistry } from "./process/sim-machine.ts";
import type { NodeSpec, NodeWorld, ProgramError } from "./process/node-world.ts";
import { SimNode } from "./process/sim-node.ts";
import { registerTimers } from "./process/sim-timers.ts";
import { StateTable } from "../trace/state-table.ts";
import { HostNames } from "./network/host-names.ts";
import { Hosts } from "./tcp/hosts.ts";
import { FaultActivity } from "../trace/fault-activity.ts";
import { EPOCH_MS } from "../text/units.ts";
import type { Aside } from "../ports/machine.ts";
import { recordHandledError } from "./process/sim-process.ts";
import { AssertionLog } from "./process/assertion-log.ts";

export interface SimWorldOptions {
  readonly kernel: Kernel;
  readonly rng: Rng;
  readonly nodes: readonly NodeSpec[];
  /** Named groups of nodes, which a fault can target. */
  readonly groups?: ReadonlyMap<string, readonly string[]>;
  readonly clusters?: ClusterList;
  /** DNS names in addition to the names of the nodes. */
  readonly hostNames?: ReadonlyMap<string, readonly string[]>;
  /** Fixed IPv4 addresses by node. */
  readonly addresses?: ReadonlyMap<string, string>;
  readonly network: NetworkConfig;
  readonly disk: DiskConfig;
  /** Wall time at virtual time 0, integer ms. Default {@link EPOCH_MS}. */
  readonly epochMs?: number;
  /** Check messages and freeze them deeply when they are sent. Default false. */
  readonly strict?: boolean;
  /** Creates the shims of a process. Without it, every non-deterministic call fails the run. */
  readonly shims?: NodeWorld["shims"];
}

/**
 * Simulated machines on one network. Call its control methods (`crash`, `pause`, …) inside {@link SimWorld.at}. They
 * return true if they changed anything; crashing a node that is down is not an error.
 */
export class SimWorld {
  readonly kernel: Kernel;
  readonly trace: TraceWriter;
  readonly rng: Rng;
  readonly network: SimNetwork;
  readonly nodes: readonly SimNode[];
  /** The last value of every state of every node. */
  readonly board = new StateTable({ survives: "until-restart" });
  readonly services = new ServiceRegistry(() => {
    for (const node of this.nodes) node.equip();
  });
  readonly groups: ReadonlyMap<string, readonly string[]>;
  readonly clusters: Clusters;
  /** Called when a process listens on a port. It must write no record. */
  onListen: ((id: NodeId, port?: number) => void) | undefined;
  /** @internal */
  readonly asideListeners: ((id: NodeId, aside: Aside) => void)[] = [];
  /** Called with the result of each command of a fault `exec`. It must write no record. */
  onExecEnd: ((fault: string, result: ExecResult) => void) | undefined;
  /** Resolves the target `holder(KEY)`. It must write no record. */
  findHolder: ((key: string) => string | undefined) | undefined;
  /** Resolves the target `leader` for a service without roles. It must write no record. */
  findSoloWorker: ((candidates: readonly string[]) => string | undefined) | undefined;
  /** Present if a group of the scenario has set-up or operations. */
  operator: Operator | undefined;
  operatorClient: OperatorClient | undefined;
  /** Present in the run of a scenario. */
  deployer: Deployer | undefined;
  readonly hostNames: HostNames;
  /** @internal */
  readonly assertions: AssertionLog;
  readonly #errors: ProgramError[] = [];
  readonly #worldHandler: number;

  constructor(options: SimWorldOptions) {
    const { kernel, rng } = options;
    this.kernel = kernel;
    this.trace = kernel.trace;
    this.rng = rng;
    this.assertions = new AssertionLog(kernel.trace);
    this.groups = options.groups ?? new Map();
    this.clusters = new Clusters(options.clusters);
    const faults = new FaultActivity();
    this.trace.listen(this.clusters);
    this.trace.listen(this.board);
    this.trace.listen(faults);
    this.#worldHandler = kernel.register((_a, _b, work) => {
      (work as () => void)();
    });
    const ids = options.nodes.map((spec) => spec.id);
    if (new Set(ids).size !== ids.length)
      throw new FaultlineError("DUPLICATE_NODE", `Duplicate node id in ${ids.join(", ")}.`, { ids });
    if (options.addresses?.size) Hosts.of(ids, options.addresses);
    this.network = new SimNetwork({ kernel, rng, config: options.network, ids, strict: options.strict ?? false });
    this.hostNames = new HostNames(ids, options.hostNames ?? new Map(), rng);
    const world: NodeWorld = {
      caches: new Caches(),
      kernel,
      rng,
      network: this.network,
      timerHandler: registerTimers(kernel),
      backlogHandler: kernel.register((index, schedule) => {
        (this.nodes[index] as SimNode).onBacklog(schedule);
      }),
      workHandler: kernel.register((_a, cause, work) => {
        this.trace.cause = cause;
        (work as (cause: RecordId) => void)(cause);
      }),
      errors: this.#errors,
      hostNames: this.hostNames,
      faults,
      assertions: this.assertions,
      onAside: (id, aside) => {
        if (aside.type === "handled-error") recordHandledError(world, id, aside);
        if (aside.type === "assertion") this.node(id).author?.onAssertion(aside.assertion);
        for (const listener of this.asideListeners) listener(id, aside);
      },
      onListen: (id, port) => this.onListen?.(id, port),
      shims: options.shims,
      services: this.services,
      realTls: new Map(options.nodes.map(({ id, program }) => [id, program.realTls])),
    };
    const diskHandler = kernel.register((_a, cause, operation) => {
      this.trace.cause = cause;
      (operation as Completion).complete();
    });
    this.nodes = options.nodes.map((spec, index) => makeNode(options, world, diskHandler, spec, index));
    this.network.attach(this.nodes);
  }

  /** Uncaught errors that ended a process. A {@link FailStopError} is deliberate, and not listed. */
  get errors(): readonly ProgramError[] {
    return this.#errors;
  }

  /** Ids of the nodes that ever sent a message. */
  senders(): string[] {
    return this.nodes.filter((node) => node.hasSent).map(({ id }) => id);
  }

  /** @throws {FaultlineError} `UNKNOWN_NODE` */
  node(id: string): SimNode {
    const node = this.nodes[this.network.indexOf(id)];
    if (node === undefined)
      throw new FaultlineError("UNKNOWN_NODE", `There is no node "${id}" in the cluster.`, { id });
    return node;
  }

  /** Releases the real resources of all processes; call it after the run. */
  close(): void {
    for (const node of this.nodes) node.close();
  }

  /** Schedules the start of a node that is down, at the current time. */
  start(id: NodeId): boolean {
    return this.node(id).start("start");
  }

  startAll(): void {
    for (const node of this.nodes) node.start("start");
  }

  /** Syncs everything that these nodes, by default all, have written. It takes no time, and leaves no record. */
  writeBack(ids: readonly string[] = this.nodes.map(({ id }) => id)): void {
    for (const id of ids) this.node(id).disk.writeBack();
  }

  /** Cuts the power of the machine. */
  crash(id: NodeId): boolean {
    return this.node(id).crash();
  }

  /** Kills the process. The machine and its page cache stay up. */
  kill(id: NodeId): boolean {
    return this.node(id).kill();
  }

  /** Schedules the restart of a node that is down, at the current time. */
  restart(id: NodeId): boolean {
    return this.node(id).start("restart");
  }

  /** @param isWhole  Freezes the whole machine, not only its process. */
  pause(id: NodeId, isWhole = false): boolean {
    return this.node(id).pause(isWhole);
  }

  resume(id: NodeId): boolean {
    return this.node(id).resume();
  }

  /** Shuts the process down gracefully. */
  stop(id: NodeId): boolean {
    return this.node(id).stop();
  }

  /** Schedules an event in which no program runs, such as the start of a fault. */
  at(time: Micros, work: () => void): void {
    this.kernel.schedule(time, this.#worldHandler, 0, 0, work);
  }
}

function makeNode(
  options: SimWorldOptions,
  world: NodeWorld,
  diskHandler: number,
  spec: NodeSpec,
  index: number,
): SimNode {
  const { kernel, rng } = options;
  const clock = new NodeClock({ epochMs: options.epochMs ?? EPOCH_MS, bootAt: kernel.now, ...spec.clock });
  const disk = new SimDisk({
    node: spec.id,
    schedule: (delay, operation) => {
      kernel.schedule(kernel.now + delay, diskHandler, 0, kernel.trace.cause, operation);
    },
    trace: kernel.trace,
    random: rng.stream(`disk/${spec.id}`),
    config: options.disk,
  });
  const { loseUnsynced } = options.disk;
  const powerLoss = { loseUnsynced, tornWrites: false, orderFree: false, isWorstCase: drawWorstCase(rng) };
  return new SimNode({ world, spec, index, clock, disk, powerLoss });
}
