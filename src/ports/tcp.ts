import type { NodeId } from "./node-id.ts";

/** One end of a TCP connection, which a `SocketReader` reads. Bytes are Latin-1 strings, one character for each byte. */
export interface TcpConnection {
  readonly peer: NodeId;
  readonly peerPort: number;
  /** The error that ended the connection, such as `ECONNRESET`. */
  readonly failure: string | undefined;
  /** True if data, the end of the stream or an error waits to be read. */
  readonly isReadable: boolean;
  /** True once all data before the peer's FIN has been read. */
  readonly isAtEnd: boolean;
  /** While true, arriving data calls {@link onReady}. */
  wantsData: boolean;
  /** True if the send buffer has space. */
  readonly isWritable: boolean;
  /** While true, space in the send buffer calls {@link onReady}. */
  wantsWritable: boolean;
  /** Called in an event of the process when the state of the connection has changed. */
  onReady: (() => void) | undefined;
  /** Schedules another call of {@link onReady}. */
  wake(): void;
  /** @returns at most `bytesMax` received bytes; the empty string if there are none. */
  read(bytesMax: number): string;
  write(data: string): void;
  close(): void;
}

export interface TcpListenOptions {
  /** 0 for any free port. */
  readonly port: number;
  /** Limit of the accept queue. Further connections get no answer until there is room. */
  readonly backlog: number;
  /** Accepts connections from this machine only, as a server on 127.0.0.1 does. */
  readonly isLocal?: boolean;
  /** With `isLocal`: the one address that it accepts. Listeners of different addresses can share a port. */
  readonly address?: string | undefined;
  /** `SO_REUSEPORT`: other listeners with this option may have the same port, and each gets some of the connections. */
  readonly isShared?: boolean;
  /** Path of the Unix socket that it stands for. */
  readonly path?: string;
  /** Called in an event of the process for each connection that enters the accept queue. */
  readonly onReady: () => void;
}

/** A listening TCP socket. */
export interface TcpListener {
  /** @returns the oldest connection of the accept queue. */
  accept(): TcpConnection | undefined;
  close(): void;
}
