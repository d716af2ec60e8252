import type { Socket, SocketOptions } from "node:dgram";
import dns from "node:dns";
import { isIP, isIPv4 } from "node:net";
import type { Machine } from "../../../../ports/machine.ts";
import type { NodeId } from "../../../../ports/node-id.ts";
import { correctErrno, correctErrorsOf, HAS_OTHER_ERRNO, toStatus } from "../linux.ts";
import { type AddressInfo, addressInto, Handle, notSimulated } from "../net/handle.ts";
import { isLoopback, Network, normalizeAddress } from "../net/network.ts";
import { findSymbol } from "../net/native-socket.ts";
import type { NodeProcess } from "../node-process.ts";
import type { Original, Shims } from "../shim.ts";
import { ANY, BROADCASTS, BUFFER_BYTES, isMulticast, udp, type UdpPort, type UdpStack } from "./udp-stack.ts";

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

/** The default lookup of Node.js, which does not ask `dns` for an address. */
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
/** Linux's `SOCK_MIN_RCVBUF` and `SOCK_MIN_SNDBUF`. */
const BUFFER_BYTES_MIN = { receive: 2_304, send: 4_608 };
/** libuv's flags of `bind`. */
const UV_UDP = { IPV6ONLY: 1, REUSEADDR: 4, REUSEPORT: 256 };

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
  readonly #multicast = { isLoopedBack: true, leavesMachine: true };
  /** True if its multicasts leave by the loopback interface. */
  #isOnLoopback = false;
  #address = ANY;
  #sendBufferBytes = BUFFER_BYTES;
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
  bind(address: string, port: unknown, flags = 0): number {
    if (!this.#isOwn(address) && !BROADCASTS.includes(address) && !isMulticast(address))
      return toStatus("EADDRNOTAVAIL");
    const open = this.#udp.bind({
      port: Number(port) || 0,
      address: address === ANY || address === "::" ? ANY : this.#unlessOwn(normalizeAddress(address)),
      isShared: (flags & (UV_UDP.REUSEADDR | UV_UDP.REUSEPORT)) !== 0,
      isOnlyIpv6: (flags & UV_UDP.IPV6ONLY) !== 0,
    });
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
    if (!this.#hasRouteTo(to.address)) return toStatus("EINVAL");
    const source = this.#findSource(to.address);
    const isToGroup = isMulticast(to.address);
    const datagram = {
      sport: this.#open?.port ?? 0,
      dport: to.port,
      data,
      ...(this.#peer && !isToGroup && { isConnected: true }),
      ...(isToGroup && { group: to.address }),
      ...(isLoopback(source) && { source }),
      ...(isLoopback(to.address) && { target: normalizeAddress(to.address) }),
    };
    const isBroadcast = BROADCASTS.includes(to.address);
    if (isBroadcast && !this.#mayBroadcast) return toStatus("EACCES");
    const receivers = this.#listReceivers(to.address, source);
    this.#network.inTurn(() => {
      for (const receiver of receivers) this.#udp.send(receiver, { ...datagram, ...(isBroadcast && { isBroadcast }) });
    });
    return data.length + 1;
  }

  connect(address: string, port: number): number {
    if (!this.#hasRouteTo(address)) return toStatus("EINVAL");
    this.#peer = { address, port };
    const machine = this.#network.machineAt(address);
    if (this.#open !== undefined) this.#open.isFromPeer = (sent) => sent.from === machine && sent.port === port;
    return 0;
  }
  disconnect(): number {
    this.#peer = undefined;
    if (this.#open !== undefined) this.#open.isFromPeer = undefined;
    return 0;
  }

  close(): void {
    this.#network.checkClose("close");
    this.#network.loop.remove(this);
    if (this.#open !== undefined) this.#udp.close(this.#open);
  }

  getsockname(out: AddressInfo): number {
    if (this.#open === undefined) return toStatus("EBADF");
    if (this.#peer === undefined) return addressInto(out, this.#address, this.#open.port);
    // Programs learn their own address from a connect that sends nothing.
    return this.#describe(out, this.#findSource(this.#peer.address), this.#open.port);
  }
  getpeername(out: AddressInfo): number {
    return this.#peer === undefined ? toStatus("ENOTCONN") : addressInto(out, this.#peer.address, this.#peer.port);
  }

  /** @param size  0 only reads the size. Linux doubles any other, for its bookkeeping. @param failure  Node.js makes its error from this. */
  bufferSize(size: number, isReceive: boolean, failure: object): number | undefined {
    const open = this.#open;
    if (open === undefined) {
      const syscall = isReceive ? "uv_recv_buffer_size" : "uv_send_buffer_size";
      Object.assign(failure, { errno: toStatus("EBADF"), code: "EBADF", message: "bad file descriptor", syscall });
      return undefined;
    }
    if (size === 0) return isReceive ? open.bufferBytes : this.#sendBufferBytes;
    const doubled = 2 * Math.min(size, BUFFER_BYTES);
    if (isReceive) open.bufferBytes = Math.max(doubled, BUFFER_BYTES_MIN.receive);
    else this.#sendBufferBytes = Math.max(doubled, BUFFER_BYTES_MIN.send);
    return size;
  }
  getSendQueueSize(): number {
    return 0;
  }
  getSendQueueCount(): number {
    return 0;
  }
  setBroadcast(flag: number): number {
    if (this.#open === undefined) return toStatus("EBADF");
    this.#mayBroadcast = flag !== 0;
    return 0;
  }
  setTTL(ttl: number): number {
    if (ttl < 1 || ttl > 255) return toStatus("EINVAL");
    return this.#open === undefined ? toStatus("EBADF") : 0;
  }
  setMulticastTTL(ttl: number): number {
    if (ttl < -1 || ttl > 255) return toStatus("EINVAL");
    if (this.#open === undefined) return toStatus("EBADF");
    this.#multicast.leavesMachine = ttl !== 0;
    return 0;
  }
  setMulticastLoopback(flag: number): number {
    if (this.#open === undefined) return toStatus("EBADF");
    this.#multicast.isLoopedBack = flag !== 0;
    return 0;
  }
  setMulticastInterface(address: string): number {
    this.#refuseIpv6("setMulticastInterface", address);
    if (!isIPv4(address)) return toStatus("EINVAL");
    if (this.#open === undefined) return toStatus("EBADF");
    if (!this.#isOwn(address)) return toStatus("EADDRNOTAVAIL");
    this.#isOnLoopback = address.startsWith("127.");
    return 0;
  }
  addMembership(group: string, onInterface?: string): number {
    return this.addSourceSpecificMembership(ANY, group, onInterface);
  }
  dropMembership(group: string, onInterface?: string): number {
    return this.dropSourceSpecificMembership(ANY, group, onInterface);
  }
  addSourceSpecificMembership(source: string, group: string, onInterface = ANY): number {
    this.#refuseIpv6("addMembership", group);
    if (![source, group, onInterface].every(isIPv4) || !isMulticast(group)) return toStatus("EINVAL");
    if (!this.#isOwn(onInterface)) return toStatus("ENODEV");
    // libuv binds a socket that joins too early.
    if (this.#open === undefined) this.bind(ANY, 0, UV_UDP.REUSEADDR);
    const sources = (this.#open as UdpPort).memberships.getOrInsertComputed(group, () => new Set());
    const sender = this.#findSender(source, onInterface);
    if (sources.has(sender)) return toStatus("EADDRINUSE");
    sources.add(sender);
    return 0;
  }
  dropSourceSpecificMembership(source: string, group: string, onInterface = ANY): number {
    const sources = this.#open?.memberships.get(group);
    if (sources?.delete(this.#findSender(source, onInterface)) !== true) return toStatus("EADDRNOTAVAIL");
    if (sources.size === 0) this.#open?.memberships.delete(group);
    return 0;
  }

  /** A member on the loopback interface hears only its own machine. */
  #findSender(source: string, onInterface: string): string {
    if (onInterface.startsWith("127.")) return this.#network.id;
    return source === ANY ? ANY : this.#network.machineAt(source);
  }

  #refuseIpv6(call: string, address: string): void {
    if (address.includes(":"))
      throw notSimulated(`node:dgram.Socket.${call}`, "an IPv6 address", "Use a group of IPv4.");
  }

  /** As on Linux, a broadcast also reaches its sender. A switch floods a multicast too, and each machine then picks its groups. */
  #listReceivers(target: string, source: string): readonly NodeId[] {
    const { id } = this.#network;
    const { names } = this.#machine;
    if (BROADCASTS.includes(target)) return isLoopback(source) ? [id] : names;
    if (!isMulticast(target)) return [this.#network.machineAt(target)];
    if (this.#isOnLoopback || isLoopback(source)) return [id];
    const { isLoopedBack, leavesMachine } = this.#multicast;
    // Linux enforces a TTL of 0 only where it would loop the datagram back.
    const staysHere = !leavesMachine && isLoopedBack && this.#udp.hasMember(target, id);
    return names.filter((name) => (name === id ? isLoopedBack : !staysHere));
  }

  #isOwn(address: string): boolean {
    return this.#network.machineAt(address) === this.#network.id;
  }

  #onReady(open: UdpPort): void {
    const datagram = open.take();
    if (datagram === undefined) return;
    if (datagram === "ECONNREFUSED") return this.onmessage?.(toStatus(datagram), this);
    const { from, port, data, source } = datagram;
    const sender: AddressInfo = {};
    this.#describe(sender, source ?? this.#network.hosts.addressOf(from) ?? from, port);
    this.onmessage?.(data.length, this, Buffer.from(data, "latin1"), sender);
  }

  /** An IPv6 socket shows IPv4 addresses as mapped ones. */
  #describe(out: AddressInfo, address: string, port: number): number {
    return addressInto(out, address, port, this.#isIpv6 && !address.includes(":"));
  }

  #unlessOwn(address: string): string | undefined {
    return address === this.#network.address ? undefined : address;
  }

  /** The address that the receiver sees: the bound one, or else that of the interface which leads to the target. */
  #findSource(target: string): string {
    const bound = this.#open?.binding.address;
    if (bound === undefined) return this.#network.address;
    if (bound !== ANY && isLoopback(bound)) return bound;
    if (!isLoopback(target)) return this.#network.address;
    return normalizeAddress(target) === "::1" ? "::1" : "127.0.0.1";
  }

  /** Nothing from a loopback address leaves its machine. */
  #hasRouteTo(target: string): boolean {
    const isLocal = this.#isOwn(target) || target === "255.255.255.255" || isMulticast(target);
    return isLocal || !isLoopback(this.#findSource(target));
  }
}
