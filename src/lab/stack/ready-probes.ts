// Repeats the request of `ready: { request }` until a node answers it with success. As in Kubernetes, the request comes from outside
// the node, and a status from 200 to 399 is a success.
import type { SimWorld } from "../../sim/world.ts";
import type { ReadyRequest } from "../scenario/ready-schema.ts";
import type { ScriptAnswer } from "../scenario/script-schema.ts";
import type { ProbeClient } from "./probe-client.ts";

export class ReadyProbes {
  readonly #world: SimWorld;
  /** By node: the incarnation that has answered with success. */
  readonly #passed = new Map<string, number>();
  /** By node: the result of the last attempt. */
  readonly #failures = new Map<string, string>();

  readonly #client: ProbeClient;

  constructor(world: SimWorld, client: ProbeClient) {
    this.#client = client;
    this.#world = world;
  }

  /** Probes a port that the node has just opened, until its process is ready or has ended. */
  onListen(id: string, options: { port: number | undefined; check: ReadyRequest; onReady: () => void }): void {
    const { check, port = check.port, onReady } = options;
    if (port === undefined || port !== (check.port ?? port)) return;
    const world = this.#world;
    this.#client.start();
    const node = world.node(id);
    const { incarnation } = node;
    const isOpen = (): boolean =>
      node.incarnation === incarnation && node.state !== "down" && this.#passed.get(id) !== incarnation;
    const onAnswer = (answer: ScriptAnswer): void => {
      if (!isOpen()) return;
      if (answer.error === undefined && answer.status < 400) {
        this.#passed.set(id, incarnation);
        return onReady();
      }
      this.#failures.set(
        id,
        `on port ${port} last ${answer.error === undefined ? `got ${answer.status}` : `failed: ${answer.error}`}`,
      );
    };
    const attempt = (): void => {
      if (!isOpen()) return;
      this.#send(`http://${id}:${port}`, check, onAnswer);
      world.at(world.kernel.now + check.every, attempt);
    };
    world.at(world.kernel.now + check.every, attempt);
  }

  /** Continues "it was never ready:". */
  describe(id: string, { request, port }: ReadyRequest): string {
    const failure = this.#failures.get(id);
    return failure === undefined
      ? `it never answered ${request} on ${port === undefined ? "any port" : `port ${port}`}.`
      : `${request} ${failure}.`;
  }

  #send(origin: string, { request: written, timeout }: ReadyRequest, onAnswer: (answer: ScriptAnswer) => void): void {
    const [method = "", path = ""] = written.split(" ");
    this.#client.send({ method, url: origin + path, headers: [], follows: false, timeout }, onAnswer);
  }
}
