import type { TcpListenOptions } from "../../../../ports/tcp.ts";
import type { Listener } from "../../../tcp/listener.ts";
import { toStatus } from "../linux.ts";
import { type AddressInfo, addressInto, Handle } from "./handle.ts";
import { isLoopback, normalizeAddress, type Network } from "./network.ts";
import { SocketHandle } from "./socket-handle.ts";
import { UNIX } from "./unix-sockets.ts";

/** The {@link Handle} of a listening server. */
export abstract class ListenHandle extends Handle {
  readonly resourceName = "TCPServerWrap";
  /** Set by Node.js; receives each accepted connection. */
  onconnection: ((status: number, client: SocketHandle) => void) | undefined;
  protected readonly network: Network;
  protected listener: Listener | undefined;

  constructor(network: Network) {
    super();
    this.network = network;
  }

  get keepsLoopAlive(): boolean {
    return this.hasRef();
  }

  close(onClosed?: () => void): void {
    this.network.checkClose("close");
    this.listener?.close();
    this.listener = undefined;
    this.network.loop.remove(this);
    if (onClosed !== undefined) this.network.soon(onClosed);
  }

  /** @param isMapped  True if it shows IPv4 addresses as IPv6. @returns 0 or an errno. */
  protected open(options: Omit<TcpListenOptions, "onReady">, isMapped: boolean): number {
    const { network } = this;
    const onReady = network.carry(() => {
      const connection = this.listener?.accept();
      if (connection !== undefined) this.onconnection?.(0, new SocketHandle(network, { connection, isMapped }));
    });
    const listener = network.tcp.listen({ ...options, onReady });
    if (typeof listener === "string") return toStatus(listener);
    this.listener = listener;
    network.loop.add(this);
    return 0;
  }
}

const UV_TCP_REUSEPORT = 2;

export class PortListenHandle extends ListenHandle {
  readonly #address: string;
  readonly #port: number;
  readonly #isShared: boolean;

  /** The address `::` stands for all. */
  constructor(network: Network, { address, port, flags }: { address: string; port: number; flags: number }) {
    super(network);
    this.#isShared = (flags & UV_TCP_REUSEPORT) !== 0;
    this.#address = address;
    this.#port = port;
  }

  listen(backlog: number): number {
    const bound = this.#address;
    if (this.network.machineAt(bound) !== this.network.id) return toStatus("EADDRNOTAVAIL");
    const takesAll = bound === "::" || bound === "0.0.0.0" || this.#port in this.network.tcp.forwarded;
    const isLocal = !takesAll && isLoopback(bound);
    const address = takesAll ? undefined : normalizeAddress(bound);
    return this.open({ port: this.#port, backlog, isLocal, address, isShared: this.#isShared }, bound === "::");
  }

  getsockname(out: AddressInfo): number {
    return addressInto(out, this.#address, this.listener?.port ?? this.#port);
  }
}

/** libuv's flags for `readableAll` and `writableAll`. */
const UV_READABLE = 1;
const UV_WRITABLE = 2;

/** The server of a Unix socket. */
export class PathListenHandle extends ListenHandle {
  readonly #path: string;
  #unbind: (() => void) | undefined;

  constructor(network: Network, path: string) {
    super(network);
    this.#path = path;
  }

  listen(backlog: number): number {
    const status = this.open({ port: 0, backlog, isLocal: true, address: UNIX, path: this.#path }, false);
    if (this.listener === undefined) return status;
    const bound = this.network.unixSockets.bind(this.#path, this.listener.port);
    if (typeof bound === "string") return toStatus(bound);
    this.#unbind = bound;
    return 0;
  }

  fchmod(flags: number): number {
    const bits = ((flags & UV_READABLE) === 0 ? 0 : 0o444) | ((flags & UV_WRITABLE) === 0 ? 0 : 0o222);
    this.network.unixSockets.permit(this.#path, bits);
    return 0;
  }

  override close(onClosed?: () => void): void {
    this.#unbind?.();
    this.#unbind = undefined;
    super.close(onClosed);
  }
}
