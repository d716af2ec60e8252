import type { LoopSource } from "../event-loop.ts";
import type { NodeProcess } from "../node-process.ts";
import type { Shim, Shims } from "../shim.ts";
import { Inbox } from "./inbox.ts";
import { createChannel, MessagePort } from "./message-port.ts";
import { MessageTarget } from "./message-target.ts";
import { ThreadGroup } from "./thread-group.ts";

/** `MessageChannel` and `BroadcastChannel`. They reach the threads of one process, and no other node. */
export function messageChannels(thread: NodeProcess): Shims {
  const messageChannel: Shim = () => {
    const [port1, port2] = createChannel(thread);
    return { port1, port2 };
  };
  const broadcastChannel: Shim = (args, original) =>
    // Node.js rejects a call without a name.
    args.length === 0 ? original() : new BroadcastChannel(thread, String(args[0]));
  return {
    "new MessageChannel": messageChannel,
    "new node:worker_threads.MessageChannel": messageChannel,
    "new BroadcastChannel": broadcastChannel,
    "new node:worker_threads.BroadcastChannel": broadcastChannel,
    "node:worker_threads.receiveMessageOnPort": ([port], original) => {
      if (port instanceof BroadcastChannel) return BroadcastChannel.receive(port);
      return port instanceof MessagePort ? MessagePort.receive(port) : original(port);
    },
    "node:worker_threads.getEnvironmentData": ([key]) => ThreadGroup.of(thread).environmentData.get(key),
    "node:worker_threads.setEnvironmentData": ([key, value]) => {
      ThreadGroup.of(thread).environmentData.set(key, value);
    },
  };
}

class BroadcastChannel extends MessageTarget {
  readonly name: string;
  readonly #thread: NodeProcess;
  readonly #inbox = new Inbox();
  readonly #channels: ThreadGroup["channels"];
  readonly #source = { keepsLoopAlive: true as boolean, close: () => this.close() } satisfies LoopSource;

  constructor(thread: NodeProcess, name: string) {
    super();
    this.name = name;
    this.#thread = thread;
    this.#channels = ThreadGroup.of(thread).channels.set(this.#inbox, name);
    this.#inbox.start(thread, (message) => this.emit("message", super.toEvent("message", message)));
    thread.loop.add(this.#source);
  }

  /** It is no `EventEmitter` in Node.js, so `events.once` gets the event too. */
  protected override toEvent(_type: string, event: unknown): object {
    return event as object;
  }

  static receive(channel: BroadcastChannel): { readonly message: unknown } | undefined {
    return channel.#inbox.take();
  }

  postMessage(value: unknown): void {
    if (!this.#channels.has(this.#inbox)) throw new DOMException("BroadcastChannel is closed.", "InvalidStateError");
    for (const [inbox, name] of this.#channels)
      if (name === this.name && inbox !== this.#inbox)
        inbox.put(MessagePort.pack(this.#thread, value).value, this.#thread);
  }

  close(): void {
    this.#channels.delete(this.#inbox);
    this.#inbox.stop();
    this.#thread.loop.remove(this.#source);
  }

  ref(): this {
    this.#source.keepsLoopAlive = true;
    return this;
  }
  unref(): this {
    this.#source.keepsLoopAlive = false;
    return this;
  }
}
