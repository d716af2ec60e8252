import type { NodeEnv, NodeId } from "../../ports/node.ts";
import type { IsolationService } from "../../ports/services.ts";
import type { Timers } from "../../ports/timers.ts";
import type { Message, Transport } from "../../ports/transport.ts";
import type { IsolationReply } from "./protocol.ts";

/** Time limit for an answer of the device. */
const ANSWER_MS = 500;

/** {@link IsolationService} by messages to an isolation device. No answer in 500 ms counts as not confirmed. */
export class RemoteIsolation implements IsolationService {
  readonly #device: NodeId;
  readonly #transport: Transport;
  readonly #timers: Timers;
  readonly #waiting = new Map<number, (isConfirmed: boolean) => void>();
  #nextId = 1;

  constructor(options: { device: NodeId; transport: Transport; timers: Timers }) {
    this.#device = options.device;
    this.#transport = options.transport;
    this.#timers = options.timers;
  }

  isolate(target: NodeId, epoch: number): Promise<{ readonly isConfirmed: boolean }> {
    return new Promise((resolve) => {
      const id = this.#nextId++;
      const timeout = this.#timers.create("isolation answer", () => {
        this.#waiting.delete(id);
        resolve({ isConfirmed: false });
      });
      this.#waiting.set(id, (isConfirmed) => {
        timeout.cancel();
        resolve({ isConfirmed });
      });
      timeout.arm(ANSWER_MS);
      this.#transport.send(this.#device, { type: "isolation.request", id, action: "isolate", target, epoch });
    });
  }

  /** Asks to be let back: sent by a host that is fenced. Not answered for; ask again. */
  release(target: NodeId, epoch: number): void {
    this.#transport.send(this.#device, {
      type: "isolation.request",
      id: this.#nextId++,
      action: "release",
      target,
      epoch,
    });
  }

  receive(from: NodeId, message: Message): void {
    const reply = message as IsolationReply;
    if (from !== this.#device) return;
    this.#waiting.get(reply.id)?.(reply.isConfirmed);
    this.#waiting.delete(reply.id);
  }
}

/** An {@link IsolationService} that may be asked by messages: its answers are for {@link receive}. */
export type Isolation = IsolationService & { receive?(from: NodeId, message: Message): void };

/** The device that settings call `name`: a node of a scenario, or under `runLive` what its `services` have. */
export function isolationOf(env: Pick<NodeEnv, "services" | "transport" | "timers">, name: string): Isolation {
  const { services, transport, timers } = env;
  return services?.isolation(name) ?? new RemoteIsolation({ device: name, transport, timers });
}
