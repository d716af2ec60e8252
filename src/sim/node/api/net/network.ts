import { isIP } from "node:net";
import { FaultlineError } from "../../../../ports/errors.ts";
import type { LookUp } from "../../../../ports/machine.ts";
import type { NodeId } from "../../../../ports/node-id.ts";
import { refuse, sandbox } from "../../patches/sandbox.ts";
import type { EventLoop } from "../event-loop.ts";
import type { NodeProcess } from "../node-process.ts";
import type { ProcessWatcher } from "../process-watcher.ts";
import { Hosts, LOCAL } from "../../../tcp/hosts.ts";
import { tcp, type TcpStack } from "../../../tcp/tcp-stack.ts";
import type { Timers } from "../../../../ports/timers.ts";
import { UnixSockets } from "./unix-sockets.ts";

/** Bytes of a stream in one Ethernet frame. Simulated segments are larger, as with segmentation offload. */
const ETHERNET_MSS = 1_448;
const CUT_ONE_IN = 3;
const SHARED_SOCKET_ADVICE =
  "A node can only use sockets that it has opened in this run. Create the client, pool or agent when the node starts, and not in a variable that nodes or runs share.";

/** Objects shared by the sockets of one process. */
export class Network {
  readonly id: NodeId;
  readonly tcp: TcpStack;
  readonly hosts: Hosts;
  readonly loop: EventLoop;
  /** For each write that waits for the send buffer, a function that drops its rest. */
  readonly blockedWrites = new Set<() => void>();
  /** Receives each `net.Socket` that begins to connect. */
  onConnect: ((socket: { destroy(): unknown }) => void) | undefined;

  readonly #process: NodeProcess;
  #unixSockets: UnixSockets | undefined;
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
    process.onEnd.push(() => {
      for (const drop of this.blockedWrites) drop();
    });
  }

  /** Returns the network of a process. The first call in a cluster enables TCP on all machines. */
  static of(process: NodeProcess): Network {
    const network = Network.#known.get(process) ?? new Network(process);
    Network.#known.set(process, network);
    return network;
  }

  get unixSockets(): UnixSockets {
    return (this.#unixSockets ??= new UnixSockets(this.#process));
  }

  /** Timers of the process. */
  get timers(): Timers {
    return this.#process.env.timers;
  }

  get watcher(): ProcessWatcher | undefined {
    return this.#process.contexts.watcher;
  }

  get address(): string {
    return this.hosts.addressOf(this.id) as string;
  }

  /**
   * Ends the run if a socket of this network is used by another node, or in another run. Its bytes would leave from the wrong machine,
   * past every fault on the caller.
   *
   * @param call  The method that the program has called, such as `write`.
   */
  checkUse(call: string): void {
    if (sandbox.node === undefined) return;
    const isOtherRun = this.#isOfOtherRun();
    if (sandbox.node === this.id && !isOtherRun) return;
    throw refuse(
      `${call} on a socket of node "${this.id}"${isOtherRun ? " in another run" : ""}`,
      SHARED_SOCKET_ADVICE,
    );
  }

  /** As {@link checkUse}, but a program may close a socket that is left over from another run. */
  checkClose(call: string): void {
    if (!this.#isOfOtherRun()) this.checkUse(call);
  }

  #isOfOtherRun(): boolean {
    const run = sandbox.shims?.run;
    return run !== undefined && run !== this.#process.run;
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
    this.#awaitWithRetry(name, this.#beginLookUp(name), work);
  }

  /** As {@link afterQuery}, for `getaddrinfo`, which blocks a thread of the pool. */
  afterLookUp(name: unknown, work: (hasFailed: boolean) => void): void {
    const { pool } = this.#process;
    // A query that waits for a thread meets the network as it is then, perhaps after the end of a fault.
    const lookUp = isQuery(name) && pool.isFullForLookUps ? undefined : this.#beginLookUp(name);
    if (lookUp?.delayUs === 0) return this.#await(lookUp, work);
    pool.occupyForLookUp((release) => {
      this.#awaitWithRetry(name, lookUp ?? this.#beginLookUp(name), (hasFailed) => {
        release();
        work(hasFailed);
      });
    });
  }

  #beginLookUp(name: unknown): LookUp {
    return (isQuery(name) ? this.#process.env.machine?.beginLookUp?.(name) : undefined) ?? { delayUs: 0, fails: false };
  }

  #awaitWithRetry(name: unknown, first: LookUp, work: (hasFailed: boolean) => void): void {
    const { retryUs } = first;
    if (retryUs === undefined) return this.#await(first, work);
    this.#await({ delayUs: retryUs, fails: true }, () => {
      const second = this.#beginLookUp(name);
      this.#await(second.fails ? { delayUs: first.delayUs - retryUs, fails: true } : second, work);
    });
  }

  #await({ delayUs, fails }: LookUp, work: (hasFailed: boolean) => void): void {
    const answer = (): void => work(fails);
    if (delayUs === 0) this.soon(answer);
    else this.loop.createCompletion("dns query", this.#process.contexts.carry(answer, "wait")).armMicros(delayUs);
  }

  /** Performs a system call at the time of the process's own clock. */
  inTurn(effect: () => void): void {
    this.#process.scheduler.inTurn(effect);
  }

  /** Draws the length of one read from a connection to another machine. The rest is still on the wire. */
  drawReadLength(available: number): number {
    if (available <= ETHERNET_MSS) return available;
    const { random } = this.#process.scheduler;
    if (random.integer(1, CUT_ONE_IN) !== 1) return available;
    return ETHERNET_MSS * random.integer(1, Math.ceil(available / ETHERNET_MSS) - 1);
  }

  /** Machine with this address. An unknown address gives a machine that never answers. */
  machineAt(address: string): NodeId {
    return isLoopback(address) ? this.id : (this.hosts.machineAt(address.replace("::ffff:", "")) ?? address);
  }

  /** Reports a connect that does not leave the look-up of its host to Node.js. */
  noteOwnAddress(host: string): void {
    const { machine } = this.#process.env;
    const to = isIP(host) === 0 ? machine?.names.find((name) => name === host) : this.machineAt(host);
    if (to !== undefined) machine?.noteAside?.({ type: "own-address", to });
  }

  /** The machine and the port that a connection reaches. */
  route(address: string, port: number): [NodeId, number] {
    const to = isLoopback(address) ? this.tcp.forwarded[port] : undefined;
    if (to === undefined) return [this.machineAt(address), port];
    const ids = this.#process.env.machine?.resolveAll(to.host) ?? [];
    return [ids.includes(this.id) ? this.id : (ids[0] ?? to.host), to.port];
  }

  /** Runs work in a separate event at the current time, like `setImmediate`. */
  soon(work: () => void): void {
    const complete = this.loop.beginRequest();
    const bound = this.#process.contexts.carry(work, "wait");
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

/** True if only the name servers can resolve this. */
function isQuery(name: unknown): name is string {
  return typeof name === "string" && name !== "" && isIP(name) === 0 && !LOCAL.has(name.toLowerCase());
}

/** True if an address means the machine itself: 127.0.0.0/8, `::1`, and the unspecified ones. */
export function isLoopback(address: string): boolean {
  return address.startsWith("127.") || ["::1", "0.0.0.0", "::", "::ffff:127.0.0.1"].includes(address);
}

/** The address to which a connection within one machine leads. */
export function normalizeAddress(address: string): string {
  return { "0.0.0.0": "127.0.0.1", "::": "::1" }[address] ?? address.replace("::ffff:", "");
}
