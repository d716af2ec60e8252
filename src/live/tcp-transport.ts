import { createServer, isIPv6, type AddressInfo, type LookupFunction, type Server, type Socket } from "node:net";
import { FaultlineError } from "../ports/errors.ts";
import { silentLog, type Log } from "../ports/log.ts";
import { nodeId, type NodeId } from "../ports/node.ts";
import type { Message, MessageHandler, Transport } from "../ports/transport.ts";
import { encodeFrame, encodePlain } from "./frames.ts";
import { TCP_LIMITS, type TcpCounters, type TcpLimits } from "./tcp-limits.ts";
import { TcpLink, type Address } from "./tcp-link.ts";
import { TcpNames } from "./tcp-names.ts";
import { checkSecret, type PeerAccess, PeerProof } from "./tcp-proof.ts";
import { isOfCluster, TcpSocket } from "./tcp-socket.ts";

export interface TcpTransportOptions extends PeerAccess {
  readonly id: NodeId;
  /** `host:port` to listen on; port 0 lets the system choose. */
  readonly listen: string;
  /** Where the others listen, id → `host:port`. One that is missing here can be answered while it keeps a connection to us. */
  readonly peers?: Readonly<Record<string, string>>;
  /**
   * The cluster's name. Nodes of clusters with different names refuse each other, whatever address was given to them by mistake; one without
   * a name is of any cluster.
   */
  readonly cluster?: string;
  readonly limits?: Partial<TcpLimits>;
  /** Finds addresses for each new connection; `dns.lookup` by default. The last ones are used while it fails. */
  readonly lookup?: LookupFunction;
  /** Receives a warning for each peer at whose address another node answers or that lacks the secret, and an error for a message that is too long. */
  readonly log?: Log;
}

/**
 * {@link Transport} over TCP: frames with a length and a checksum, one outgoing connection for each peer.
 *
 * TCP brings order, the port promises none: a connection that breaks loses what was under way, and nothing is sent again.
 *
 * @remarks With a `secret`, both ends of a connection prove that they know it. Messages are not encrypted.
 */
export class TcpTransport implements Transport {
  readonly id: NodeId;
  readonly #cluster: string | undefined;
  readonly #access: PeerAccess;
  readonly #limits: TcpLimits;
  readonly #counters: TcpCounters = {
    sent: 0,
    delivered: 0,
    droppedAway: 0,
    droppedQueueFull: 0,
    droppedUnknown: 0,
    droppedTooLong: 0,
    refused: 0,
    unanswered: 0,
  };
  readonly #log: Log;
  readonly #names: TcpNames;
  readonly #server: Server;
  readonly #links = new Map<string, TcpLink>();
  /** Connections that others made to us. The last one of each id carries answers to an id that has no address. */
  readonly #accepted = new Set<TcpSocket>();
  readonly #callers = new Map<string, TcpSocket>();
  /** Receivers and types of the messages that were logged as too long. */
  readonly #tooLong = new Set<string>();
  #handlers: readonly { readonly handler: MessageHandler }[] = [];
  #address = "";
  #isClosed = false;

  private constructor(options: TcpTransportOptions) {
    this.id = options.id;
    this.#cluster = options.cluster;
    this.#access = { secret: options.secret, allowUnauthenticated: options.allowUnauthenticated };
    checkSecret(this.#access);
    this.#limits = { ...TCP_LIMITS, ...options.limits };
    this.#log = options.log ?? silentLog;
    this.#names = new TcpNames(options.lookup);
    this.#server = createServer((socket) => this.#onConnection(socket));
    for (const [peer, address] of Object.entries(options.peers ?? {})) this.setAddress(nodeId(peer), address);
  }

  /**
   * Listens, then resolves.
   *
   * @throws {FaultlineError} `TRANSPORT_ADDRESS` for an address that is none, `TRANSPORT_LISTEN` when it cannot listen there,
   * `TRANSPORT_SECRET` for a short secret, or for none on an address beyond loopback.
   */
  static async listen(options: TcpTransportOptions): Promise<TcpTransport> {
    const transport = new TcpTransport(options);
    const { host, port } = parseAddress(options.listen);
    await new Promise<void>((resolve, reject) => {
      transport.#server.once("error", (error) => {
        reject(
          new FaultlineError(
            "TRANSPORT_LISTEN",
            `Node ${options.id} cannot listen on ${options.listen}.`,
            { listen: options.listen },
            { cause: error },
          ),
        );
      });
      transport.#server.listen({ host, port }, resolve);
    });
    const place = transport.#server.address() as AddressInfo;
    // Only now is it known where a host name leads. No connection has been accepted yet.
    if (options.secret === undefined && options.allowUnauthenticated !== true && !isLoopback(place.address)) {
      await transport.close();
      throw missingSecret(options);
    }
    transport.#address = `${isIPv6(place.address) ? `[${place.address}]` : place.address}:${String(place.port)}`;
    // Out of file descriptors while accepting: the caller sees a closed connection and comes again.
    transport.#server.on("error", () => undefined);
    return transport;
  }

  /** `host:port` it listens on. */
  get address(): string {
    return this.#address;
  }

  get messageBytesMax(): number {
    return this.#limits.frameBytesMax;
  }

  get counters(): Readonly<TcpCounters> {
    return this.#counters;
  }

  /** Where a peer listens from now on. */
  setAddress(peer: NodeId, address: string): void {
    const place = parseAddress(address);
    const known = this.#links.get(peer);
    if (known !== undefined) {
      known.moveTo(place);
      return;
    }
    const link = new TcpLink({
      access: this.#access,
      own: this.id,
      cluster: this.#cluster,
      peer,
      address: place,
      limits: this.#limits,
      counters: this.#counters,
      lookup: this.#names.lookup,
      log: this.#log,
      onMessage: (message) => this.#deliver(peer, message),
    });
    this.#links.set(peer, link);
  }

  /** @throws {FaultlineError} `MESSAGE_NOT_PLAIN` for content that would not arrive as it was sent. */
  send(to: NodeId, message: Message): void {
    const json = encodePlain(message);
    if (this.#isClosed) return;
    if (to === this.id) {
      this.#counters.sent++;
      this.#deliver(to, JSON.parse(json) as Message);
      return;
    }
    const way = this.#links.get(to) ?? this.#callers.get(to);
    if (way === undefined) {
      this.#counters.droppedUnknown++;
      return;
    }
    const frame = encodeFrame(json);
    const bytesMax = way.frameBytesMax;
    if (frame.length > bytesMax) this.#dropTooLong({ to, type: message.type, bytes: frame.length, bytesMax });
    else if (way instanceof TcpLink) way.send(frame);
    else way.write(frame);
  }

  #dropTooLong(facts: { to: string; type: string; bytes: number; bytesMax: number }): void {
    const { to, type, bytes, bytesMax } = facts;
    this.#counters.droppedTooLong++;
    if (this.#tooLong.has(`${to} ${type}`)) return;
    this.#tooLong.add(`${to} ${type}`);
    const problem = `A message ${type} of ${bytes} bytes is too large for ${to}, and was dropped; the limit is ${bytesMax}.`;
    this.#log("error", `${problem} Raise limits.frameBytesMax on all nodes, or empty the folders of ${to}.`, facts);
  }

  subscribe(handler: MessageHandler): () => void {
    // An object of its own: the same function may subscribe twice.
    const entry = { handler };
    this.#handlers = [...this.#handlers, entry];
    return () => {
      this.#handlers = this.#handlers.filter((other) => other !== entry);
    };
  }

  /** Stops listening and ends every connection. Nothing is delivered after the call. */
  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    for (const link of this.#links.values()) link.close();
    for (const socket of this.#accepted) socket.destroy();
    await new Promise<void>((resolve) => this.#server.close(() => resolve()));
  }

  // Each message in a turn of its own, so that the promises of one are settled before the next, as in the simulator.
  #deliver(from: NodeId, message: Message): void {
    setImmediate(() => {
      if (this.#isClosed) return;
      this.#counters.delivered++;
      for (const { handler } of this.#handlers) handler(from, message);
    });
  }

  #onConnection(raw: Socket): void {
    let from: NodeId | undefined;
    const socket: TcpSocket = new TcpSocket({
      socket: raw,
      limits: this.#limits,
      counters: this.#counters,
      proof: new PeerProof(this.#access, "listener"),
      onHello: (hello) => {
        // Also before a refusal: so the other side knows whom it has reached.
        socket.greet({ from: this.id, to: hello.from, cluster: this.#cluster });
        if (hello.to !== this.id || hello.from === this.id || !isOfCluster(hello, this.#cluster)) return false;
        from = nodeId(hello.from);
        return true;
      },
      onOpen: () => {
        this.#callers.get(from as NodeId)?.replace();
        this.#callers.set(from as NodeId, socket);
      },
      onMessage: (message) => this.#deliver(from as NodeId, message),
      onClose: () => {
        this.#accepted.delete(socket);
        if (from !== undefined && this.#callers.get(from) === socket) this.#callers.delete(from);
      },
    });
    this.#accepted.add(socket);
  }
}

function isLoopback(address: string): boolean {
  return address === "::1" || /^(?:::ffff:)?127\./.test(address);
}

function missingSecret({ id, listen }: TcpTransportOptions): FaultlineError {
  return new FaultlineError(
    "TRANSPORT_SECRET",
    `Node ${id} would listen on ${listen} without a secret, so any caller could read and change its data. ` +
      "Give all nodes the same secret (the setting PEER_SECRET of startNode). " +
      "On a private network, or for the first step of a rolling upgrade, set allowUnauthenticated (ALLOW_UNAUTHENTICATED_PEERS).",
    { listen },
  );
}

/** Reads `host:port`; an IPv6 host stands in brackets. @throws {FaultlineError} `TRANSPORT_ADDRESS`. */
export function parseAddress(text: string): Address {
  const match = /^(?:\[([0-9a-fA-F:.]+)\]|([^:[\]\s]+)):(\d{1,5})$/.exec(text);
  const host = match?.[1] ?? match?.[2];
  const port = Number(match?.[3]);
  if (host === undefined || port > 65_535) {
    throw new FaultlineError(
      "TRANSPORT_ADDRESS",
      `Invalid address "${text}"; expected host:port, such as 127.0.0.1:7001.`,
      { got: text },
    );
  }
  return { host, port };
}
