import {
  UDP_DATAGRAM,
  type MachineEnv,
  type MachineService,
  type ServiceDefinition,
} from "../../../../system/ports/machine.ts";
import type { NodeId } from "../../../../system/ports/node-id.ts";
import type { Message } from "../../../../system/ports/transport.ts";
import { EphemeralPorts } from "../../../tcp/ephemeral-ports.ts";

/** Buffer for a process that does not read (`rmem_default` of Linux), and the minimum size counted for a datagram. */
const BUFFER = 212_992;
const DATAGRAM_MIN = 768;

export interface Datagram {
  readonly from: NodeId;
  readonly port: number;
  /** Its bytes as latin1 text, one character a byte. */
  readonly data: string;
  readonly isBroadcast?: boolean;
}

/** A bound port with its receive queue. */
export class UdpPort {
  readonly port: number;
  /** Called in an event of the process when a datagram is queued. */
  onReady: (() => void) | undefined;
  /** True after a peer reported a closed port, until the process has seen it. */
  isRefused = false;
  readonly #queue: Datagram[] = [];
  #bytes = 0;

  constructor(port: number) {
    this.port = port;
  }

  /** @returns false if the buffer is full and the datagram is dropped. */
  put(datagram: Datagram): boolean {
    const bytes = costOf(datagram);
    if (this.#bytes + bytes > BUFFER) return false;
    this.#bytes += bytes;
    this.#queue.push(datagram);
    return true;
  }

  take(): Datagram | "ECONNREFUSED" | undefined {
    if (this.isRefused) {
      this.isRefused = false;
      return "ECONNREFUSED";
    }
    const datagram = this.#queue.shift();
    if (datagram !== undefined) this.#bytes -= costOf(datagram);
    return datagram;
  }
}

function costOf({ data }: Datagram): number {
  return Math.max(DATAGRAM_MIN, data.length);
}

/** UDP of one machine: the network's own datagrams, with ports. */
export class UdpStack implements MachineService {
  readonly env: MachineEnv;
  readonly #open = new Map<number, UdpPort>();
  readonly #ports: EphemeralPorts;

  constructor(env: MachineEnv) {
    this.env = env;
    this.#ports = new EphemeralPorts(env.random);
  }

  /** @param port  0 for an ephemeral port. */
  bind(port: number): UdpPort | "EADDRINUSE" {
    const given = port === 0 ? this.#ports.next((port) => !this.#open.has(port)) : port;
    if (given === undefined || this.#open.has(given)) return "EADDRINUSE";
    const opened = new UdpPort(given);
    this.#open.set(given, opened);
    return opened;
  }

  close({ port }: UdpPort): void {
    this.#open.delete(port);
  }

  /** Only a connected socket learns of a closed port, so only its datagrams get the answer of ICMP. */
  send(
    to: NodeId,
    datagram: { sport: number; dport: number; data: string; isConnected?: boolean; isBroadcast?: boolean },
  ): void {
    this.env.send(to, { type: UDP_DATAGRAM, ...datagram });
  }

  /** {@link MachineService} */
  receive(from: NodeId, message: Message): void {
    const sport = message["sport"] as number;
    const dport = message["dport"] as number;
    const open = this.#open.get(dport);
    if (open === undefined) {
      if (message["isConnected"] === true) this.env.send(from, { type: "udp.unreachable", sport: dport, dport: sport });
      return;
    }
    if (message.type === UDP_DATAGRAM) {
      const isBroadcast = message["isBroadcast"] === true;
      if (!open.put({ from, port: sport, data: message["data"] as string, isBroadcast })) return;
    } else if (open.isRefused) return;
    else open.isRefused = true;
    this.env.wake(() => open.onReady?.());
  }

  /** {@link MachineService} */
  onProcessEnd(): void {
    this.#open.clear();
  }
}

/** The key with which a program gets its machine's UDP stack from `Machine.service`. */
export const udp: ServiceDefinition<UdpStack> = {
  protocol: "udp",
  start: (env) => new UdpStack(env),
};
