import type { ProcessTimer } from "../../../../ports/scheduler.ts";
import type { NodeProcess } from "../node-process.ts";

/** Delay of a message to another thread or process, µs. */
const LATENCY_US = { min: 20, max: 500 };

interface Entry<Message> {
  readonly message: Message;
  /** Virtual time of its arrival, µs. */
  readonly dueUs: number;
}

/** Queue of messages for one thread. Each message gets an event of its own; their order is kept. */
export class Inbox<Message = unknown> {
  readonly #queue: Entry<Message>[] = [];
  /** Index of the next message. */
  #head = 0;
  #reader: { readonly thread: NodeProcess; readonly timer: ProcessTimer } | undefined;

  get size(): number {
    return this.#queue.length - this.#head;
  }

  /** Delivers waiting and later messages in events of a thread. They do not keep it alive. */
  start(thread: NodeProcess, receive: (message: Message) => void): void {
    this.stop();
    const deliver = (): void => {
      const next = this.take();
      if (next !== undefined) receive(next.message);
    };
    const timer = thread.loop.backgroundTimers.create("message", thread.contexts.carry(deliver)) as ProcessTimer;
    this.#reader = { thread, timer };
    this.#arm();
  }

  /** Keeps further messages until the next {@link start}. */
  stop(): void {
    this.#reader?.timer.cancel();
    this.#reader = undefined;
  }

  /** @param sender  A message from another thread takes a time that the seed decides. */
  put(message: Message, sender: NodeProcess): void {
    const { scheduler } = sender;
    const latencyUs = this.#reader?.thread === sender ? 0 : scheduler.random.integer(LATENCY_US.min, LATENCY_US.max);
    this.#queue.push({ message, dueUs: scheduler.now() + latencyUs });
    if (this.size === 1) this.#arm();
  }

  /** Removes the next message, even if it is still on its way. */
  take(): { readonly message: Message } | undefined {
    const next = this.#queue[this.#head];
    if (next === undefined) return undefined;
    if (++this.#head * 2 >= this.#queue.length) {
      this.#queue.splice(0, this.#head);
      this.#head = 0;
    }
    this.#arm();
    return { message: next.message };
  }

  #arm(): void {
    if (this.#reader === undefined) return;
    const { thread, timer } = this.#reader;
    const next = this.#queue[this.#head];
    if (next === undefined) timer.cancel();
    else timer.armMicros(Math.max(0, next.dueUs - thread.scheduler.now()));
  }
}
