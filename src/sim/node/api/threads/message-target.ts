import { EventEmitter } from "node:events";

type Listener = (value?: unknown) => void;
type WebListener = ((event: object) => void) | { handleEvent(event: object): void };

/** Base of ports and channels. Listeners of `on` receive the value, and those of `addEventListener` an event. */
export class MessageTarget extends EventEmitter {
  onmessageerror: unknown = null;
  /** Ports that came with the message which is being emitted. */
  protected ports: readonly object[] = [];
  readonly #wrappers = new Map<string, Map<WebListener, Listener>>();
  #onmessage: WebListener | null = null;

  get onmessage(): WebListener | null {
    return this.#onmessage;
  }
  set onmessage(listener: WebListener | null) {
    if (this.#onmessage !== null) this.removeEventListener("message", this.#onmessage);
    this.#onmessage = typeof listener === "function" ? listener : null;
    if (this.#onmessage !== null) this.addEventListener("message", this.#onmessage);
  }

  addEventListener(type: string, listener: WebListener, options?: { once?: boolean; signal?: AbortSignal }): void {
    const wrappers = this.#wrappers.get(type) ?? new Map<WebListener, Listener>();
    if (wrappers.has(listener) || options?.signal?.aborted === true) return;
    const remove = (): void => this.removeEventListener(type, listener);
    const wrapper: Listener = (data) => {
      if (options?.once === true) remove();
      const event = this.toEvent(type, data);
      if (typeof listener === "function") listener.call(this, event);
      else listener.handleEvent(event);
    };
    this.#wrappers.set(type, wrappers.set(listener, wrapper));
    options?.signal?.addEventListener("abort", remove);
    this.on(type, wrapper);
  }

  /** The event for a value that is emitted. */
  protected toEvent(type: string, data: unknown): object {
    return { type, data, ports: this.ports, target: this, currentTarget: this, origin: "", source: null };
  }

  removeEventListener(type: string, listener: WebListener): void {
    const wrapper = this.#wrappers.get(type)?.get(listener);
    this.#wrappers.get(type)?.delete(listener);
    if (wrapper !== undefined) this.off(type, wrapper);
  }
}
