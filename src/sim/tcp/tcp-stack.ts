import type { MachineEnv, MachineService, ServiceDefinition } from "../../system/ports/machine.ts";
import type { NodeId } from "../../system/ports/node-id.ts";
import type { TcpListenOptions } from "../../system/ports/tcp.ts";
import type { Message } from "../../system/ports/transport.ts";
import { Connection, type ConnectionHost, type Endpoint } from "./connection.ts";
import { EphemeralPorts } from "./ephemeral-ports.ts";
import { Listener } from "./listener.ts";
import { endOf, hasData, type Segment } from "./segment.ts";

/** Time for which the machine remembers a closed connection (`TCP_TIMEWAIT_LEN`, `tcp_fin_timeout`), ms. */
const LINGER_MS = 60_000;

/** A connection that is over here, while its other end may still repeat its end. */
interface Lingering {
  expected: number;
  readonly until: number;
}

/** TCP of one machine: all its connections and open ports. */
export class TcpStack implements MachineService, ConnectionHost {
  readonly env: MachineEnv;
  readonly #connections = new EndpointMap<Connection>();
  /** By their ends, in the order in which they may be forgotten. */
  readonly #lingering = new Map<string, Lingering>();
  readonly #listeners = new Map<number, Listener>();
  readonly #ports: EphemeralPorts;

  constructor(env: MachineEnv) {
    this.env = env;
    this.#ports = new EphemeralPorts(env.random);
  }

  /** @returns a name of the operating system's when the port is taken. */
  listen(options: TcpListenOptions): Listener | "EADDRINUSE" {
    const port = options.port === 0 ? this.#freePort(() => true) : options.port;
    if (port === undefined || this.#listeners.has(port)) return "EADDRINUSE";
    const listener = new Listener(this.env, { ...options, port }, () => {
      if (this.#listeners.get(port) === listener) this.#listeners.delete(port);
    });
    this.#listeners.set(port, listener);
    return listener;
  }

  /**
   * Begins a connection; {@link Connection.onReady} tells what becomes of it.
   *
   * @param from  Its port here; any that is free by default.
   * @returns a name of the operating system's when there is no such port.
   */
  connect(peer: NodeId, peerPort: number, from = 0): Connection | "EADDRINUSE" | "EADDRNOTAVAIL" {
    const isFree = (port: number): boolean => this.#connections.get({ peer, port, peerPort }) === undefined;
    const port = from === 0 ? this.#freePort(isFree) : from;
    if (port === undefined) return "EADDRNOTAVAIL";
    if (!isFree(port)) return "EADDRINUSE";
    const connection = new Connection(this, { peer, port, peerPort }, "connecting");
    this.#connections.set(connection, connection);
    return connection;
  }

  /** {@link MachineService} */
  receive(from: NodeId, message: Message): void {
    const segment = message as Segment;
    const endpoint = { peer: from, port: segment.dport, peerPort: segment.sport };
    const connection = this.#connections.get(endpoint);
    if (connection !== undefined) connection.receive(segment);
    else if (segment.type === "tcp.connect") this.#onConnect(endpoint);
    else if (segment.type !== "tcp.reset" && !this.#isLastWord(endpoint, segment)) this.#refuse(endpoint);
  }

  /** {@link MachineService}: the machine closes what its process had open. */
  onProcessEnd(): void {
    for (const listener of [...this.#listeners.values()]) listener.close();
    for (const connection of this.#connections.values()) {
      connection.abandon();
      connection.flush();
    }
  }

  /** {@link ConnectionHost} */
  onEstablished(connection: Connection): boolean {
    const listener = this.#listeners.get(connection.port);
    if (listener === undefined) connection.reset();
    else if (!listener.isFull) {
      listener.put(connection);
      return true;
    }
    return false;
  }

  /** {@link ConnectionHost} */
  onClosed(connection: Connection, isLingering: boolean): void {
    this.#connections.delete(connection);
    if (!isLingering) return;
    const now = this.env.clock.monotonic();
    for (const [key, { until }] of this.#lingering) {
      if (until > now) break;
      this.#lingering.delete(key);
    }
    this.#lingering.set(keyOf(connection), { expected: connection.expected, until: now + LINGER_MS });
  }

  #onConnect(endpoint: Endpoint): void {
    const listener = this.#listeners.get(endpoint.port);
    if (listener === undefined || (listener.isLocal && endpoint.peer !== this.env.id)) this.#refuse(endpoint);
    else if (!listener.isFull) this.#connections.set(endpoint, new Connection(this, endpoint, "accepting"));
  }

  /** True if a segment repeats the end of a closed connection; it is acknowledged again. */
  #isLastWord(endpoint: Endpoint, segment: Segment): boolean {
    const known = this.#lingering.get(keyOf(endpoint));
    if (known === undefined || known.until <= this.env.clock.monotonic()) return false;
    if (segment.type === "tcp.ack") return true;
    if (!hasData(segment)) return false;
    // The other end may close later, but further data has no reader.
    if (segment.type === "tcp.end" && segment.seq === known.expected && segment.data === "") known.expected++;
    if (endOf(segment) > known.expected) return false;
    this.#say("tcp.ack", endpoint, known.expected);
    return true;
  }

  /** Answers a segment for an unknown connection. */
  #refuse(endpoint: Endpoint): void {
    this.#lingering.delete(keyOf(endpoint));
    this.#say("tcp.reset", endpoint, 0);
  }

  #say(type: "tcp.ack" | "tcp.reset", { peer, port, peerPort }: Endpoint, ack: number): void {
    this.env.send(peer, { type, sport: port, dport: peerPort, ack, win: 0 });
  }

  #freePort(isFree: (port: number) => boolean): number | undefined {
    return this.#ports.next((port) => !this.#listeners.has(port) && isFree(port));
  }
}

function keyOf({ peer, port, peerPort }: Endpoint): string {
  return `${String(port)} ${String(peerPort)} ${peer}`;
}

/** The protocol, for {@link Machine.service}. */
export const tcp: ServiceDefinition<TcpStack> = {
  protocol: "tcp",
  start: (env) => new TcpStack(env),
};

/** Values by the two ends of a connection, looked up for every segment. */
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
