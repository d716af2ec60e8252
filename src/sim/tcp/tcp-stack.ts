// TCP of a simulated machine, with the defaults of Linux. Segments are datagrams of the simulated network.
//
// Models: the three-way handshake, accept queues, ephemeral ports, reassembly, delayed ACKs and flow control with zero-window probes.
// It also models retransmission with timestamps, SACK and loss probes, initial sequence numbers, half-close, RST, orphans, keepalive
// probes, TCP_USER_TIMEOUT, TIME_WAIT, and the errors of ARP.
// Omits: a congestion window except for retransmissions, Nagle's algorithm, urgent data and simultaneous open. The states from
// ESTABLISHED to LAST_ACK are one state, with a FIN flag in each buffer.

import type { MachineEnv, MachineService, ServiceDefinition } from "../../ports/machine.ts";
import type { NodeId } from "../../ports/node-id.ts";
import type { TcpListenOptions } from "../../ports/tcp.ts";
import type { Message } from "../../ports/transport.ts";
import { Connection, type ConnectionHost, type Endpoint } from "./connection.ts";
import { EphemeralPorts } from "./ephemeral-ports.ts";
import { Listener } from "./listener.ts";
import { Neighbours } from "./neighbours.ts";
import { createReset, hasData, HEADER, nextSeq, type Isn, type WireSegment } from "./segment.ts";
import type { WriteBarrier } from "./write-barrier.ts";

/** Duration of TIME_WAIT (`TCP_TIMEWAIT_LEN`, `tcp_fin_timeout`), ms. */
const TIME_WAIT_MS = 60_000;

/** A closed connection whose peer may still retransmit its FIN. */
interface TimeWait {
  readonly isn: Isn;
  readonly peerIsn: Isn | undefined;
  rcvNxt: number;
  readonly until: number;
}

/** TCP of one machine: all its connections and open ports. */
export class TcpStack implements MachineService, ConnectionHost {
  readonly env: MachineEnv;
  /** {@link ConnectionHost} */
  barrier: WriteBarrier | undefined = undefined;
  /** Ports of `localhost` that lead to another machine, as the published ports of containers do. */
  forwarded: Readonly<Record<number, { readonly host: string; readonly port: number }>> = {};
  /** Learns of each connection that no listener takes, until the process ends. */
  onRefusal: ((port: number) => void) | undefined;
  /** For a fault: a new connection of a peer for which one of these returns false is refused. */
  readonly filters: ((peer: NodeId) => boolean)[] = [];
  /** {@link ConnectionHost} */
  readonly neighbours: Neighbours;
  /** Connections of which one end has another address by now. No segment reaches them. */
  readonly #stranded = new Set<Connection>();
  readonly #connections = new EndpointMap<Connection>();
  /** By endpoint, in order of expiry. */
  readonly #timeWait = new Map<string, TimeWait>();
  /** Endpoints whose segments get no RST. */
  readonly #ignored = new Set<string>();
  readonly #listeners = new Map<number, readonly Listener[]>();
  readonly #ports: EphemeralPorts;

  constructor(env: MachineEnv) {
    this.env = env;
    this.#ports = new EphemeralPorts(env.random);
    this.neighbours = new Neighbours(env, (peer) => {
      for (const connection of this.connections) if (connection.neighbour === peer) connection.onUnreachable();
    });
  }

  get connections(): Connection[] {
    return [...this.#connections.values(), ...this.#stranded];
  }

  find(endpoint: Endpoint): Connection | undefined {
    return this.#connections.get(endpoint);
  }

  /** For a fault: the segments that are still on their way to this closed connection get no answer. */
  ignore(endpoint: Endpoint): void {
    this.#ignored.add(formatEndpoint(endpoint));
  }

  /** This machine has left its address. @returns the connections that used it. */
  leaveAddress(): Connection[] {
    return this.#strand(({ peer }) => peer !== this.env.id);
  }

  /** A peer has left its address. @returns the connections that still lead there. */
  losePeer(moved: NodeId, oldAddress: string): Connection[] {
    this.neighbours.rename(moved, oldAddress);
    const stranded = this.#strand(({ peer }) => peer === moved);
    for (const connection of stranded) connection.oldPeerAddress = oldAddress;
    return stranded;
  }

  #strand(isStranded: (connection: Connection) => boolean): Connection[] {
    const stranded = this.#connections.values().filter(isStranded);
    for (const connection of stranded) {
      this.#connections.delete(connection);
      this.#stranded.add(connection);
    }
    return stranded;
  }

  /** Opens a listening socket. */
  listen(options: TcpListenOptions): Listener | "EADDRINUSE" {
    const port = options.port === 0 ? this.#freePort(() => true) : options.port;
    const others = this.#listeners.get(port ?? 0) ?? [];
    const overlaps = ({ address }: Listener): boolean => (address ?? options.address) === (options.address ?? address);
    const conflicts = (other: Listener): boolean => overlaps(other) && !(other.isShared && options.isShared === true);
    if (port === undefined || others.some(conflicts)) return "EADDRINUSE";
    const listener = new Listener(this.env, { ...options, port }, () => {
      const rest = this.#listeners.get(port)?.filter((other) => other !== listener) ?? [];
      if (rest.length === 0) this.#listeners.delete(port);
      else this.#listeners.set(port, rest);
    });
    this.#listeners.set(port, [...others, listener]);
    this.env.onListen?.(port);
    return listener;
  }

  /**
   * Starts an active open; {@link Connection.onReady} reports the result.
   *
   * @param from  Local port; by default an ephemeral one.
   * @returns an errno if no such port is free.
   */
  connect(peer: NodeId, peerPort: number, from = 0): Connection | "EADDRINUSE" | "EADDRNOTAVAIL" {
    const isFree = (port: number): boolean => this.#connections.get({ peer, port, peerPort }) === undefined;
    const port = from === 0 ? this.#freePort(isFree) : from;
    if (port === undefined) return "EADDRNOTAVAIL";
    if (!isFree(port) || this.#listeners.has(port)) return "EADDRINUSE";
    const connection = new Connection(this, { peer, port, peerPort });
    this.#connections.set(connection, connection);
    return connection;
  }

  /** {@link MachineService} */
  receive(from: NodeId, message: Message): void {
    const segment = message as WireSegment;
    this.neighbours.confirm(from);
    const endpoint = { peer: from, port: segment.dport, peerPort: segment.sport };
    const connection = this.#connections.get(endpoint);
    if (connection !== undefined) connection.receive(segment);
    else if (segment.type === "tcp.connect") this.#onSyn(endpoint, segment);
    else if (this.#ignored.size > 0 && this.#ignored.has(formatEndpoint(endpoint))) return;
    else if (segment.type !== "tcp.reset" && !this.#handleInTimeWait(endpoint, segment))
      this.env.send(from, createReset(segment));
  }

  /** {@link MachineService}: the machine closes what its process had open. */
  onProcessEnd(): void {
    this.barrier?.discard();
    this.onRefusal = undefined;
    for (const listener of [...this.#listeners.values()].flat()) listener.close();
    for (const connection of this.connections) {
      connection.orphan();
      connection.flush();
    }
  }

  /** {@link ConnectionHost} */
  onEstablished(connection: Connection): boolean {
    const listener = this.#findListener(connection, connection.address);
    if (listener === undefined) connection.abort("ECONNRESET");
    else if (!listener.isFull) {
      listener.put(connection);
      return true;
    }
    return false;
  }

  /** {@link ConnectionHost} */
  onClosed(connection: Connection, isTimeWait: boolean): void {
    if (this.#stranded.delete(connection)) return;
    this.#connections.delete(connection);
    // A later connection with the same ports is an ordinary one.
    if (this.#ignored.size > 0) this.#ignored.delete(formatEndpoint(connection));
    if (!isTimeWait) return;
    const now = this.env.clock.monotonic();
    for (const [key, { until }] of this.#timeWait) {
      if (until > now) break;
      this.#timeWait.delete(key);
    }
    const { isn, peerIsn, rcvNxt } = connection;
    this.#timeWait.set(formatEndpoint(connection), { isn, peerIsn, rcvNxt, until: now + TIME_WAIT_MS });
  }

  #onSyn(endpoint: Endpoint, syn: WireSegment): void {
    if (this.#handleInTimeWait(endpoint, syn)) return;
    // RFC 9293, §3.6.1: a new SYN ends TIME_WAIT.
    if (this.#timeWait.size > 0) this.#timeWait.delete(formatEndpoint(endpoint));
    const { peer, port, peerPort } = endpoint;
    if (!this.filters.every((admits) => admits(peer))) return this.env.send(peer, createReset(syn));
    // Segments carry no address, but a client on this machine is at hand.
    const address = peer === this.env.id ? this.find({ peer, port: peerPort, peerPort: port })?.address : undefined;
    const listener = this.#findListener(endpoint, address);
    if (listener === undefined) {
      this.env.send(peer, createReset(syn));
      this.onRefusal?.(port);
    } else if (!listener.isFull) {
      const connection = new Connection(this, endpoint, syn[HEADER].isn);
      connection.address = address;
      this.#connections.set(endpoint, connection);
    }
  }

  /** As on Linux, the client's port decides among listeners that share a port. */
  #findListener({ peer, port, peerPort }: Endpoint, wanted: string | undefined): Listener | undefined {
    const fitting = (this.#listeners.get(port) ?? []).filter(
      ({ isLocal, address }) => (!isLocal || peer === this.env.id) && (address ?? wanted) === (wanted ?? address),
    );
    return fitting[0]?.isShared === true ? fitting[peerPort % fitting.length] : fitting[0];
  }

  /** Acknowledges a repeated segment of a connection in TIME_WAIT. @returns false for any other segment. */
  #handleInTimeWait(endpoint: Endpoint, segment: WireSegment): boolean {
    const key = formatEndpoint(endpoint);
    const known = this.#timeWait.get(key);
    if (known === undefined || known.peerIsn !== segment[HEADER].isn || known.until <= this.env.clock.monotonic())
      return false;
    if (segment.type === "tcp.ack") return true;
    // The peer may send its FIN later, but further data has no reader.
    if (segment.type === "tcp.end" && segment.seq === known.rcvNxt && segment.data === "") known.rcvNxt++;
    if (hasData(segment) && nextSeq(segment) > known.rcvNxt) {
      this.#timeWait.delete(key);
      return false;
    }
    const { isn, peerIsn, rcvNxt: ack } = known;
    const { peer, port: sport, peerPort: dport } = endpoint;
    const answer: WireSegment = { type: "tcp.ack", sport, dport, ack, win: 0, [HEADER]: { isn, peerIsn } };
    this.env.send(peer, answer);
    return true;
  }

  #freePort(isFree: (port: number) => boolean): number | undefined {
    return this.#ports.next((port) => !this.#listeners.has(port) && isFree(port));
  }
}

function formatEndpoint({ peer, port, peerPort }: Endpoint): string {
  return `${port} ${peerPort} ${peer}`;
}

/** The key with which a program gets its machine's TCP stack from `Machine.service`. */
export const tcp: ServiceDefinition<TcpStack> = {
  protocol: "tcp",
  start: (env) => new TcpStack(env),
};

/** Map by endpoint, without string keys, because it is read for every segment. */
class EndpointMap<Value> {
  readonly #peers = new Map<NodeId, Map<number, Value>>();

  get({ peer, port, peerPort }: Endpoint): Value | undefined {
    return this.#peers.get(peer)?.get(port * 65_536 + peerPort);
  }

  set({ peer, port, peerPort }: Endpoint, value: Value): void {
    const ports = this.#peers.get(peer) ?? new Map<number, Value>();
    if (ports.size === 0) this.#peers.set(peer, ports);
    ports.set(port * 65_536 + peerPort, value);
  }

  delete({ peer, port, peerPort }: Endpoint): void {
    this.#peers.get(peer)?.delete(port * 65_536 + peerPort);
  }

  values(): Value[] {
    return [...this.#peers.values()].flatMap((ports) => [...ports.values()]);
  }
}
