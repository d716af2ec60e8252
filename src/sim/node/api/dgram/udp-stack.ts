import {
  UDP_DATAGRAM,
  type MachineEnv,
  type MachineService,
  type ServiceDefinition,
} from "../../../../ports/machine.ts";
import type { NodeId } from "../../../../ports/node-id.ts";
import type { Message } from "../../../../ports/transport.ts";
import { EphemeralPorts } from "../../../tcp/ephemeral-ports.ts";

/** Default size of a socket's buffers (`rmem_default` and `wmem_default` of Linux). */
export const BUFFER_BYTES = 212_992;
/** The wildcard address, which stands for every address of the machine. */
export const ANY = "0.0.0.0";
/** The limited broadcast, and that of the simulated network 10.0.0.0/8. */
export const BROADCASTS = ["255.255.255.255", "10.255.255.255"];

/** True for an address in 224.0.0.0/4. */
export function isMulticast(address: string): boolean {
  return /^2(?:2[4-9]|3\d)\./.test(address);
}

export interface Datagram {
  readonly from: NodeId;
  readonly port: number;
  /** Its bytes as latin1 text, one character a byte. */
  readonly data: string;
  /** The sender's address, if it is not that of its machine. */
  readonly source?: string | undefined;
  readonly isBroadcast?: boolean | undefined;
}

export interface OutgoingDatagram {
  readonly sport: number;
  readonly dport: number;
  readonly data: string;
  /** The addresses of both ends, where they are loopback addresses. */
  readonly source?: string;
  readonly target?: string;
  readonly isConnected?: boolean;
  readonly isBroadcast?: boolean;
  /** The multicast address to which it was sent. */
  readonly group?: string;
}

export interface Binding {
  /** 0 for an ephemeral port. */
  readonly port: number;
  /** {@link ANY}, a loopback, broadcast or multicast address, or `undefined` for the machine's own address. */
  readonly address: string | undefined;
  /** `SO_REUSEADDR` or `SO_REUSEPORT`: other sockets with that option may bind the same port and address. */
  readonly isShared?: boolean;
  /** True for a socket that IPv4 does not reach. */
  readonly isOnlyIpv6?: boolean;
  /** True for the socket of a command, whose kernel takes every multicast for a broadcast. */
  readonly isInEveryGroup?: boolean;
}

/** A bound socket with its receive queue. */
export class UdpPort {
  readonly port: number;
  readonly binding: Binding;
  /** Called in an event of the process when a datagram is queued. */
  onReady: (() => void) | undefined;
  /** Of a connected socket: true for the datagrams of its peer. */
  isFromPeer: ((datagram: Datagram) => boolean) | undefined;
  /** True after a peer reported a closed port, until the process has seen it. */
  isRefused = false;
  /** `SO_RCVBUF`. */
  bufferBytes = BUFFER_BYTES;
  /** The groups that it has joined, each with the machines whose datagrams it wants. {@link ANY} stands for all. */
  readonly memberships = new Map<string, Set<string>>();
  readonly #queue: Datagram[] = [];
  #bytes = 0;

  constructor(binding: Binding) {
    this.port = binding.port;
    this.binding = binding;
  }

  /** @returns false if the buffer is full and the datagram is dropped. An empty buffer takes any datagram. */
  put(datagram: Datagram): boolean {
    const bytes = costOf(datagram);
    if (this.#bytes > 0 && this.#bytes + bytes > this.bufferBytes) return false;
    this.#bytes += bytes;
    this.#queue.push(datagram);
    return true;
  }

  take(): Datagram | "ECONNREFUSED" | undefined {
    if (this.isRefused) {
      this.isRefused = false;
      return "ECONNREFUSED";
    }
    const datagram = this.#queue.shift();
    if (datagram !== undefined) this.#bytes -= costOf(datagram);
    return datagram;
  }
}

/** Linux allocates the data with its headers in a block of 576 bytes or a power of two, and also counts the `sk_buff`. */
const ALLOCATION = { headers: 380, smallest: 576, descriptor: 256 };

/** The share of the buffer that a datagram takes. The default buffer holds 256 datagrams of 100 bytes, and 92 of 1,000. */
function costOf({ data }: Datagram): number {
  const needed = data.length + ALLOCATION.headers;
  const block = needed <= ALLOCATION.smallest ? ALLOCATION.smallest : 1 << (32 - Math.clz32(needed - 1));
  return block + ALLOCATION.descriptor;
}

/** True if the socket receives what is sent to this address; `undefined` is the machine's own. */
function covers({ address, isOnlyIpv6 = false }: Binding, target: string | undefined): boolean {
  return address === ANY ? !isOnlyIpv6 || target === "::1" : address === target;
}

function hasJoined({ binding, memberships }: UdpPort, group: string, from: NodeId): boolean {
  const sources = memberships.get(group);
  return binding.isInEveryGroup === true || (sources !== undefined && (sources.has(ANY) || sources.has(from)));
}

function conflicts(first: Binding, second: Binding): boolean {
  if (first.isShared === true && second.isShared === true) return false;
  const isSame = first.address === second.address && first.isOnlyIpv6 === second.isOnlyIpv6;
  if (isSame || first.address === second.address) return isSame;
  return covers(first, second.address) || covers(second, first.address);
}

/** UDP of one machine: the network's own datagrams, with ports. Binding follows ip(7) and socket(7). */
export class UdpStack implements MachineService {
  readonly env: MachineEnv;
  /** The sockets of each port, the newest first. */
  readonly #open = new Map<number, readonly UdpPort[]>();
  readonly #ports: EphemeralPorts;

  constructor(env: MachineEnv) {
    this.env = env;
    this.#ports = new EphemeralPorts(env.random);
  }

  bind(binding: Binding): UdpPort | "EADDRINUSE" {
    const port = binding.port === 0 ? this.#ports.next((free) => !this.#open.has(free)) : binding.port;
    if (port === undefined) return "EADDRINUSE";
    const others = this.#open.get(port) ?? [];
    if (others.some((other) => conflicts(other.binding, binding))) return "EADDRINUSE";
    const opened = new UdpPort({ ...binding, port });
    this.#open.set(port, [opened, ...others]);
    return opened;
  }

  close(socket: UdpPort): void {
    const rest = this.#open.get(socket.port)?.filter((other) => other !== socket) ?? [];
    if (rest.length === 0) this.#open.delete(socket.port);
    else this.#open.set(socket.port, rest);
  }

  /** Only a connected socket learns of a closed port, so only its datagrams get the answer of ICMP. */
  send(to: NodeId, datagram: OutgoingDatagram): void {
    this.env.send(to, { type: UDP_DATAGRAM, ...datagram });
  }

  /** {@link MachineService} */
  receive(from: NodeId, message: Message): void {
    const sent = message as Message & OutgoingDatagram;
    const { sport, dport } = sent;
    const datagram = {
      from,
      port: sport,
      data: sent.data,
      source: sent.source,
      isBroadcast: sent.isBroadcast === true || sent.group !== undefined,
    };
    const sockets = this.#open.get(dport)?.filter(({ isFromPeer }) => isFromPeer?.(datagram) ?? true) ?? [];
    if (message.type !== UDP_DATAGRAM) return this.#noteRefusal(sockets);
    const receivers =
      sent.group === undefined ? findReceivers(sockets, sent) : this.#findMembers(sockets, sent.group, from);
    if (receivers.length === 0 && sent.isConnected === true)
      this.env.send(from, { type: "udp.unreachable", sport: dport, dport: sport });
    for (const socket of receivers) if (socket.put(datagram)) this.env.wake(() => socket.onReady?.());
  }

  /** True if a socket of this machine wants the datagrams of a sender to a group. */
  hasMember(group: string, from: NodeId): boolean {
    return this.#open.values().some((sockets) => sockets.some((socket) => hasJoined(socket, group, from)));
  }

  /** Once one socket has joined a group, the others on its machine receive it too (`IP_MULTICAST_ALL`). */
  #findMembers(sockets: readonly UdpPort[], group: string, from: NodeId): readonly UdpPort[] {
    if (!this.hasMember(group, from)) return [];
    return sockets.filter(
      (socket) => covers(socket.binding, group) && (!socket.memberships.has(group) || hasJoined(socket, group, from)),
    );
  }

  #noteRefusal(sockets: readonly UdpPort[]): void {
    const socket = sockets.find(({ isFromPeer }) => isFromPeer !== undefined) ?? sockets[0];
    if (socket === undefined || socket.isRefused) return;
    socket.isRefused = true;
    this.env.wake(() => socket.onReady?.());
  }

  /** {@link MachineService} */
  onProcessEnd(): void {
    this.#open.clear();
  }
}

/** Every socket gets a broadcast, unless it is bound to a unicast address. Any other datagram goes to the socket that fits best. */
function findReceivers(sockets: readonly UdpPort[], { target, isBroadcast }: OutgoingDatagram): readonly UdpPort[] {
  if (isBroadcast === true) return sockets.filter(({ binding }) => BROADCASTS.some((all) => covers(binding, all)));
  const fitting = sockets.filter(({ binding }) => covers(binding, target));
  const best =
    fitting.find(({ isFromPeer }) => isFromPeer !== undefined) ??
    fitting.find(({ binding }) => binding.address !== ANY) ??
    fitting[0];
  return best === undefined ? [] : [best];
}

/** The key with which a program gets its machine's UDP stack from `Machine.service`. */
export const udp: ServiceDefinition<UdpStack> = {
  protocol: "udp",
  start: (env) => new UdpStack(env),
};
