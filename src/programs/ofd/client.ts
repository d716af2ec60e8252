import {
  OfdError,
  type OfdAcceptance,
  type OfdErrorCode,
  type OfdPort,
  type OfdRegistration,
} from "../../ports/ofd.ts";
import type { NodeId, NodeEnv } from "../../ports/node.ts";
import type { Timer } from "../../ports/timers.ts";
import type { OfdReply, OfdRequest } from "./protocol.ts";

export interface SimOfdClientOptions extends Pick<NodeEnv, "transport" | "timers" | "random"> {
  readonly server: NodeId;
  /**
   * Receives the stamp of every answer as text, before its call settles, and also of late answers. Not needed by a
   * program that receives the stamps of all messages in one place.
   */
  readonly onStamp?: (hlc: string) => void;
  /** First pause after which a request is sent again, doubled up to 1,600 ms, integer ms ≥ 1. Default 200: TCP's shortest on Linux. */
  readonly resendMs?: number;
}

const RESEND_MS_MAX = 1_600;

interface Call {
  readonly key: string;
  resolve(acceptance: OfdAcceptance): void;
  reject(reason: unknown): void;
}

/**
 * An {@link OfdPort} that sends simulated messages to an {@link ofdServer}. It hides loss and duplication as TCP would,
 * but has no connection, so it cannot detect that the server is down. Without an answer, a call waits until its signal
 * aborts, and rejects with the signal's reason. A live client may also fail at once, with `OFD_UNAVAILABLE` or
 * `OFD_LOST`.
 */
export class SimOfdClient implements OfdPort {
  readonly #options: SimOfdClientOptions;
  readonly #session: string;
  readonly #calls = new Map<number, Call>();
  #nextId = 1;

  constructor(options: SimOfdClientOptions) {
    this.#options = options;
    this.#session = options.random.uint32().toString(16).padStart(8, "0");
    options.transport.subscribe((from, message) => {
      if (from === options.server && message.type === "ofd.reply") this.#receive(message as OfdReply);
    });
  }

  register(
    registration: OfdRegistration,
    { signal, hlc }: { readonly signal: AbortSignal; readonly hlc: string },
  ): Promise<OfdAcceptance> {
    return new Promise((resolve, reject) => {
      signal.throwIfAborted();
      const { key, posId, payload, receiptHlc, fencing } = registration;
      const content = { key, posId, payload, receiptHlc, fencing, hlc };
      const request = { type: "ofd.register" as const, session: this.#session, id: this.#nextId++, ...content };
      const timer = this.#resend({ ...request, isRepeat: true });
      const end = (): void => {
        this.#calls.delete(request.id);
        timer.cancel();
        signal.removeEventListener("abort", onAbort);
      };
      const fail: (reason: unknown) => void = reject;
      const onAbort = (): void => {
        end();
        fail(signal.reason);
      };
      signal.addEventListener("abort", onAbort, { once: true });
      this.#calls.set(request.id, {
        key,
        resolve: (acceptance) => {
          end();
          resolve(acceptance);
        },
        reject: (reason) => {
          end();
          fail(reason);
        },
      });
      const first: OfdRequest = { ...request, isRepeat: false };
      this.#options.transport.send(this.#options.server, first);
    });
  }

  /** Sends the same again and again, until the timer is cancelled. */
  #resend(request: OfdRequest): Timer {
    const { timers, transport, server, resendMs = 200 } = this.#options;
    let pauseMs = resendMs;
    const timer = timers.create("ofd answer", () => {
      transport.send(server, request);
      pauseMs = Math.min(pauseMs * 2, Math.max(resendMs, RESEND_MS_MAX));
      timer.arm(pauseMs);
    });
    timer.arm(pauseMs);
    return timer;
  }

  #receive({ session, id, error, reason, largest, isReplay, acceptedHlc, hlc }: OfdReply): void {
    this.#options.onStamp?.(hlc);
    const call = session === this.#session ? this.#calls.get(id) : undefined;
    if (call === undefined) return;
    if (error === "") call.resolve({ isReplay, hlc: acceptedHlc });
    else call.reject(new OfdError(error as OfdErrorCode, call.key, reason, largest === "" ? {} : { largest }));
  }
}
