import { scheduleFaults } from "../../../src/sim/faults/schedule.ts";
import type { FaultText } from "../../../src/sim/faults/registry.ts";
import type { Connection } from "../../../src/sim/tcp/connection.ts";
import { Listener } from "../../../src/sim/tcp/listener.ts";
import { tcp, type TcpStack } from "../../../src/sim/tcp/tcp-stack.ts";
import type { Machine } from "../../../src/ports/machine.ts";
import type { NodeEnv, NodeId } from "../../../src/ports/node.ts";
import { TestWorld, type WorldOptions } from "../world.ts";
import { faultSchema } from "../faults/built-in.ts";

export const PORT = 80;
export const SERVER = "server" as NodeId;
export const CLIENT = "client" as NodeId;

/** A process that uses a connection as a program would, and writes down what it sees of it. */
export class Peer {
  readonly connection: Connection;
  readonly log: string[] = [];
  /** Everything it has read. */
  text = "";
  /** Gives the connection up when the other end has ended. */
  isPolite = true;
  onText: (text: string) => void = () => undefined;
  readonly #env: NodeEnv;
  #isOpen = false;

  constructor(env: NodeEnv, connection: Connection) {
    this.#env = env;
    this.connection = connection;
    connection.onReady = () => {
      this.#look();
    };
    connection.wantsData = true;
  }

  note(what: string): void {
    this.log.push(`${String(this.#env.clock.monotonic())} ${what}`);
  }

  #look(): void {
    const { connection } = this;
    if (!this.#isOpen && connection.failure === undefined) {
      this.#isOpen = true;
      this.note("open");
    }
    if (!connection.wantsData) return;
    const text = connection.read(Infinity);
    if (text !== "") {
      this.text += text;
      this.note(text.length > 20 ? `${String(text.length)} bytes` : text);
      this.onText(text);
    }
    if (connection.isAtEnd) {
      connection.wantsData = false;
      this.note("end");
      if (this.isPolite) connection.close();
    } else if (connection.failure !== undefined) {
      connection.wantsData = false;
      this.note(connection.failure);
    }
  }
}

export function stackOf(env: NodeEnv): TcpStack {
  return (env.machine as Machine).service(tcp);
}

export interface TcpOptions extends WorldOptions {
  /** Takes each connection of the server; without it they are read. */
  readonly onServed?: (peer: Peer) => void;
  readonly backlog?: number;
  readonly faults?: readonly FaultText[];
}

/** A server that keeps its connections, and a client that the test controls. */
export class TcpWorld extends TestWorld {
  readonly served: Peer[];
  readonly #envs: Map<NodeId, NodeEnv>;

  constructor({ onServed, backlog = 511, faults = [], ...options }: TcpOptions = {}) {
    const served: Peer[] = [];
    const envs = new Map<NodeId, NodeEnv>();
    const serve = (env: NodeEnv): void => {
      envs.set(SERVER, env);
      const onReady = (): void => {
        if (!(listener instanceof Listener)) return;
        const peer = new Peer(env, listener.accept() as Connection);
        served.push(peer);
        peer.connection.wake();
        onServed?.(peer);
      };
      const listener = stackOf(env).listen({ port: PORT, backlog, onReady });
    };
    super({ [SERVER]: serve, [CLIENT]: (env) => void envs.set(CLIENT, env) }, options);
    this.served = served;
    this.#envs = envs;
    scheduleFaults({ cluster: this.cluster, faults: faults.map((fault) => faultSchema.parse(fault)) });
  }

  /** Does something as a process's own, at this time in ms. */
  as(node: NodeId, ms: number, work: (env: NodeEnv) => void): this {
    return this.at(ms, () => {
      const env = this.#envs.get(node) as NodeEnv;
      env.timers
        .create("test", () => {
          work(env);
        })
        .arm(0);
    });
  }

  /** Connects the client at this time in ms. @returns it, once that time has come. */
  connectAt(ms: number, onBegun?: (peer: Peer) => void): { readonly peer: Peer } {
    const holder = {} as { peer: Peer };
    this.as(CLIENT, ms, (env) => {
      holder.peer = new Peer(env, stackOf(env).connect(SERVER, PORT) as Connection);
      onBegun?.(holder.peer);
    });
    return holder;
  }

  /** `ms from type` of every segment that was sent. */
  get segments(): readonly string[] {
    return this.records("sent").map(({ time, node, message }) => `${String(time / 1_000)} ${node} ${message.type}`);
  }

  /** How many segments of a type were sent. */
  count(type: string): number {
    return this.records("sent").filter(({ message }) => message.type === type).length;
  }
}
