import type { Timer } from "../../../../system/ports/timers.ts";
import type { NodeProcess } from "../node-process.ts";

/** Limit on the delay of a message to another thread or process, ms. */
const LATENCY_MS_MAX = 1;

/** Queue of messages for one thread. Each message gets an event of its own; their order is kept. */
export class Inbox<Message = unknown> {
  readonly #queue: Message[] = [];
  /** Index of the next message. */
  #head = 0;
  #reader: { readonly thread: NodeProcess; readonly timer: Timer } | undefined;

  get size(): number {
    return this.#queue.length - this.#head;
  }

  /** Delivers waiting and later messages in events of a thread. They do not keep it alive. */
  start(thread: NodeProcess, receive: (message: Message) => void): void {
    this.stop();
    const deliver = (): void => {
      const next = this.take();
      if (this.size > 0) timer.arm(0);
      if (next !== undefined) receive(next.message);
    };
    const timer = thread.loop.backgroundTimers.create("message", thread.contexts.carry(deliver));
    this.#reader = { thread, timer };
    if (this.size > 0) timer.arm(0);
  }

  /** Keeps further messages until the next {@link start}. */
  stop(): void {
    this.#reader?.timer.cancel();
    this.#reader = undefined;
  }

  /** @param sender  A message from another thread takes a time that the seed decides. */
  put(message: Message, sender: NodeProcess): void {
    this.#queue.push(message);
    if (this.#reader === undefined || this.#reader.timer.isArmed) return;
    const { thread, timer } = this.#reader;
    timer.arm(thread === sender ? 0 : sender.scheduler.random.integer(0, LATENCY_MS_MAX));
  }

  /** Removes the next message. */
  take(): { readonly message: Message } | undefined {
    if (this.size === 0) return undefined;
    const message = this.#queue[this.#head++] as Message;
    if (this.#head * 2 >= this.#queue.length) {
      this.#queue.splice(0, this.#head);
      this.#head = 0;
    }
    return { message };
  }
}
