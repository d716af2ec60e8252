// The client outside the cluster that sends the requests of `ready` and of an operator. It starts with the first of them.
import type { OperatorClient } from "../../sim/operator.ts";
import type { SimWorld } from "../../sim/world.ts";
import { PROBE_NODE } from "../../trace/script-records.ts";
import type { NodeList } from "../scenario/nodes.ts";
import type { ScriptAnswer, ScriptClient, ScriptRequest } from "../scenario/script-schema.ts";

export class ProbeClient {
  readonly #world: SimWorld;
  /** By the number of the request. */
  readonly #open = new Map<number, (answer: ScriptAnswer) => void>();
  #sent = 0;
  #hasStarted = false;

  constructor(world: SimWorld) {
    this.#world = world;
  }

  start(): void {
    if (!this.#hasStarted) this.#world.start(PROBE_NODE);
    this.#hasStarted = true;
  }

  send(request: ScriptRequest, onAnswer: (answer: ScriptAnswer) => void): void {
    const probe = this.#world.node(PROBE_NODE);
    const client = probe.running as ScriptClient | undefined;
    if (client === undefined) return;
    client.onAnswer ??= (step, answer) => {
      this.#open.get(step)?.(answer);
      this.#open.delete(step);
    };
    const step = this.#sent++;
    this.#open.set(step, onAnswer);
    probe.control({ type: "request", step, isQuiet: true, request: { ...request } as never });
  }
}

/** @param findPort  The port of a node for a request that has only a path. */
export function createOperatorClient(
  world: SimWorld,
  { client, nodeList, findPort }: { client: ProbeClient; nodeList: NodeList; findPort: (node: string) => string },
): OperatorClient {
  return {
    serves: (node) => nodeList.members.some(({ id, group }) => id === node && group.run !== undefined),
    send(node, [method = "", path = "/", json], { timeout, onEnd }) {
      const url = path.startsWith("/") ? `http://${node}:${findPort(node)}${path}` : path;
      if (!URL.canParse(url)) {
        onEnd(false, `${url} is no URL`);
        return;
      }
      const body = json === undefined ? undefined : Buffer.from(json).toString("latin1");
      const headers: ScriptRequest["headers"] = body === undefined ? [] : [["content-type", "application/json"]];
      client.start();
      // The client's process begins in an event of its own.
      world.at(world.kernel.now, () =>
        client.send({ method, url, headers, ...(body !== undefined && { body }), follows: true, timeout }, (answer) => {
          if (answer.error !== undefined) return onEnd(false, answer.error);
          const text = formatBody(Buffer.from(answer.body).toString("latin1"));
          onEnd(answer.status < 300, answer.status < 300 ? text : `${answer.status} ${text}`);
        }),
      );
    },
  };
}

/** JSON gets one line for each value, with its path, so that the lines of two members can be compared. */
function formatBody(bytes: string): string {
  const listLines = (path: string, value: unknown): string[] =>
    typeof value === "object" && value !== null && Object.keys(value).length > 0
      ? Object.entries(value).flatMap(([key, part]) => listLines(`${path}.${key}`, part))
      : [`${path}: ${JSON.stringify(value)}`];
  try {
    return listLines("json", JSON.parse(bytes)).join("\n");
  } catch {
    return bytes;
  }
}
