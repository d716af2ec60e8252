// One TCP connection of a guest. The kernel holds a part of its input and knows how much it may write, so that a read or a write needs
// no turn of its own. This class keeps both within the buffers of the simulated connection.
import { ERRNO as CONNECT_ERRNO } from "../process/turns.ts";
import type { Connection } from "../../sim/tcp/connection.ts";
import { SocketReader } from "../../ports/socket-reader.ts";
import { readHello } from "../../ports/tls-hello.ts";
import { CHUNK, type Request } from "../process/channel.ts";

/** The unread input that the kernel may hold. With the first window of the connection, that is Linux's default `tcp_rmem`. */
const INPUT_BYTES = 65_536;
const WITHOUT_TLS = "Turn TLS off for this connection.";
export const ERRNO: Readonly<Record<string, number>> = {
  ...CONNECT_ERRNO,
  EPIPE: 32,
  EADDRINUSE: 98,
  EADDRNOTAVAIL: 99,
};

export interface ConnectionHost {
  /** Keeps a request for the guest's next turn. */
  request(request: Request): void;
  /** Runs the guest until it waits. */
  settle(): void;
  /** Ends the run as not decided. @param problem  The rest of a sentence that begins with the guest's name. */
  refuse(problem: string): void;
}

export interface GuestConnectionOptions {
  readonly id: number;
  readonly socket: Connection;
  readonly host: ConnectionHost;
  /** True if the program of the peer has real TLS. */
  readonly peerHasTls: () => boolean;
  readonly onFailure: () => void;
}

export class GuestConnection {
  readonly #options: GuestConnectionOptions;
  readonly #socket: Connection;
  readonly #reader: SocketReader;
  #isConnected: boolean;
  /** The sizes that the guest has chosen for its buffers, or 0. */
  #sendBufferBytes = 0;
  #receiveBufferBytes = 0;
  /** Positions in the stream of output: what the guest has written, and what it last learnt about the send buffer. */
  #written = 0;
  #told = { acknowledged: 0, size: 0 };
  /** Positions in the stream of input: what the kernel has received, and what it last reported as read. */
  #delivered = 0;
  #taken = 0;

  constructor(options: GuestConnectionOptions) {
    const { id, socket, host } = (this.#options = options);
    this.#socket = socket;
    this.#isConnected = !socket.isClient;
    this.#reader = new SocketReader(socket, {
      onConnect: () => {
        if (this.#isConnected) return;
        this.#isConnected = true;
        host.request({ type: "connected", id, y: BigInt(socket.port) });
        this.reportRoom();
        host.settle();
      },
      onReadable: () => this.#passInput(),
      onEnd: () => this.#deliver({ type: "hang-up", id }),
      onDrain: () => {
        this.#keepRoomCurrent();
        host.settle();
      },
      onFailure: (errno) => {
        options.onFailure();
        this.#deliver({ type: this.#isConnected ? "break" : "connected", id, a: ERRNO[errno] as number });
      },
    });
  }

  reportRoom(): void {
    const { id, host } = this.#options;
    const { bytesAcknowledged: acknowledged, sendBufferBytes: size } = this.#socket;
    this.#told = { acknowledged, size };
    host.request({ type: "room", id, x: BigInt(acknowledged), y: BigInt(size) });
  }

  send(bytes: string): void {
    const { host, peerHasTls } = this.#options;
    if (isRealClientHello(bytes) && !peerHasTls())
      return host.refuse(`speaks real TLS to "${this.#socket.peer}", whose TLS is simulated. ${WITHOUT_TLS}`);
    this.#socket.write(bytes);
    this.#written += bytes.length;
    this.#keepRoomCurrent();
  }

  /** Takes the number of bytes that the guest has read so far. */
  noteTaken(taken: number): void {
    this.#taken = taken;
    if (this.#socket.unread > 0) this.#socket.wake();
  }

  /** Takes the bytes of the reply `keeps-alive`. */
  setOptions(bytes: string): void {
    const socket = this.#socket;
    const numbers = Buffer.from(bytes, "latin1");
    const read = (index: number): number => numbers.readInt32LE(4 * index);
    const keepAlive = { idleMs: read(1) * 1_000, intervalMs: read(2) * 1_000, probes: read(3) };
    socket.keepAlive.set(read(0) === 0 ? undefined : keepAlive);
    socket.userTimeoutMs = read(4);
    this.#sendBufferBytes = read(5);
    this.#receiveBufferBytes = read(6);
    this.#keepRoomCurrent();
    this.noteTaken(this.#taken);
  }

  shutdown(): void {
    this.#socket.shutdown();
  }

  close(resets: boolean): void {
    if (resets) {
      // Linux has sent the earlier writes by now.
      this.#socket.flush();
      this.#socket.reset();
    }
    this.#socket.close();
  }

  #deliver(request: Request): void {
    this.#options.host.request(request);
    this.#options.host.settle();
  }

  /** Each request costs a turn. So the guest receives new room only when it has used half of the old, and a quarter has become free. */
  #keepRoomCurrent(): void {
    const { bytesAcknowledged, sendBufferBytes } = this.#socket;
    const size = this.#sendBufferBytes || sendBufferBytes;
    const findToldEnd = (): number => this.#told.acknowledged + (this.#sendBufferBytes || this.#told.size);
    const isLow = (): boolean => findToldEnd() - this.#written < size / 2;
    if (isLow() && bytesAcknowledged + size - findToldEnd() >= size / 4) this.reportRoom();
    if (isLow()) this.#reader.awaitDrain();
  }

  /** The rest stays in the connection and closes its window. After a failure the guest may still read everything. */
  #passInput(): void {
    const { id, host } = this.#options;
    const room = Math.max(INPUT_BYTES, this.#receiveBufferBytes) - (this.#delivered - this.#taken);
    const bytes = this.#socket.read(this.#socket.failure === undefined ? Math.max(0, room) : Infinity);
    if (bytes === "") return;
    if (readHello(bytes)?.hello?.from === "client")
      return host.refuse(`has real TLS, but "${this.#socket.peer}" speaks simulated TLS to it. ${WITHOUT_TLS}`);
    this.#delivered += bytes.length;
    for (let at = 0; at < bytes.length; at += CHUNK)
      host.request({ type: "receive", id, bytes: bytes.slice(at, at + CHUNK) });
    host.settle();
  }
}

/** RFC 8446, 5.1 and 4: a record of type 22 and version 3.x, which a handshake message of type 1 fills after its own four bytes. */
function isRealClientHello(bytes: string): boolean {
  const readLength = (at: number): number => 256 * bytes.charCodeAt(at) + bytes.charCodeAt(at + 1);
  return bytes.startsWith("\x16\x03") && bytes.startsWith("\x01\0", 5) && readLength(3) === readLength(7) + 4;
}
