import type { LoopSource } from "../event-loop.ts";
import type { NodeProcess } from "../node-process.ts";
import { Inbox } from "./inbox.ts";
import { MessageTarget } from "./message-target.ts";

/** A cloned value. It becomes a message when a thread adopts the ports in it. */
export interface Parcel {
  readonly value: unknown;
  readonly ports: readonly MessagePort[];
}

/** `"close"` follows the last parcel. */
type PortInbox = Inbox<Parcel | "close">;

/** Returns both ends of a new channel. */
export function createChannel(first: NodeProcess, second = first): [MessagePort, MessagePort] {
  const a: PortInbox = new Inbox();
  const b: PortInbox = new Inbox();
  return [new MessagePort(first, { inbox: a, peer: b }), new MessagePort(second, { inbox: b, peer: a })];
}

/** `MessagePort` on virtual time. */
export class MessagePort extends MessageTarget {
  #thread: NodeProcess;
  /** `undefined` after `close` or a transfer. */
  #ends: { readonly inbox: PortInbox; readonly peer: PortInbox } | undefined;
  #hasRef = false;
  readonly #source: LoopSource;

  constructor(thread: NodeProcess, ends: { readonly inbox: PortInbox; readonly peer: PortInbox } | undefined) {
    super();
    this.#thread = thread;
    this.#ends = ends;
    const hasRef = (): boolean => this.#hasRef;
    this.#source = {
      get keepsLoopAlive() {
        return hasRef();
      },
      close: () => this.close(),
    };
    thread.loop.add(this.#source);
    this.on("newListener", (type: string) => {
      if (type === "message" && this.listenerCount(type) === 0) this.ref().start();
      else if (type === "close" && this.#ends?.inbox.size === 0) this.start();
    });
    this.on("removeListener", (type: string) => {
      if (type === "message" && this.listenerCount(type) === 0) this.unref().#ends?.inbox.stop();
    });
  }

  /** Clones a value as `structuredClone` does, and moves the ports of the transfer list into the copy. */
  static pack(sender: NodeProcess, value: unknown, transfers: readonly unknown[] = []): Parcel {
    const moved = transfers.filter((one) => one instanceof MessagePort);
    const transfer = transfers.filter((one) => !(one instanceof MessagePort)) as ArrayBuffer[];
    // The copy of each port is an empty object, which is then replaced.
    const marks = moved.map(() => ({}));
    const marked = moved.length === 0 ? value : replaceAll(value, new Map(moved.map((port, i) => [port, marks[i]])));
    const [copy, copiedMarks] = sender.outside(() => structuredClone([marked, marks] as const, { transfer }));
    const ports = moved.map((port) => new MessagePort(sender, port.#detach()));
    if (ports.length === 0) return { value: copy, ports };
    return { value: replaceAll(copy, new Map(copiedMarks.map((mark, i) => [mark, ports[i]]))), ports };
  }

  /** @returns the value of a parcel, whose ports now belong to the receiver. */
  static unpack(receiver: NodeProcess, { value, ports }: Parcel): unknown {
    for (const port of ports) {
      port.#thread.loop.remove(port.#source);
      port.#thread = receiver;
      receiver.loop.add(port.#source);
    }
    return value;
  }

  /** `receiveMessageOnPort` */
  static receive(port: MessagePort): { message: unknown } | undefined {
    const next = port.#ends?.inbox.take()?.message;
    if (next === "close") port.close();
    return typeof next === "object" ? { message: MessagePort.unpack(port.#thread, next) } : undefined;
  }

  postMessage(value: unknown, options?: readonly unknown[] | { readonly transfer?: readonly unknown[] } | null): void {
    const transfers =
      Symbol.iterator in Object(options) ? options : (options as { transfer?: unknown } | null)?.transfer;
    const parcel = MessagePort.pack(this.#thread, value, [...((transfers ?? []) as Iterable<unknown>)]);
    this.#ends?.peer.put(parcel, this.#thread);
  }

  start(): void {
    this.#ends?.inbox.start(this.#thread, (parcel) => {
      if (parcel === "close") {
        this.close();
        return;
      }
      this.ports = parcel.ports;
      this.emit("message", MessagePort.unpack(this.#thread, parcel));
    });
  }

  close(onClosed?: () => void): void {
    if (onClosed !== undefined) this.once("close", onClosed);
    const ends = this.#detach();
    if (ends === undefined) return;
    ends.peer.put("close", this.#thread);
    this.#thread.timers.soon(() => this.emit("close"));
  }

  ref(): this {
    this.#hasRef = true;
    return this;
  }
  unref(): this {
    this.#hasRef = false;
    return this;
  }
  hasRef(): boolean {
    return this.#hasRef;
  }

  #detach(): { readonly inbox: PortInbox; readonly peer: PortInbox } | undefined {
    const ends = this.#ends;
    this.#ends = undefined;
    ends?.inbox.stop();
    this.#thread.loop.remove(this.#source);
    return ends;
  }
}

/** Copies the plain objects, arrays, maps and sets of a value, with replacements for some objects in them. */
function replaceAll(value: unknown, replacements: Map<unknown, unknown>): unknown {
  if (replacements.has(value)) return replacements.get(value);
  if (typeof value !== "object" || value === null) return value;
  const replace = (member: unknown): unknown => replaceAll(member, replacements);
  // Each copy is registered before its members, for cycles.
  const register = <Copy>(copy: Copy): Copy => (replacements.set(value, copy), copy);
  if (value instanceof Map) {
    const copy = register(new Map<unknown, unknown>());
    for (const [key, member] of value) copy.set(replace(key), replace(member));
    return copy;
  }
  if (value instanceof Set) {
    const copy = register(new Set<unknown>());
    for (const member of value) copy.add(replace(member));
    return copy;
  }
  if (!Array.isArray(value) && Object.prototype.toString.call(value) !== "[object Object]") return value;
  const copy = register(Array.isArray(value) ? [] : {});
  for (const [key, member] of Object.entries(value)) Reflect.set(copy, key, replace(member));
  return copy;
}
