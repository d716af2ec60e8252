import type { Connection, Failure } from "../../../tcp/connection.ts";
import type { Network } from "./network.ts";
import { handInto, ownerOf, type RuntimeSocket, type WriteDone, WRITES } from "./runtime-socket.ts";
import { type AddressInfo, addressInto, Handle, errnoOf, systemError } from "./handle.ts";

/** Maximum bytes that the runtime reads from a socket at once. */
const READ_MAX = 65_536;

/** A connection attempt, or the end of writing, as the runtime asks for it. */
interface Request {
  readonly oncomplete: (status: number, handle: SocketHandle, request: Request, ...can: readonly boolean[]) => void;
}

/** The {@link Handle} of a connection: its machine's {@link Connection}. */
export class SocketHandle extends Handle {
  /** Written by the runtime: it wants what arrives. */
  reading = false;
  bytesRead = 0;
  bytesWritten = 0;
  readonly #network: Network;
  #connection: Connection | undefined;
  #socket: RuntimeSocket | undefined;
  #connecting: Request | undefined;
  /** A write whose bytes the machine has no room for yet. */
  #blocked: WriteDone | undefined;
  /** Memory of the program's own, into which it wants to read. */
  #userBuffer: Uint8Array | undefined;
  /** Port that the program asked for. */
  #port = 0;
  /** IPv4 addresses are shown as IPv6. */
  readonly #isMapped: boolean;
  /** Both ends are 127.0.0.1. */
  #isLocal = false;

  constructor(network: Network, accepted?: { readonly connection: Connection; readonly isMapped: boolean }) {
    super();
    this.#network = network;
    this.#isMapped = accepted?.isMapped ?? false;
    if (accepted === undefined) return;
    this.#isLocal = accepted.connection.peer === network.id;
    this.#take(accepted.connection);
  }

  /** The runtime sets its own reader here, once it has told the handle its socket. */
  set onread(_reader: unknown) {
    if (this.#socket !== undefined) return;
    this.#socket = ownerOf(this);
    Object.defineProperties(this.#socket, WRITES);
  }

  /** Asked for by the runtime's http client when it gives a connection back. */
  getAsyncId(): number {
    return 0;
  }

  get writeQueueSize(): number {
    return this.#blocked === undefined ? 0 : 1;
  }

  connect(request: Request, address: string, port: number): number {
    if (this.#connecting !== undefined) return errnoOf("EALREADY");
    if (this.#connection !== undefined) return errnoOf("EISCONN");
    const peer = this.#network.machineAt(address);
    const connection = this.#network.tcp.connect(peer, port, this.#port);
    if (typeof connection === "string") return errnoOf(connection);
    this.#isLocal = address.startsWith("127.") || address === "::1";
    this.#connecting = request;
    this.#take(connection);
    return 0;
  }
  connect6(request: Request, address: string, port: number): number {
    return this.connect(request, address, port);
  }

  /** The port of the socket's own end; its address is always its machine's. */
  bind(_address: string, port: number): number {
    this.#port = port;
    return 0;
  }
  bind6(address: string, port: number): number {
    return this.bind(address, port);
  }

  readStart(): number {
    if (this.#connection !== undefined) this.#connection.wantsData = true;
    return 0;
  }
  readStop(): number {
    if (this.#connection !== undefined) this.#connection.wantsData = false;
    return 0;
  }

  useUserBuffer(buffer: Uint8Array): void {
    this.#userBuffer = buffer;
  }

  /** Hands bytes to the machine. `done` waits while it has more than enough. */
  write(data: string, done: WriteDone): void {
    const connection = this.#connection as Connection;
    if (connection.failure !== undefined) {
      done(systemError("write", connection.failure));
      return;
    }
    this.bytesWritten += data.length;
    connection.write(data);
    if (connection.hasRoom) done();
    else {
      this.#blocked = done;
      connection.wantsRoom = true;
    }
  }

  shutdown(request: Request): number {
    this.#connection?.shutdown();
    this.#network.soon(() => {
      request.oncomplete(0, this, request);
    });
    return 0;
  }

  close(onClosed?: () => void): void {
    this.#connection?.close();
    this.#end(onClosed);
  }

  reset(onClosed?: () => void): number {
    this.#connection?.reset();
    this.#end(onClosed);
    return 0;
  }

  getsockname(out: AddressInfo): number {
    const port = this.#connection?.port ?? this.#port;
    return addressInto(out, this.#isLocal ? "127.0.0.1" : this.#network.address, port, this.#isMapped);
  }
  getpeername(out: AddressInfo): number {
    if (this.#connection === undefined) return errnoOf("ENOTCONN");
    const { peer, peerPort } = this.#connection;
    const address = this.#isLocal ? "127.0.0.1" : (this.#network.hosts.addressOf(peer) ?? peer);
    return addressInto(out, address, peerPort, this.#isMapped);
  }

  setNoDelay(): number {
    return 0;
  }
  setKeepAlive(): number {
    return 0;
  }

  #take(connection: Connection): void {
    this.#connection = connection;
    connection.onReady = this.#network.carry(() => {
      this.#onReady(connection);
    });
  }

  /** One thing at a time, each in an event of its own, as the event loop does it: what the program begins meanwhile comes to rest. */
  #onReady(connection: Connection): void {
    const connecting = this.#connecting;
    if (connecting !== undefined) {
      this.#connecting = undefined;
      const status = connection.failure === undefined ? 0 : errnoOf(connection.failure);
      connecting.oncomplete(status, this, connecting, true, true);
      return;
    }
    if (connection.wantsData && (connection.isReadable || connection.failure !== undefined)) this.#read(connection);
    else if (this.#blocked !== undefined) this.#unblock(connection, this.#blocked);
  }

  #read(connection: Connection): void {
    const socket = this.#socket as RuntimeSocket;
    const data = connection.read(this.#userBuffer?.length ?? READ_MAX);
    socket._unrefTimer();
    if (data !== "") {
      this.bytesRead += data.length;
      if (!this.#hand(socket, data)) {
        this.reading = false;
        connection.wantsData = false;
      }
    } else {
      connection.wantsData = false;
      if (connection.isAtEnd) {
        socket.push(null);
        socket.read(0);
      } else socket.destroy(systemError("read", connection.failure as Failure));
    }
    this.#lookAgain(connection);
  }

  /** @returns whether the program wants more. */
  #hand(socket: RuntimeSocket, data: string): boolean {
    const buffer = this.#userBuffer;
    if (buffer === undefined) return socket.push(Buffer.from(data, "latin1"));
    Buffer.from(buffer.buffer, buffer.byteOffset, buffer.length).write(data, "latin1");
    const { wantsMore, next } = handInto(socket, buffer, data.length);
    this.#userBuffer = next;
    return wantsMore;
  }

  #unblock(connection: Connection, done: WriteDone): void {
    const { failure } = connection;
    if (failure === undefined && !connection.hasRoom) return;
    this.#blocked = undefined;
    connection.wantsRoom = false;
    this.#socket?._unrefTimer();
    done(failure === undefined ? null : systemError("write", failure));
  }

  /** More has arrived than was read, or the writer may go on. */
  #lookAgain(connection: Connection): void {
    const canRead = connection.wantsData && (connection.isReadable || connection.failure !== undefined);
    if (canRead || (this.#blocked !== undefined && connection.hasRoom)) connection.wake();
  }

  #end(onClosed?: () => void): void {
    const blocked = this.#blocked;
    this.#blocked = undefined;
    if (onClosed === undefined && blocked === undefined) return;
    this.#network.soon(() => {
      blocked?.(null);
      onClosed?.();
    });
  }
}
