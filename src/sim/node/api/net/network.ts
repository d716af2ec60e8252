import { isIP } from "node:net";
import { FaultlineError } from "../../../../system/ports/errors.ts";
import type { NodeId } from "../../../../system/ports/node-id.ts";
import type { EventLoop } from "../event-loop.ts";
import type { NodeProcess } from "../node-process.ts";
import { Hosts, LOCAL } from "../../../tcp/hosts.ts";
import { tcp, type TcpStack } from "../../../tcp/tcp-stack.ts";
import type { Timers } from "../../../../system/ports/timers.ts";

/** Objects shared by the sockets of one process. */
export class Network {
  readonly id: NodeId;
  readonly tcp: TcpStack;
  readonly hosts: Hosts;
  readonly loop: EventLoop;

  readonly #process: NodeProcess;
  static readonly #known = new WeakMap<NodeProcess, Network>();

  private constructor(process: NodeProcess) {
    const { id, machine } = process.env;
    if (machine === undefined)
      throw new FaultlineError("NO_MACHINE", `"${id}" has no machine that could open a connection.`, { node: id });
    this.#process = process;
    this.id = id;
    this.loop = process.loop;
    this.tcp = machine.service(tcp);
    this.hosts = Hosts.of(machine.names);
  }

  /** Returns the network of a process. The first call in a cluster enables TCP on all machines. */
  static of(process: NodeProcess): Network {
    const network = Network.#known.get(process) ?? new Network(process);
    Network.#known.set(process, network);
    return network;
  }

  /** Timers of the process. */
  get timers(): Timers {
    return this.#process.env.timers;
  }

  get address(): string {
    return this.hosts.addressOf(this.id) as string;
  }

  /** Resolves a name to its current addresses; none for an unknown name. */
  lookUp(name: string): string[] {
    const local = LOCAL.get(name.toLowerCase());
    if (local !== undefined) return [local];
    const { machine, observer } = this.#process.env;
    const ids = machine?.resolveAll(name) ?? [];
    if (ids.length === 0) observer.point("dns.unknown", { name });
    return ids.flatMap((id) => this.hosts.addressOf(id) ?? []);
  }

  /** Runs work in a separate event, when the name servers have answered a query for this name, or have failed. */
  afterQuery(name: unknown, work: (hasFailed: boolean) => void): void {
    const isQuery = typeof name === "string" && name !== "" && isIP(name) === 0 && !LOCAL.has(name.toLowerCase());
    const { delayMs = 0, fails = false } = (isQuery ? this.#process.env.machine?.beginLookUp?.(name) : undefined) ?? {};
    const answer = (): void => work(fails);
    if (delayMs === 0) this.soon(answer);
    else this.timers.create("dns query", this.carry(answer)).arm(delayMs);
  }

  /** Machine with this address. An unknown address gives a machine that never answers. */
  machineAt(address: string): NodeId {
    return isLoopback(address)
      ? this.id
      : (this.hosts.machineAt(address.replace("::ffff:", "")) ?? (address as NodeId));
  }

  /** Runs work in a separate event at the current time, like `setImmediate`. */
  soon(work: () => void): void {
    const complete = this.loop.beginRequest();
    const bound = this.carry(work);
    this.tcp.env.wake(() => {
      complete();
      bound();
    });
  }

  /** Binds work to the current `AsyncLocalStorage` context, as Node.js does for the callbacks of a handle. */
  carry(work: () => void): () => void {
    return this.#process.contexts.carry(work);
  }
}

/** True if an address means the machine itself: 127.0.0.0/8, `::1`, and the unspecified ones. */
export function isLoopback(address: string): boolean {
  return address.startsWith("127.") || ["::1", "0.0.0.0", "::", "::ffff:127.0.0.1"].includes(address);
}
