// The attempts of `autoSelectFamily`, for a name with several addresses. Node.js would make them with real handles and timers.

import type { Socket } from "node:net";
import { isIP } from "node:net";
import { toErrno } from "../linux.ts";

export class AddressAttempts {
  /** How long a silent address is tried, unless it is the last. */
  readonly timeoutMs: number;
  readonly #socket: Socket;
  readonly #port: number;
  readonly #addresses: readonly string[];
  readonly #errors: NodeJS.ErrnoException[] = [];

  constructor(socket: Socket, options: { addresses: readonly string[]; port: number; timeoutMs: number }) {
    this.#socket = socket;
    this.#addresses = options.addresses;
    this.#port = options.port;
    this.timeoutMs = options.timeoutMs;
    this.#noteAttempted();
  }

  get isLast(): boolean {
    return this.#errors.length === this.#addresses.length - 1;
  }

  /** The error of the socket after the last attempt. */
  get error(): Error {
    return Object.assign(new AggregateError(this.#errors), { code: this.#errors[0]?.code });
  }

  /** Ends the current attempt. @param code  Absent if its time is over. @returns the next address, if there is one. */
  fail(code: string | undefined): string | undefined {
    const address = this.#addresses[this.#errors.length] as string;
    const port = this.#port;
    const reason = code ?? "ETIMEDOUT";
    const facts = { errno: toErrno(reason), code: reason, syscall: "connect", address, port };
    const error = Object.assign(new Error(`connect ${reason} ${address}:${port}`), facts);
    this.#errors.push(error);
    if (code === undefined) this.#socket.emit("connectionAttemptTimeout", address, port, isIP(address));
    else this.#socket.emit("connectionAttemptFailed", address, port, isIP(address), error);
    const next = this.#addresses[this.#errors.length];
    if (next === undefined) return undefined;
    this.#noteAttempted();
    this.#socket.emit("connectionAttempt", next, port, isIP(next));
    return next;
  }

  #noteAttempted(): void {
    const attempted = this.#addresses.slice(0, this.#errors.length + 1).map((address) => `${address}:${this.#port}`);
    Reflect.set(this.#socket, "autoSelectFamilyAttemptedAddresses", attempted);
  }
}
