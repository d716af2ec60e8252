// Joins the sockets of a guest to the TCP and the UDP of its node.
import { ANY, udp, type UdpPort } from "../../sim/node/api/dgram/udp-stack.ts";
import type { Connection } from "../../sim/tcp/connection.ts";
import type { Listener } from "../../sim/tcp/listener.ts";
import { Hosts } from "../../sim/tcp/hosts.ts";
import { tcp } from "../../sim/tcp/tcp-stack.ts";
import type { LookUp, Machine } from "../../ports/machine.ts";
import type { NodeEnv, NodeId } from "../../ports/node.ts";
import { CHUNK, type Request, type Reply } from "../process/channel.ts";
import { ERRNO, GuestConnection, type ConnectionHost } from "./guest-connection.ts";
import { answerQuery, DNS_PORT, NAME_SERVER } from "./name-server.ts";

/** A program that has only a loopback port after this time is not about to open another. */
const LOCAL_PORT_PATIENCE_MS = 2_000;
/** The guest gives every multicast and broadcast this address. */
const EVERY_MACHINE = "255.255.255.255";
/** In the place of a datagram's error, this tells the guest that the datagram was sent to every machine. */
const BROADCAST_MARK = 0xffff_ffff;

export interface NetworkHost extends ConnectionHost {
  readonly machine: Machine;
  readonly env: NodeEnv;
}

/** The kernel takes each connection at once, and keeps it until the guest accepts it. This counts those for a port. */
interface AcceptQueue {
  readonly listener: Listener;
  places: number;
  used: number;
}

/** A port, and the number of the guest's sockets that have it. */
interface OpenPort {
  users: number;
  close(): void;
}

export class GuestNetwork {
  readonly #host: NetworkHost;
  readonly #hosts: Hosts;
  readonly #connections = new Map<number, GuestConnection>();
  /** The queues by port, and by each connection that waits in one. */
  readonly #queues = new Map<number, AcceptQueue>();
  readonly #queuedIn = new Map<number, AcceptQueue>();
  readonly #tcpPorts = new Map<number, OpenPort>();
  readonly #udpPorts = new Map<number, OpenPort>();
  readonly #lookUps = new Map<string, LookUp>();
  /** The requests that this turn has caused for later, by their delay in ms. Those of one delay share a turn. */
  readonly #delayed = new Map<number, Request[]>();
  /** The ports that are open only on a loopback address, and have no note yet. */
  readonly #localPorts = new Set<number>();
  #lastAccepted = 0;
  /** The start of the next datagram. */
  #fragment = "";

  constructor(host: NetworkHost) {
    this.#host = host;
    this.#hosts = Hosts.of(host.machine.names);
  }

  /** Takes a reply about a socket, and ignores any other. */
  handle(reply: Reply): void {
    const { type, id, a, bytes } = reply;
    switch (type) {
      case "sends":
        return this.#connections.get(id)?.send(bytes);
      case "takes":
        return this.#connections.get(id)?.noteTaken(Number(reply.x));
      case "connects":
        return this.#connect(reply);
      case "shuts":
        return this.#connections.get(id)?.shutdown();
      case "closes":
        this.#dequeue(id);
        return this.#close(id, a === 1);
      case "keeps-alive":
        return this.#connections.get(id)?.setOptions(bytes);
      case "queues":
        return this.#resizeQueue(a, Number(reply.x));
      case "dequeues":
        return this.#dequeue(id);
      case "listens":
        return usePort(this.#tcpPorts, a, () => this.#listen(a));
      case "listens-locally":
        return this.#watchLocalPort(a);
      case "unlistens":
        return releasePort(this.#tcpPorts, a);
      case "binds":
        return usePort(this.#udpPorts, a, () => this.#bind(a));
      case "unbinds":
        return releasePort(this.#udpPorts, a);
      case "fragment":
        return void (this.#fragment = bytes);
      case "datagram":
        this.#sendDatagram({ ...reply, bytes: this.#fragment + bytes });
        return void (this.#fragment = "");
      default:
        return;
    }
  }

  /** Runs after the last reply of a turn. */
  endTurn(): void {
    if (this.#lookUps.size > 0) this.#lookUps.clear();
    if (this.#delayed.size === 0) return;
    for (const [delayMs, requests] of this.#delayed)
      this.#host.env.timers.create("network", () => this.#deliver(...requests)).arm(delayMs);
    this.#delayed.clear();
  }

  #findAddress(node: NodeId): bigint {
    return BigInt(parseAddress(this.#hosts.addressOf(node) as string));
  }

  #deliver(...requests: Request[]): void {
    for (const request of requests) this.#host.request(request);
    this.#host.settle();
  }

  /** The reply `queues` follows, with the length of the queue. */
  #listen(port: number): () => void {
    const listener = this.#host.machine.service(tcp).listen({ port, backlog: 0, onReady: () => this.#accept(port) });
    if (typeof listener === "string") return () => undefined;
    this.#queues.set(port, { listener, places: 1, used: 0 });
    return () => {
      this.#queues.delete(port);
      listener.close();
    };
  }

  #accept(port: number): void {
    const queue = this.#queues.get(port);
    const socket = queue?.listener.accept();
    if (queue === undefined || socket === undefined) return;
    const id = ++this.#lastAccepted;
    this.#queuedIn.set(id, queue);
    changeQueue(queue, { used: queue.used + 1 });
    this.#host.request({ type: "accept", id, a: port, x: this.#findAddress(socket.peer), y: BigInt(socket.peerPort) });
    this.#adopt(id, socket).reportRoom();
    this.#host.settle();
  }

  #resizeQueue(port: number, places: number): void {
    const queue = this.#queues.get(port);
    if (queue !== undefined) changeQueue(queue, { places });
  }

  #dequeue(id: number): void {
    const queue = this.#queuedIn.get(id);
    this.#queuedIn.delete(id);
    if (queue !== undefined) changeQueue(queue, { used: queue.used - 1 });
  }

  /** Many servers listen on 127.0.0.1 by default. That gets a note if it refuses another node, or if the guest opens no other port. */
  #watchLocalPort(port: number): void {
    const { machine, env } = this.#host;
    const note = (one: number): void => {
      if (this.#localPorts.delete(one)) env.observer.point("listen.loopback", { port: one });
    };
    this.#localPorts.add(port);
    const stack = machine.service(tcp);
    stack.onRefusal = (refused) => {
      if (this.#localPorts.has(refused)) stack.env.wake(() => note(refused));
    };
    const noteIfAlone = (): void => {
      if (this.#tcpPorts.size === 0) note(port);
    };
    env.timers.create("loopback port", noteIfAlone).arm(LOCAL_PORT_PATIENCE_MS);
  }

  #connect({ id, a: port, x: address }: Reply): void {
    const dotted = formatAddress(address);
    const node = this.#hosts.isVacant(dotted) ? dotted : this.#hosts.machineAt(dotted);
    const socket = node === undefined ? "EHOSTUNREACH" : this.#host.machine.service(tcp).connect(node, port);
    if (typeof socket !== "string") return void this.#adopt(id, socket);
    // A failure within the same instant would let a loop of connects stop the clock.
    this.#deliverLater({ type: "connected", id, a: ERRNO[socket] as number }, 1);
  }

  #deliverLater(request: Request, delayMs: number): void {
    const requests = this.#delayed.get(delayMs) ?? [];
    requests.push(request);
    this.#delayed.set(delayMs, requests);
  }

  #adopt(id: number, socket: Connection): GuestConnection {
    const host = this.#host;
    const connection = new GuestConnection({
      id,
      socket,
      host,
      peerHasTls: () => host.machine.findRealTls?.(socket.peer) === "all",
      onFailure: () => this.#close(id, false),
    });
    this.#connections.set(id, connection);
    return connection;
  }

  #close(id: number, resets: boolean): void {
    const connection = this.#connections.get(id);
    this.#connections.delete(id);
    connection?.close(resets);
  }

  #bind(number: number): () => void {
    const stack = this.#host.machine.service(udp);
    const port = stack.bind({ port: number, address: ANY, isInEveryGroup: true });
    if (typeof port === "string") return () => undefined;
    port.onReady = () => this.#receiveDatagram(port);
    return () => stack.close(port);
  }

  #receiveDatagram(port: UdpPort): void {
    const datagram = port.take();
    if (datagram === undefined) return;
    const id = port.port;
    if (typeof datagram === "string") return this.#deliver({ type: "datagram", id, a: ERRNO[datagram] as number });
    const { from, data } = datagram;
    const ahead = data.length > CHUNK ? CHUNK : 0;
    if (ahead > 0) this.#host.request({ type: "fragment", bytes: data.slice(0, ahead) });
    this.#deliver({
      type: "datagram",
      id,
      a: datagram.isBroadcast === true ? BROADCAST_MARK : 0,
      x: this.#findAddress(from),
      y: BigInt(datagram.port),
      bytes: data.slice(ahead),
    });
  }

  #sendDatagram({ id, a, x, y, bytes }: Reply): void {
    const { machine, env } = this.#host;
    const address = formatAddress(x);
    const datagram = { sport: id, dport: Number(y), data: bytes };
    if (address === EVERY_MACHINE) {
      for (const node of machine.names)
        if (node !== env.id) machine.service(udp).send(node, { ...datagram, isBroadcast: true });
      return;
    }
    const node = this.#hosts.machineAt(address);
    if (node !== undefined) return machine.service(udp).send(node, { ...datagram, isConnected: a === 1 });
    const isQuery = address === NAME_SERVER && datagram.dport === DNS_PORT;
    const answer = isQuery ? answerQuery(bytes, machine, this.#lookUps) : undefined;
    if (answer === undefined) return;
    if (answer.unknownName !== undefined) env.observer.point("dns.unknown", { name: answer.unknownName });
    const request: Request = { type: "datagram", id, x, y, bytes: answer.bytes };
    if (answer.delayMs === 0) this.#host.request(request);
    else this.#deliverLater(request, answer.delayMs);
  }
}

/** A listener is full with one connection more than its backlog. */
function changeQueue(queue: AcceptQueue, change: Partial<Pick<AcceptQueue, "places" | "used">>): void {
  Object.assign(queue, change);
  queue.listener.backlog = queue.places - 1 - queue.used;
}

/** @param open  Opens the port, and returns a function that closes it. */
function usePort(ports: Map<number, OpenPort>, number: number, open: () => () => void): void {
  const port = ports.get(number) ?? { users: 0, close: open() };
  port.users++;
  ports.set(number, port);
}

function releasePort(ports: Map<number, OpenPort>, number: number): void {
  const port = ports.get(number);
  if (port === undefined || --port.users > 0) return;
  ports.delete(number);
  port.close();
}

export function parseAddress(dotted: string): number {
  return dotted.split(".").reduce((sum, part) => sum * 256 + Number(part), 0);
}

function formatAddress(address: bigint): string {
  return [24, 16, 8, 0].map((shift) => (Number(address) >>> shift) & 255).join(".");
}
