import { getSystemErrorName } from "node:util";
import type { Connection, Failure } from "../../../tcp/connection.ts";
import { LINUX_KEEP_ALIVE, type KeepAliveOptions } from "../../../tcp/keep-alive.ts";
import type { AddressAttempts } from "./address-attempts.ts";
import { isLoopback, normalizeAddress, type Network } from "./network.ts";
import { UNIX } from "./unix-sockets.ts";
import { deliverInto, findOwner, type NativeSocket, type WriteDone, WRITES } from "./native-socket.ts";
import { toStatus } from "../linux.ts";
import { type AddressInfo, addressInto, Handle, systemError } from "./handle.ts";
import type { Timer } from "../../../../ports/timers.ts";

/** Maximum bytes that Node.js reads from a socket at once. */
const READ_MAX = 65_536;

/** Unless the program says otherwise, Node.js sends 10 probes, one each second. */
const nodeKeepAlive = (seconds: number, intervalSeconds = 1, probes = 10): KeepAliveOptions => ({
  idleMs: seconds * 1_000,
  intervalMs: intervalSeconds * 1_000,
  probes,
});

/** Before a socket is open, libuv only notes that keepalive is on. It applies this delay when it opens the socket. */
const EARLY_KEEP_ALIVE_SECONDS = 60;

/** A connect or shutdown request of Node.js. */
interface Request {
  readonly oncomplete: (status: number, handle: SocketHandle, request: Request, ...can: readonly boolean[]) => void;
}

/** The {@link Handle} of a connection: its machine's {@link Connection}. */
export class SocketHandle extends Handle {
  readonly resourceName = "TCPSocketWrap";
  /** Set by Node.js while it wants data. */
  reading = false;
  bytesRead = 0;
  bytesWritten = 0;
  readonly #network: Network;
  #connection: Connection | undefined;
  #socket: NativeSocket | undefined;
  #connecting: Request | undefined;
  /** Callback of a write that waits for space in the send buffer. */
  #blocked: WriteDone | undefined;
  #blockedBytes = 0;
  /** Node.js holds the part of a write that does not fit into the send buffer, and loses it with the socket. */
  readonly #dropBlocked = (): void => {
    if (this.#network.blockedWrites.delete(this.#dropBlocked)) this.#connection?.dropExcess(this.#blockedBytes);
  };
  /** The program's buffer of the `onread` option. */
  #userBuffer: Uint8Array | undefined;
  /** Local port that the program requested. */
  #port = 0;
  /** True if the program bound it to a loopback address, from which no other machine can be reached. */
  #isLocal = false;
  /** IPv4 addresses are shown as IPv6. */
  readonly #isMapped: boolean;
  /** Present while it connects to a name with several addresses. */
  attempts: AddressAttempts | undefined;
  #onread: { readonly name: string } | undefined;
  #attempt: Timer | undefined;
  /** Linux keeps these times while keepalive is off. */
  #keepAliveTimes = LINUX_KEEP_ALIVE;
  #isClosed = false;

  constructor(network: Network, accepted?: { readonly connection: Connection; readonly isMapped: boolean }) {
    super();
    this.#network = network;
    this.#isMapped = accepted?.isMapped ?? false;
    if (accepted === undefined) return;
    this.#take(accepted.connection);
  }

  get onread(): { readonly name: string } | undefined {
    return this.#onread;
  }
  /** Node.js sets this after it has assigned the handle's owner. The handle calls no such reader, but does its work. */
  set onread(reader: { readonly name: string } | undefined) {
    this.#onread = reader;
    if (this.#socket !== undefined) return;
    this.#socket = findOwner(this);
    Object.defineProperties(this.#socket, WRITES);
  }

  /** Called by the HTTP agent when it frees a connection. */
  getAsyncId(): number {
    return 0;
  }

  /** A pending connect or write is a request, which counts even for an unreferenced handle. */
  get keepsLoopAlive(): boolean {
    if (this.#connecting !== undefined || this.#blocked !== undefined) return true;
    return this.hasRef() && this.#connection?.wantsData === true;
  }

  get writeQueueSize(): number {
    return this.#blocked === undefined ? 0 : 1;
  }

  /** True if something has arrived that the process has not seen yet. */
  hasPendingRead(): boolean {
    const connection = this.#connection;
    return connection !== undefined && (connection.isReadable || connection.failure !== undefined);
  }

  /** @param port  Absent if `address` is the path of a Unix socket. */
  connect(request: Request, address: string, port?: number): number {
    if (port === undefined) return this.#connectToPath(request, address);
    if (this.#connecting !== undefined) return toStatus("EALREADY");
    if (this.#connection !== undefined) return toStatus("EISCONN");
    const [peer, peerPort] = address === UNIX ? [this.#network.id, port] : this.#network.route(address, port);
    if (this.#isLocal && this.#network.machineAt(address) !== this.#network.id) return toStatus("EINVAL");
    const connection = this.#network.tcp.connect(peer, peerPort, this.#port);
    if (typeof connection === "string") return toStatus(connection);
    if (peer === this.#network.id) connection.address = normalizeAddress(address);
    this.#connecting = request;
    this.#take(connection);
    this.#network.onConnect?.(this.#socket as NativeSocket);
    this.#network.watcher?.onConnect(this.#socket as NativeSocket, connection);
    if (this.attempts?.isLast === false) {
      this.#attempt = this.#network.timers.create(
        "connect",
        this.#network.carry(() => this.#tryNext(request, connection)),
      );
      this.#attempt.arm(this.attempts.timeoutMs);
    }
    return 0;
  }
  connect6(request: Request, address: string, port: number): number {
    return this.connect(request, address, port);
  }

  bind(address: string, port: number): number {
    if (this.#network.machineAt(address) !== this.#network.id) return toStatus("EADDRNOTAVAIL");
    this.#isLocal = address !== "0.0.0.0" && address !== "::" && isLoopback(address);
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

  checkWriter(): void {
    this.#network.checkUse("write");
  }

  /** Appends to the send buffer. `done` waits while the buffer is full. */
  write(data: string, done: WriteDone): void {
    const connection = this.#connection as Connection;
    const failure = this.#isClosed ? "EBADF" : connection.failure;
    if (failure !== undefined) {
      done(systemError("write", failure));
      return;
    }
    this.bytesWritten += data.length;
    this.#network.watcher?.onWrite(this.#socket as NativeSocket, connection);
    connection.write(data);
    if (connection.isWritable) done();
    else {
      this.#blocked = done;
      this.#blockedBytes = data.length;
      this.#network.blockedWrites.add(this.#dropBlocked);
      connection.wantsWritable = true;
    }
  }

  shutdown(request: Request): number {
    this.#network.checkClose("end");
    this.#connection?.shutdown();
    this.#network.soon(() => {
      request.oncomplete(0, this, request);
    });
    return 0;
  }

  close(onClosed?: () => void): void {
    this.#network.checkClose("destroy");
    this.#dropBlocked();
    this.#connection?.close();
    this.#end(onClosed);
  }

  reset(onClosed?: () => void): number {
    this.#network.checkClose("resetAndDestroy");
    this.#connection?.reset();
    this.#end(onClosed);
    return 0;
  }

  getsockname(out: AddressInfo): number {
    const { port = this.#port, isClient = true } = this.#connection ?? {};
    return this.#describeEnd(out, !isClient, this.#network.address, port);
  }
  getpeername(out: AddressInfo): number {
    if (this.#connection === undefined) return toStatus("ENOTCONN");
    const { peer, peerPort, isClient, oldPeerAddress } = this.#connection;
    return this.#describeEnd(out, isClient, oldPeerAddress ?? this.#network.hosts.addressOf(peer) ?? peer, peerPort);
  }

  setNoDelay(): number {
    return 0;
  }
  /** @param seconds  0, here or in a later argument, keeps the socket's times. Node.js repeats an early call once the socket has connected. */
  setKeepAlive(isOn: boolean, seconds = 0, intervalSeconds?: number, probes?: number): number {
    if (this.#connection === undefined)
      this.#keepAliveTimes = isOn ? nodeKeepAlive(EARLY_KEEP_ALIVE_SECONDS) : LINUX_KEEP_ALIVE;
    else if (isOn && seconds > 0 && intervalSeconds !== 0 && probes !== 0)
      this.#keepAliveTimes = nodeKeepAlive(seconds, intervalSeconds, probes);
    this.#connection?.keepAlive.set(isOn ? this.#keepAliveTimes : undefined);
    return 0;
  }

  /** libuv reports every error of a Unix socket in the callback. */
  #connectToPath(request: Request, path: string): number {
    const port = this.#network.unixSockets.find(path);
    if (typeof port === "number") return this.connect(request, UNIX, port);
    this.#network.soon(() => request.oncomplete(toStatus(port), this, request, true, true));
    return 0;
  }

  /** Reports the address of one end. A Unix socket has none. */
  #describeEnd(out: AddressInfo, isServer: boolean, ofMachine: string, port: number): number {
    const named = this.#connection?.address;
    if (named === UNIX) return 0;
    const address = named?.startsWith("127.") === true && !isServer ? "127.0.0.1" : (named ?? ofMachine);
    return addressInto(out, address, port, this.#isMapped && !address.includes(":"));
  }

  /** Gives up a pending connection for the next address of its name. */
  #tryNext(request: Request, failed: Connection): void {
    const attempts = this.attempts as AddressAttempts;
    failed.close();
    this.#connection = this.#connecting = undefined;
    let address = attempts.fail(failed.failure);
    while (address !== undefined && !this.#isClosed) {
      const status = this.connect(request, address, failed.peerPort);
      if (status === 0) return;
      address = attempts.fail(getSystemErrorName(status));
    }
    this.#socket?.destroy(attempts.error);
  }

  #take(connection: Connection): void {
    this.#connection = connection;
    this.#network.loop.add(this);
    connection.onReady = this.#network.carry(() => {
      this.#onReady(connection);
    });
  }

  /**
   * Handles one readiness condition in each event, so that the program's microtasks drain between them, as in libuv.
   */
  #onReady(connection: Connection): void {
    const connecting = this.#connecting;
    if (connecting !== undefined) {
      this.#attempt?.cancel();
      if (connection.failure !== undefined && this.attempts !== undefined) return this.#tryNext(connecting, connection);
      this.#connecting = undefined;
      const status = connection.failure === undefined ? 0 : toStatus(connection.failure);
      connecting.oncomplete(status, this, connecting, true, true);
      return;
    }
    if (connection.wantsData && (connection.isReadable || connection.failure !== undefined)) this.#read(connection);
    else if (this.#blocked !== undefined) this.#unblock(connection, this.#blocked);
  }

  #read(connection: Connection): void {
    const socket = this.#socket as NativeSocket;
    // An HTTP agent closes an idle connection on which anything arrives.
    if (this.#onread?.name === "freeSocketOnReadGuard") {
      connection.read(READ_MAX);
      socket.destroy();
      return;
    }
    const available = Math.min(connection.unread, this.#userBuffer?.length ?? READ_MAX);
    const data = connection.read(
      connection.peer === this.#network.id ? available : this.#network.drawReadLength(available),
    );
    socket._unrefTimer();
    if (data !== "") {
      this.bytesRead += data.length;
      if (!this.#deliver(socket, data)) {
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

  /** @returns true if the program wants more data. */
  #deliver(socket: NativeSocket, data: string): boolean {
    const buffer = this.#userBuffer;
    if (buffer === undefined) return socket.push(Buffer.from(data, "latin1"));
    Buffer.from(buffer.buffer, buffer.byteOffset, buffer.length).write(data, "latin1");
    const { wantsMore, next } = deliverInto(socket, buffer, data.length);
    this.#userBuffer = next;
    return wantsMore;
  }

  #unblock(connection: Connection, done: WriteDone): void {
    const { failure } = connection;
    if (failure === undefined && !connection.isWritable) return;
    this.#blocked = undefined;
    this.#network.blockedWrites.delete(this.#dropBlocked);
    connection.wantsWritable = false;
    this.#socket?._unrefTimer();
    done(failure === undefined ? null : systemError("write", failure));
  }

  /** Schedules another event if data is unread or a blocked write can continue. */
  #lookAgain(connection: Connection): void {
    const canRead = connection.wantsData && (connection.isReadable || connection.failure !== undefined);
    if (canRead || (this.#blocked !== undefined && connection.isWritable)) connection.wake();
  }

  #end(onClosed?: () => void): void {
    this.#isClosed = true;
    this.#attempt?.cancel();
    this.#network.loop.remove(this);
    this.#network.blockedWrites.delete(this.#dropBlocked);
    const blocked = this.#blocked;
    this.#blocked = undefined;
    if (onClosed === undefined && blocked === undefined) return;
    this.#network.soon(() => {
      blocked?.(null);
      onClosed?.();
    });
  }
}
