import type { Socket } from "node:net";
import { SecureSocket } from "../../sim/node/api/tls/secure-socket.ts";
import type { Connection } from "../../sim/tcp/connection.ts";
import { type Call, type CallRequest, nameConnection } from "../../trace/calls/call.ts";
import { Conversation } from "../../trace/calls/conversation.ts";
import type { Decoder } from "../../trace/decoder.ts";
import type { Origin, UnsentCall } from "../../trace/origins.ts";
import type { StepNote } from "./scope.ts";

/** Bytes of one origin, one character a byte. */
interface Piece {
  readonly data: string;
  readonly note: StepNote | undefined;
}

/** The calls that a process has written to one connection. */
interface Written {
  readonly conversation: Conversation;
  readonly calls: { readonly operation: string; readonly note: StepNote | undefined }[];
  /** Number of those that records have shown. */
  shown: number;
  /** The library's object for this connection, once an expected call has shown it. */
  channel?: object;
}

/** A call that a library has given to one of its connections. */
interface Expected {
  readonly node: string;
  readonly note: StepNote;
  readonly channel: object;
  readonly isCall: (request: CallRequest) => boolean;
}

/** Passes notes from the writes of a program to the calls in the records, which may appear much later or never. */
export class SocketNotes {
  /** The call that all writes belong to at this moment. */
  sender: StepNote | undefined;
  readonly #decoders: readonly Decoder[];
  #announced: Piece[] = [];
  #expected: Expected[] = [];
  readonly #channels = new WeakMap<object, Connection>();
  readonly #owners = new WeakMap<object, StepNote>();
  /** Writes that a socket still buffers, by the socket that has the connection. */
  readonly #buffered = new WeakMap<object, Piece[]>();
  /** What a library will write once its socket is connected, by the socket that has the connection. */
  readonly #planned = new WeakMap<object, Piece>();
  /** Sockets whose writes are not read: those of servers, and those below TLS. */
  readonly #ignored = new WeakSet<object>();
  readonly #byConnection = new WeakMap<Connection, Written>();
  /** The latest connection of each caller, port and server. */
  readonly #byName = new Map<string, Written>();
  /** The sockets that have begun to connect, and have not yet passed any bytes on. */
  readonly #silent = new Map<Socket, { readonly node: string; readonly connection: Connection }>();

  constructor(decoders: readonly Decoder[]) {
    this.#decoders = decoders;
  }

  announce(note: StepNote | undefined, bytes: string | Uint8Array): void {
    this.#announced.push({ data: toBytes(bytes), note });
  }

  expect(call: Expected): void {
    this.#expected.push(call);
  }

  /** Forgets the calls that an earlier process never wrote. */
  onStart(node: string): void {
    this.#expected = this.#expected.filter((one) => one.node !== node);
  }

  /** Gives a socket to one call, until another one takes it. */
  assign(socket: object, note: StepNote): void {
    this.#owners.set(socket, note);
  }

  plan(socket: Socket, piece: Piece): void {
    this.#planned.set(SecureSocket.findBelow(socket) ?? socket, piece);
  }

  afterEvent(): void {
    if (this.#announced.length > 0) this.#announced = [];
  }

  /** @param noteUnclaimed  Returns the origin of a write that no adapter has claimed. */
  onProgramWrite(
    socket: Socket,
    [chunk, encoding]: readonly unknown[],
    noteUnclaimed: () => StepNote | undefined,
  ): void {
    if (this.#ignored.has(socket) || Reflect.get(socket, "server")) return;
    if (typeof chunk !== "string" && !ArrayBuffer.isView(chunk)) return;
    const below = SecureSocket.findBelow(socket);
    if (below !== undefined) this.#ignored.add(below);
    const pieces = this.#buffered.get(below ?? socket) ?? [];
    this.#buffered.set(below ?? socket, pieces);
    const data = toBytes(chunk as string | Uint8Array, encoding);
    const length = this.#takeAnnounced(data, pieces);
    if (length < data.length)
      pieces.push({ data: data.slice(length), note: this.sender ?? this.#owners.get(socket) ?? noteUnclaimed() });
  }

  onConnect(node: string, socket: Socket, connection: Connection): void {
    this.#silent.set(socket, { node, connection });
  }

  /** The first call on each connection that never took it. It is known if it was planned, or written before the socket connected. */
  listUnsent(): (readonly [StepNote, Omit<UnsentCall, keyof Origin>])[] {
    return [...this.#silent].flatMap(([socket, { node, connection }]) => {
      const conversation = new Conversation(this.#decoders, connection.peerPort);
      const planned = this.#planned.get(socket);
      const pieces = planned === undefined ? (this.#buffered.get(socket) ?? []) : [planned];
      const [request] = pieces.flatMap(({ data }) => conversation.readRequests(data));
      const note = pieces[0]?.note;
      if (request === undefined || note?.time === undefined) return [];
      const call = { from: node, port: connection.port, to: connection.peer, kind: request.kind, issuedAt: note.time };
      return [[note, call] as const];
    });
  }

  onConnectionWrite(node: string, socket: Socket, connection: Connection): void {
    this.#silent.delete(socket);
    const pieces = this.#buffered.get(socket)?.splice(0) ?? [];
    if (!connection.isClient) return;
    let written = this.#byConnection.get(connection);
    if (written === undefined) {
      written = { conversation: new Conversation(this.#decoders, connection.peerPort), calls: [], shown: 0 };
      this.#byConnection.set(connection, written);
      this.#byName.set(nameConnection({ from: node, port: connection.port, to: connection.peer }), written);
    }
    for (const { data, note } of pieces)
      for (const request of written.conversation.readRequests(data)) {
        const expected = this.#takeExpected(request, { node, connection, written });
        written.calls.push({ operation: request.operation, note: expected ?? note });
      }
  }

  /** The first call of a connection shows which channel it is. A channel gets a new connection only after its last has ended. */
  #takeExpected(
    request: CallRequest,
    { node, connection, written }: { node: string; connection: Connection; written: Written },
  ): StepNote | undefined {
    const isHere = ({ channel }: Expected): boolean =>
      written.channel === undefined
        ? (this.#channels.get(channel)?.state ?? "CLOSED") === "CLOSED"
        : written.channel === channel;
    const at = this.#expected.findIndex((one) => one.node === node && isHere(one) && one.isCall(request));
    const found = this.#expected[at];
    if (found === undefined) return undefined;
    written.channel = found.channel;
    this.#channels.set(found.channel, connection);
    if (request.isHandshake !== true)
      this.#expected = this.#expected.filter(({ channel }, i) => i > at || channel !== found.channel);
    return found.note;
  }

  /** The note of a connection's call, by its number from 0. */
  find(connection: Connection, index: number, operation: string): StepNote | undefined {
    return findNote(this.#byConnection.get(connection), index, operation);
  }

  /** The note of the next call in the records. */
  take(call: Call): StepNote | undefined {
    const written = this.#byName.get(nameConnection(call));
    return written && findNote(written, written.shown++, call.request.operation);
  }

  /** Moves the announced pieces with which the data begins. @returns their length. */
  #takeAnnounced(data: string, into: Piece[]): number {
    const announced = this.#announced;
    let next = announced.findIndex((piece) => data.startsWith(piece.data));
    if (next < 0) return 0;
    let length = 0;
    for (let piece = announced[next]; piece && data.startsWith(piece.data, length); piece = announced[++next]) {
      into.push(piece);
      length += piece.data.length;
    }
    announced.splice(0, next);
    return length;
  }
}

/** A write that bypassed the socket's methods shifts the numbers, so the operation must agree. */
function findNote(written: Written | undefined, index: number, operation: string): StepNote | undefined {
  const call = written?.calls[index];
  return call?.operation === operation ? call.note : undefined;
}

function toBytes(chunk: string | Uint8Array, encoding?: unknown): string {
  if (typeof chunk !== "string")
    return Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength).toString("latin1");
  const isNamed = typeof encoding === "string" && Buffer.isEncoding(encoding);
  return Buffer.from(chunk, isNamed ? encoding : "utf8").toString("latin1");
}
