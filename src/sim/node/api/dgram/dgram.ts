import type { Socket, SocketOptions } from "node:dgram";
import dns from "node:dns";
import { isIP } from "node:net";
import type { Machine } from "../../../../system/ports/machine.ts";
import { correctErrno, correctErrorsOf, HAS_OTHER_ERRNO, toStatus } from "../linux.ts";
import { type AddressInfo, addressInto, Handle, notSimulated } from "../net/handle.ts";
import { Network } from "../net/network.ts";
import { findSymbol } from "../net/native-socket.ts";
import type { NodeProcess } from "../node-process.ts";
import type { Original, Shims } from "../shim.ts";
import { udp, type UdpPort, type UdpStack } from "./udp-stack.ts";

/** Where Node.js keeps the handle of a `dgram.Socket`. */
interface SocketState {
  handle: object;
}

/** `node:dgram`: Node's own sockets, whose handles are simulated. */
export function dgram(process: NodeProcess): Shims {
  return {
    "node:dgram.createSocket": ([given, ...rest], original) => {
      const options = (typeof given === "string" ? { type: given } : given) as SocketOptions | null;
      const withLookup = typeof options === "object" && options !== null && options.lookup === undefined;
      const socket = original(withLookup ? { ...options, lookup } : given, ...rest) as Socket & {
        readonly type: string;
      };
      const state = Reflect.get(socket, findSymbol(socket, "state symbol")) as SocketState;
      const real = state.handle as { close(): void; lookup: unknown } | null;
      // An aborted signal has already closed it.
      if (real === null) return socket;
      process.outside(() => {
        real.close();
      });
      // Copies the properties that Node.js set on the handle: the owner and the lookup function.
      const handle = new DatagramHandle(Network.of(process), process.env.machine as Machine, socket.type === "udp6");
      // The methods for IPv6 that Node.js has put in place are native.
      const { bind, connect, send } = Object.getOwnPropertyDescriptors(DatagramHandle.prototype);
      state.handle = Object.defineProperties(Object.assign(handle, real), { bind, connect, send });
      if (HAS_OTHER_ERRNO) correctSocketErrors(socket);
      return socket;
    },
  };
}

/** The default lookup of Node.js 24. Earlier versions ask `dns` even for an address, and would send in a later event. */
function lookup(
  address: string,
  family: number,
  done: (error: Error | null, address: string, family: number) => void,
): void {
  if (isIP(address) === family) process.nextTick(done, null, address, family);
  else dns.lookup(address, family, done);
}

/** The error of a `send` goes to its callback, if it has one. */
function correctSocketErrors(socket: Socket): void {
  correctErrorsOf(socket);
  const correct =
    (callback: Original): Original =>
    (error, ...rest) => {
      correctErrno(error);
      return callback(error, ...rest);
    };
  const send = (...args: unknown[]): unknown => {
    const inherited = Reflect.get(Object.getPrototypeOf(socket) as object, "send") as Original;
    return inherited.apply(
      socket,
      args.map((arg) => (typeof arg === "function" ? correct(arg as Original) : arg)),
    );
  };
  Object.defineProperty(socket, "send", { value: send, writable: true, configurable: true });
}

/** Maximum payload of a datagram over IPv4. */
const DATA_MAX = 65_507;
const BUFFER = 212_992;
/** The limited broadcast, and that of the simulated network 10.0.0.0/8. */
const BROADCASTS = ["255.255.255.255", "10.255.255.255"];

type OnMessage = (count: number, handle: DatagramHandle, data?: Buffer, from?: AddressInfo) => void;

/** The {@link Handle} of a `dgram.Socket`: its machine's UDP. */
class DatagramHandle extends Handle {
  readonly resourceName = "UDPWrap";
  /** Set by Node.js. */
  onmessage: OnMessage | undefined;
  onerror: unknown;
  readonly #network: Network;
  readonly #machine: Machine;
  readonly #udp: UdpStack;
  readonly #isIpv6: boolean;
  #open: UdpPort | undefined;
  #mayBroadcast = false;
  #address = "0.0.0.0";
  #peer: { readonly address: string; readonly port: number } | undefined;

  constructor(network: Network, machine: Machine, isIpv6: boolean) {
    super();
    this.#isIpv6 = isIpv6;
    this.#network = network;
    this.#machine = machine;
    this.#udp = machine.service(udp);
  }

  get keepsLoopAlive(): boolean {
    return this.hasRef() && this.#open?.onReady !== undefined;
  }

  /** @param port  Node.js passes on whatever the program gave it, even a callback. */
  bind(address: string, port: unknown): number {
    if (this.#network.machineAt(address) !== this.#network.id && !BROADCASTS.includes(address))
      return toStatus("EADDRNOTAVAIL");
    const open = this.#udp.bind(Number(port) || 0);
    if (typeof open === "string") return toStatus(open);
    this.#open = open;
    this.#network.loop.add(this);
    this.#address = address;
    return 0;
  }

  recvStart(): number {
    const open = this.#open;
    if (open !== undefined)
      open.onReady = this.#network.carry(() => {
        this.#onReady(open);
      });
    return 0;
  }
  recvStop(): number {
    if (this.#open !== undefined) this.#open.onReady = undefined;
    return 0;
  }

  /** `send` of an unconnected socket. @returns the number of bytes plus one, which signals a synchronous send. */
  send(_request: unknown, parts: readonly ArrayBufferView[], _count: number, port: unknown, address?: unknown): number {
    this.#network.checkUse("send");
    const data = parts
      .map((part) => Buffer.from(part.buffer, part.byteOffset, part.byteLength).toString("latin1"))
      .join("");
    if (data.length > DATA_MAX) return toStatus("EMSGSIZE");
    const to = this.#peer ?? { address: String(address), port: Number(port) };
    const datagram = { sport: this.#open?.port ?? 0, dport: to.port, data, ...(this.#peer && { isConnected: true }) };
    const isBroadcast = BROADCASTS.includes(to.address);
    if (isBroadcast && !this.#mayBroadcast) return toStatus("EACCES");
    // As on Linux, a broadcast also reaches its sender.
    const receivers = isBroadcast ? this.#machine.names : [this.#network.machineAt(to.address)];
    this.#network.inTurn(() => {
      for (const receiver of receivers) this.#udp.send(receiver, { ...datagram, ...(isBroadcast && { isBroadcast }) });
    });
    return data.length + 1;
  }

  connect(address: string, port: number): number {
    this.#peer = { address, port };
    return 0;
  }
  disconnect(): number {
    this.#peer = undefined;
    return 0;
  }

  close(): void {
    this.#network.checkClose("close");
    this.#network.loop.remove(this);
    if (this.#open !== undefined) this.#udp.close(this.#open);
  }

  getsockname(out: AddressInfo): number {
    return this.#open === undefined ? toStatus("EBADF") : addressInto(out, this.#address, this.#open.port);
  }
  getpeername(out: AddressInfo): number {
    return this.#peer === undefined ? toStatus("ENOTCONN") : addressInto(out, this.#peer.address, this.#peer.port);
  }

  bufferSize(): number {
    return BUFFER;
  }
  getSendQueueSize(): number {
    return 0;
  }
  getSendQueueCount(): number {
    return 0;
  }
  setBroadcast(flag: number): number {
    this.#mayBroadcast = flag !== 0;
    return 0;
  }
  setTTL(ttl: number): number {
    return ttl >= 1 && ttl <= 255 ? 0 : toStatus("EINVAL");
  }
  addMembership(): number {
    throw notSimulated("node:dgram.Socket.addMembership", "a multicast group", "Send to each machine by its name.");
  }

  #onReady(open: UdpPort): void {
    const datagram = open.take();
    if (datagram === undefined) return;
    if (datagram === "ECONNREFUSED") return this.onmessage?.(toStatus(datagram), this);
    const { from, port, data, isBroadcast } = datagram;
    if (this.#peer !== undefined && (this.#peer.port !== port || this.#network.machineAt(this.#peer.address) !== from))
      return;
    const sender: AddressInfo = {};
    if (from === this.#network.id && !isBroadcast) addressInto(sender, this.#isIpv6 ? "::1" : "127.0.0.1", port);
    else addressInto(sender, this.#network.hosts.addressOf(from) ?? from, port, this.#isIpv6);
    this.onmessage?.(data.length, this, Buffer.from(data, "latin1"), sender);
  }
}
