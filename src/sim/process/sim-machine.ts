import { FaultlineError } from "../../ports/errors.ts";
import {
  UDP_DATAGRAM,
  type Machine,
  type MachineEnv,
  type MachineService,
  type RealTls,
  type ServiceDefinition,
} from "../../ports/machine.ts";
import type { NodeId } from "../../ports/node.ts";
import type { Message } from "../../ports/transport.ts";
import { findMessageShape } from "../../trace/calls/shape.ts";
import type { RecordId } from "../../trace/record.ts";
import type { NameId } from "../../trace/trace.ts";
import type { NodeClock } from "../clock/node-clock.ts";
import { SimClock } from "../clock/sim-clock.ts";
import type { Kernel } from "../kernel/kernel.ts";
import type { Rng } from "../kernel/rng.ts";
import type { Address, HostSystem } from "../network/sim-network.ts";
import { tcp } from "../tcp/tcp-stack.ts";
import { SimTimers, type Due, type TimerHost } from "./sim-timers.ts";
import type { NetworkInterface } from "./sim-transport.ts";
import type { HostNames } from "../network/host-names.ts";
import type { FaultActivity } from "../../trace/fault-activity.ts";

/** Operating system services of one cluster. All machines offer the same services. */
export class ServiceRegistry {
  /** Called with each service that starts on a machine. */
  readonly onStart: ((service: MachineService) => void)[] = [];
  readonly #definitions = new Map<string, ServiceDefinition<MachineService>>();
  readonly #onFirst: () => void;

  /** @param onFirst  Gives every node its {@link SimMachine}; clusters without services have none. */
  constructor(onFirst: () => void) {
    this.#onFirst = onFirst;
  }

  add(definition: ServiceDefinition<MachineService>): void {
    const { protocol } = definition;
    const known = this.#definitions.get(protocol);
    if (known !== undefined && known !== definition)
      throw new FaultlineError("SERVICE_TWICE", `Two services of a machine speak the protocol "${protocol}".`, {
        protocol,
      });
    this.#definitions.set(protocol, definition);
    if (this.#definitions.size === 1 && known === undefined) this.#onFirst();
  }

  of(protocol: string): ServiceDefinition<MachineService> | undefined {
    return this.#definitions.get(protocol);
  }
}

/** Functions of the node that a machine uses. */
export interface MachineHost {
  readonly id: NodeId;
  readonly nameId: NameId;
  readonly index: number;
  readonly clock: NodeClock;
  readonly isPowered: boolean;
  readonly state: "down" | "up" | "paused";
  /** Runs work as the current process, in a separate event. */
  wake(work: () => void, cause: RecordId): void;
  /** {@link MachineEnv.inTurn} */
  inTurn(effect: () => void): void;
  /** A service sent something. */
  onSent(): void;
  /** The process listens on a port. */
  onListen(port?: number): void;
}

export interface MachineWorld {
  readonly hostNames: HostNames;
  readonly faults: FaultActivity;
  readonly kernel: Kernel;
  readonly rng: Rng;
  readonly network: NetworkInterface;
  readonly timerHandler: number;
  readonly services: ServiceRegistry;
  readonly realTls: ReadonlyMap<NodeId, RealTls | undefined>;
}

/** A running service and its timers. */
interface Running {
  readonly service: MachineService;
  readonly timers: SimTimers;
}

function parseProtocol(type: string): string {
  const end = type.indexOf(".");
  return end < 0 ? type : type.slice(0, end);
}

/** The operating system of a node. Its services have their own timers and messages, and run until a power loss. */
export class SimMachine implements HostSystem, TimerHost {
  /** {@link Entrant} */
  readonly name: string;
  /** {@link TimerHost}: the operating system is never busy. */
  readonly busyUntil = 0;
  readonly #host: MachineHost;
  readonly #world: MachineWorld;
  readonly #running = new Map<string, Running>();
  /** Events that arrived while the machine was frozen, in order. */
  #held: Due[] | undefined;
  #boots = 0;

  constructor(host: MachineHost, world: MachineWorld) {
    this.name = host.id;
    this.#host = host;
    this.#world = world;
  }

  get clock(): NodeClock {
    return this.#host.clock;
  }
  get nameId(): NameId {
    return this.#host.nameId;
  }
  get isPowered(): boolean {
    return this.#host.isPowered;
  }

  takes(type: string): boolean {
    return this.#world.services.of(parseProtocol(type)) !== undefined;
  }

  receive(from: Address, sent: RecordId, message: Message): void {
    const { kernel } = this.#world;
    this.take({
      run: () => {
        const { trace } = kernel;
        trace.cause = sent;
        const delivered = trace.deliveredTo(this.nameId, from.nameId, sent, message);
        kernel.enter(this, delivered, () => {
          this.#open(parseProtocol(message.type)).service.receive(from.id, message);
        });
      },
      drop: () => {
        kernel.trace.cause = sent;
        kernel.trace.dropped(this.name, from.id, sent, message, "crashed", "");
      },
    });
  }

  /** {@link TimerHost} */
  take(due: Due): void {
    if (this.#held === undefined) due.run();
    else this.#held.push(due);
  }

  /** {@link ExecutionContext}: services belong to the simulator, so an error in one ends the run. */
  onError(error: unknown): void {
    this.#world.kernel.fail(error instanceof Error ? error : new Error(String(error)));
  }

  service<Service extends MachineService>(definition: ServiceDefinition<Service>): Service {
    return this.#open(definition.protocol).service as Service;
  }

  /** Returns a service without starting it. */
  findRunning<Service extends MachineService>({ protocol }: ServiceDefinition<Service>): Service | undefined {
    return this.#running.get(protocol)?.service as Service | undefined;
  }

  onProcessEnd(): void {
    for (const { service } of [...this.#running.values()]) service.onProcessEnd();
  }

  /** Freezes the whole machine, as during a live migration. Nothing is acknowledged. */
  freeze(): void {
    this.#held ??= [];
  }

  /** Delivers the held events in order, each in a separate kernel event. */
  thaw(defer: (work: () => void) => void): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const due of held)
      defer(() => {
        this.take(due);
      });
  }

  onPowerLoss(): void {
    for (const { timers } of this.#running.values()) timers.close();
    this.#running.clear();
    for (const due of this.#held?.splice(0) ?? []) due.drop?.();
    this.#held = undefined;
  }

  remap(): void {
    for (const { timers } of this.#running.values()) timers.remap();
  }

  /** A fault may start before a datagram, and end its process. The shape of a datagram stands for its type. */
  #maySend(to: NodeId, datagram: Message): boolean {
    const host = this.#host;
    const isRunning = (): boolean => host.state !== "down";
    const data = datagram["data"] as string;
    if (isRunning()) this.#world.network.onSend?.(host.id, to, { type: findMessageShape(data), [UDP_DATAGRAM]: data });
    return isRunning();
  }

  #open(protocol: string): Running {
    const known = this.#running.get(protocol);
    if (known !== undefined) return known;
    const definition = this.#world.services.of(protocol) as ServiceDefinition<MachineService>;
    const { kernel, rng, network, timerHandler } = this.#world;
    const host = this.#host;
    const timers = new SimTimers({ kernel, host: this, handler: timerHandler });
    const env: MachineEnv = {
      id: host.id,
      clock: new SimClock({ time: kernel, clock: host.clock }),
      timers,
      random: rng.stream(`machine/${host.id}/${protocol}/${++this.#boots}`),
      send: (to, message) => {
        if (!timers.isOpen || (message.type === UDP_DATAGRAM && !this.#maySend(to, message))) return;
        host.onSent();
        network.send(host.index, network.indexOf(to), to, message);
      },
      isGone: (peer) => network.isGone(host.index, peer),
      onListen: (port) => host.onListen(port),
      inTurn: (effect) => host.inTurn(effect),
      wake: (work) => {
        host.wake(work, kernel.trace.cause);
      },
    };
    const made: Running = { service: definition.start(env), timers };
    this.#running.set(protocol, made);
    for (const listener of this.#world.services.onStart) listener(made.service);
    return made;
  }
}

/** The port through which a process reaches its machine. */
export function machinePort(index: number, machineOf: () => SimMachine, world: MachineWorld): Machine {
  const { services, network, hostNames, faults, kernel, rng } = world;
  const service = <Service extends MachineService>(definition: ServiceDefinition<Service>): Service => {
    services.add(definition);
    return machineOf().service(definition);
  };
  return {
    service,
    listen: (options) => service(tcp).listen(options),
    connect: (peer, port) => service(tcp).connect(peer, port),
    resolve: (name) => network.resolve(index, name),
    resolveAll: (name) =>
      hostNames.lookUp(network.ids[index] as NodeId, name).flatMap((id) => network.resolve(index, id) ?? []),
    isDisturbed: (sinceMsAgo) => faults.lastActive >= kernel.now - sinceMsAgo * 1_000,
    listFaults: () =>
      [...faults.started.values()].map(({ spec, to }) => ({ spec, endedMsAgo: Math.max(0, kernel.now - to) / 1_000 })),
    listExtras: (name) => hostNames.listExtras(name),
    countStarts: (node) => faults.starts.get(node) ?? 0,
    beginLookUp: (name) => {
      const id = network.ids[index] as NodeId;
      return network.resolvers.apply(id, name, rng.stream(`resolver/${id}`));
    },
    findRealTls: (node) => world.realTls.get(node),
    names: network.ids,
  };
}
