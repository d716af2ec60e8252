// Sends real frames through the simulated network, each as the message that the simulator's TCP or UDP would send. Faults of links,
// records, decoders and triggers at calls therefore work unchanged.
import type { Connection } from "../../sim/tcp/connection.ts";
import { Hosts } from "../../sim/tcp/hosts.ts";
import type { Segment } from "../../sim/tcp/segment.ts";
import type { WriteBarrier } from "../../sim/tcp/write-barrier.ts";
import type { SimWorld } from "../../sim/world.ts";
import { UDP_DATAGRAM, type MachineEnv, type MachineService, type ServiceDefinition } from "../../ports/machine.ts";
import type { NodeId } from "../../ports/node.ts";
import type { Message } from "../../ports/transport.ts";
import { FLAG, parsePacket, readAddresses, toReset, type TcpPacket } from "./frames.ts";
import type { Hub } from "./hub.ts";
import type { RealTimePacer } from "./pacer.ts";

export interface SwitchOptions {
  readonly world: SimWorld;
  readonly hub: Hub;
  readonly pacer: RealTimePacer;
  /** The interface of a node's current boot. */
  readonly findIndex: (id: NodeId) => number | undefined;
}

/** Stands in for a protocol of one machine, until that loses its power. */
class Port implements MachineService {
  readonly env: MachineEnv;
  /** Set by the faults that start at calls. */
  barrier: WriteBarrier | undefined = undefined;
  readonly #deliver: (message: Message) => void;

  constructor(env: MachineEnv, deliver: (message: Message) => void) {
    this.env = env;
    this.#deliver = deliver;
  }

  receive(_from: NodeId, message: Message): void {
    this.#deliver(message);
  }

  onProcessEnd(): void {
    this.barrier?.discard();
  }
}

/** One direction of a TCP connection. It has the members of a simulated connection that triggers and the fault `hold` use. */
class Flow implements Pick<Connection, "peer" | "port" | "peerPort" | "isClient" | "bytesWritten" | "hold"> {
  readonly peer: NodeId;
  readonly port: number;
  readonly peerPort: number;
  readonly isClient: boolean;
  /** The real sequence number of its first byte. */
  readonly origin: number;
  readonly windowScale: number;
  /** The bytes that the switch has seen, and those of them that have passed the barrier. */
  bytesWritten = 0;
  bytesReleased = 0;
  /** True once a fault has ended its process. */
  isAbandoned = false;
  /** Takes a segment's sending in place of the network. */
  divert: ((send: () => void) => void) | undefined;

  constructor(peer: NodeId, syn: TcpPacket) {
    this.peer = peer;
    this.port = syn.sport;
    this.peerPort = syn.dport;
    this.isClient = (syn.flags & FLAG.ack) === 0;
    this.origin = (syn.seq + 1) >>> 0;
    this.windowScale = syn.windowScale;
  }

  hold(onSegment: () => void): () => void {
    const pass = this.divert ?? ((send: () => void): void => send());
    let held: (() => void)[] | undefined = [];
    this.divert = (send) => {
      if (held === undefined) return pass(send);
      held.push(send);
      onSegment();
    };
    return () => {
      const waiting = held ?? [];
      held = undefined;
      for (const send of waiting) pass(send);
    };
  }
}

export class Switch {
  readonly #options: SwitchOptions;
  readonly #hosts: Hosts;
  readonly #frames = new WeakMap<Message, Buffer>();
  /** By sender, and then by its port, the receiver and that one's port. */
  readonly #flows: ReadonlyMap<NodeId, Map<string, Flow>>;
  readonly #protocols: Readonly<Record<"tcp" | "udp" | "ip", ServiceDefinition<Port>>>;

  constructor(options: SwitchOptions) {
    const { world, hub, pacer } = (this.#options = options);
    this.#hosts = Hosts.of(world.network.ids);
    this.#flows = new Map(world.network.ids.map((id) => [id, new Map<string, Flow>()]));
    this.#protocols = { tcp: this.#define("tcp"), udp: this.#define("udp"), ip: this.#define("ip") };
    hub.onFrame = (index, frame) => pacer.post(() => this.#send(index, frame));
  }

  /**
   * Call it when a fault ends the process of a node. The real process gets its signal a moment later, and Linux would deliver what it has
   * written by then. Those bytes would contradict the records, so their connections are reset instead.
   */
  abandon(id: NodeId): void {
    for (const flow of this.#flows.get(id)?.values() ?? []) flow.isAbandoned = true;
  }

  #define(protocol: string): ServiceDefinition<Port> {
    const { world, hub, findIndex } = this.#options;
    const start = (env: MachineEnv): Port =>
      new Port(env, (message) => hub.send(findIndex(env.id) as number, this.#frames.get(message) as Buffer));
    const definition = { protocol, start };
    world.services.add(definition);
    return definition;
  }

  #send(index: number, frame: Buffer): void {
    const { world, findIndex } = this.#options;
    const addresses = readAddresses(frame);
    const from = this.#hosts.machineAt(addresses.from);
    const to = this.#hosts.machineAt(addresses.to);
    // A boot that has lost its power sends nothing, not even the FIN of its killed processes.
    if (from === undefined || to === undefined || findIndex(from) !== index) return;
    const { machine } = world.node(from);
    if (machine?.isPowered !== true) return;
    const packet = parsePacket(frame);
    const port = machine.service(this.#protocols[packet?.protocol ?? "ip"]);
    if (packet?.protocol === "tcp") return this.#sendSegment({ port, to, frame }, packet);
    const message = packet && { type: UDP_DATAGRAM, sport: packet.sport, dport: packet.dport, data: packet.data };
    this.#emit({ port, to, frame }, message ?? { type: "ip.packet" });
  }

  #sendSegment(way: Way, packet: TcpPacket): void {
    const { port, to, frame } = way;
    const { sport, dport, flags, data } = packet;
    const flows = this.#flows.get(port.env.id) as Map<string, Flow>;
    const key = `${sport} ${to} ${dport}`;
    if (flags & FLAG.syn && flows.get(key)?.origin !== (packet.seq + 1) >>> 0) flows.set(key, new Flow(to, packet));
    const flow = flows.get(key);
    const segment = toSegment(packet, flow, this.#flows.get(to)?.get(`${dport} ${port.env.id} ${sport}`));
    if (flow === undefined) return this.#emit(way, segment);
    const seq = "seq" in segment ? (segment.seq as number) : 0;
    const end = seq + data.length;
    if (flow.isAbandoned && end > flow.bytesReleased) {
      const reset = { type: "tcp.reset", sport, dport, ack: segment.ack, win: 0 };
      return this.#emit({ ...way, frame: toReset(frame, flow.origin + flow.bytesReleased) }, reset);
    }
    // The hub has lost the frame before it. Decoders need every byte in order, and TCP sends both again.
    if (data !== "" && seq > flow.bytesWritten) return;
    const release = (): void => {
      if (data !== "") flow.bytesReleased = Math.max(flow.bytesReleased, end);
      if (flow.divert === undefined) this.#emit(way, segment);
      else flow.divert(() => this.#emit(way, segment));
    };
    const fresh = data.slice(flow.bytesWritten - seq);
    passBarrier(port.barrier, { flow, fresh, release });
    flow.bytesWritten += fresh.length;
  }

  #emit({ port, to, frame }: Way, message: Message): void {
    this.#frames.set(message, frame);
    port.env.send(to, message);
  }
}

interface Way {
  readonly port: Port;
  readonly to: NodeId;
  readonly frame: Buffer;
}

/** A barrier may cut a write in two. A frame cannot be cut, so it leaves with its last part. */
function passBarrier(
  barrier: WriteBarrier | undefined,
  { flow, fresh, release }: { readonly flow: Flow; readonly fresh: string; readonly release: () => void },
): void {
  if (barrier === undefined) return release();
  if (fresh === "") return barrier.run(release);
  let left = fresh.length;
  barrier.write(flow as unknown as Connection, fresh, (part) => {
    left -= part.length;
    if (part !== "" && left === 0) release();
  });
}

/** Sequence numbers of records count from 0. A flow is missing if its machine answers a connection that it does not know. */
function toSegment(packet: TcpPacket, flow: Flow | undefined, reverse: Flow | undefined): Segment {
  const { sport, dport, flags, data, window } = packet;
  const ack = flags & FLAG.ack && reverse !== undefined ? (packet.ack - reverse.origin) >>> 0 : 0;
  const common = { sport, dport, ack, win: flags & FLAG.syn ? window : window << (flow?.windowScale ?? 0) };
  if (flags & FLAG.reset) return { type: "tcp.reset", ...common };
  if (flags & FLAG.syn) return { type: flags & FLAG.ack ? "tcp.accept" : "tcp.connect", ...common };
  if (flow === undefined || (data === "" && (flags & FLAG.fin) === 0)) return { type: "tcp.ack", ...common };
  return { type: flags & FLAG.fin ? "tcp.end" : "tcp.data", ...common, seq: (packet.seq - flow.origin) >>> 0, data };
}
