import type { ClusterSettings } from "node:cluster";
import { EventEmitter } from "node:events";
import type { AddressInfo, Server } from "node:net";
import { deserialize, serialize } from "node:v8";
import { notSimulated } from "../../api/net/handle.ts";
import type { Subprocess } from "./subprocess.ts";

/** Only round-robin scheduling is simulated. */
export const SCHEDULING = { SCHED_NONE: 1, SCHED_RR: 2, schedulingPolicy: 2 };

/** The primary's end of the channel. It is called in events of the primary. */
export interface Primary {
  onState(state: "online" | "listening", ...args: unknown[]): void;
  onMessage(message: unknown): void;
  /** @param isPlanned  True after `worker.disconnect()`. */
  onDisconnect(isPlanned: boolean): void;
}

interface Channel {
  isConnected(): boolean;
  deliver(message: unknown): void;
}

/** `send(message, callback)` for one direction of a worker's channel. */
export function createSend(
  { serialization }: Pick<ClusterSettings, "serialization">,
  channel: Channel,
): (...args: unknown[]) => boolean {
  return (message, ...rest) => {
    if (typeof rest[0] === "object" && rest[0] !== null)
      throw notSimulated("node:cluster send", "a handle", "Let each worker listen on the port.");
    const callback = rest.find((arg) => typeof arg === "function");
    const isConnected = channel.isConnected();
    const error = isConnected ? null : Object.assign(new Error("Channel closed"), { code: "ERR_IPC_CHANNEL_CLOSED" });
    if (isConnected)
      channel.deliver(
        serialization === "advanced" ? deserialize(serialize(message)) : JSON.parse(JSON.stringify(message)),
      );
    if (callback !== undefined) process.nextTick(callback, error);
    return isConnected;
  };
}

interface ChildOptions {
  readonly id: number;
  readonly settings: ClusterSettings;
  readonly primary: Primary;
}

/** The worker's end of the channel, with its `node:cluster`. */
export class ClusterChild {
  readonly cluster: EventEmitter;
  readonly #subprocess: Subprocess;
  readonly #primary: Primary;
  readonly #worker;
  readonly #servers = new Set<Server>();
  /** The open channel keeps the worker alive. */
  readonly #channel = { keepsLoopAlive: true as boolean };

  constructor(subprocess: Subprocess, { id, settings, primary }: ChildOptions) {
    this.#subprocess = subprocess;
    this.#primary = primary;
    const isConnected = (): boolean => this.#channel.keepsLoopAlive;
    const deliver = (message: unknown): void => subprocess.toParent(() => primary.onMessage(message));
    const destroy = (): void => {
      this.#closeChannel(true);
      this.#worker.process?.exit(0);
    };
    this.#worker = Object.assign(new EventEmitter(), {
      id,
      process: undefined as NodeJS.Process | undefined,
      exitedAfterDisconnect: undefined as true | undefined,
      send: createSend(settings, { isConnected, deliver }),
      isConnected,
      isDead: () => false,
      disconnect: () => this.disconnect(),
      kill: destroy,
      destroy,
    });
    const role = { isPrimary: false, isMaster: false, isWorker: true, worker: this.#worker, ...SCHEDULING };
    this.cluster = Object.assign(new EventEmitter(), role);
    subprocess.node.loop.add(this.#channel);
    subprocess.node.beforeListen.push((server) => server.once("listening", () => this.#onListening(server)));
  }

  /** Gives the worker's `process` its channel. */
  connect(process: NodeJS.Process): void {
    const disconnect = (): void => this.#closeChannel(false);
    this.#worker.process = Object.assign(process, { send: this.#worker.send, disconnect, connected: true });
    this.#subprocess.toParent(() => this.#primary.onState("online"));
  }

  receive(message: unknown): void {
    this.#worker.emit("message", message);
    this.#worker.process?.emit("message", message, undefined);
  }

  /** @returns true if the worker handles the signal. */
  emitSignal(signal: string): boolean {
    return this.#worker.process?.emit(signal as NodeJS.Signals, signal as NodeJS.Signals) === true;
  }

  /** Closes the worker's servers, waits for their connections, and closes the channel. */
  disconnect(): void {
    this.#worker.exitedAfterDisconnect = true;
    const closed = [...this.#servers].map((server) => new Promise((done) => server.close(done)));
    void Promise.all(closed).then(() => this.#closeChannel(true));
  }

  #onListening(server: Server): void {
    this.#servers.add(server.once("close", () => this.#servers.delete(server)));
    const { address, port } = server.address() as AddressInfo;
    const where = { addressType: 4, address: address === "::" ? null : address, port };
    this.#subprocess.toParent(() => this.#primary.onState("listening", where));
  }

  /** A worker that loses its channel without `worker.disconnect()` exits. */
  #closeChannel(isPlanned: boolean): void {
    const { process } = this.#worker;
    if (process === undefined || !this.#channel.keepsLoopAlive) return;
    this.#channel.keepsLoopAlive = false;
    this.#subprocess.toParent(() => this.#primary.onDisconnect(isPlanned));
    Object.assign(process, { connected: false }).nextTick(() => {
      this.#worker.emit("disconnect");
      process.emit("disconnect");
      if (!isPlanned) process.exit(0);
    });
  }
}
