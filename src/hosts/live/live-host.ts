// The host of a live run: each node is a real process on the real kernel, and the ordinary run follows the real clock.
//
// An example. At 2 s, a partition cuts etcd1 off:
//
// 1. `pacer.ts` hands the fault's event to the kernel when two real seconds have passed. The fault cuts simulated links, as in any run.
// 2. etcd1 writes to a socket. Its *machine* has a network namespace, whose only link ends in the *hub*, and the hub passes the frame on.
// 3. `switch.ts` sends that frame through the simulated network, which drops it. A frame that arrives goes back to the hub.
//
// A *boot* is a machine from power-on to power loss (native/live). A Node.js process starts as an *agent*, which obeys the run and
// appends its events to the run's *journal*. Clients keep their generator and their history in the run, so lag widens an operation, and
// cannot reorder two.
import type { SimWorld } from "../../sim/world.ts";
import type { NodeEnv, NodeId, Program } from "../../ports/node.ts";
import { Hosts } from "../../sim/tcp/hosts.ts";
import type { StateRecord } from "../../trace/record.ts";
import { Hub } from "./hub.ts";
import { Journal } from "./journal.ts";
import { LiveMachine, type MachinePlan, type Root } from "./machine.ts";
import { RealTimePacer } from "./pacer.ts";
import { Switch } from "./switch.ts";

/** What is known of a node before its first start. */
export type NodeIdentity = Pick<NodeEnv, "id" | "peers">;

/** One way to run a node as a real process. */
export interface LiveProgram {
  describeRoot(node: NodeIdentity, names: readonly NodeId[]): Root;
  /** Does the part of a first start that need not count as time of the run. */
  prepare?(machine: LiveMachine): Promise<void>;
  /** Replaces the simulated program. */
  bind(findMachine: (id: NodeId) => LiveMachine): Omit<Program, "name">;
}

export interface LiveNode extends MachinePlan {
  readonly program: LiveProgram;
}

export interface LiveHostOptions {
  /** True if each real sync first waits for the simulated disk. */
  readonly holdsSyncs: boolean;
  /** Names in DNS beside those of the nodes. */
  readonly hostNames: ReadonlyMap<string, readonly string[]>;
}

/** Call {@link add} for each node and then {@link connect}, before the run. {@link close} must follow in every case. */
export class LiveHost {
  readonly pacer = new RealTimePacer({ prepare: () => this.#prepare(), collect: () => this.#journal?.read() });
  readonly #options: LiveHostOptions;
  readonly #nodes: LiveNode[] = [];
  readonly #machines = new Map<NodeId, LiveMachine>();
  #world: SimWorld | undefined;
  #hub: Hub | undefined;
  #journal: Journal | undefined;

  constructor(options: LiveHostOptions) {
    this.#options = options;
  }

  /** @returns the program that the run starts for this node. */
  add(node: LiveNode, name: string): Program {
    this.#nodes.push(node);
    return { name, ambient: "refuse", ...node.program.bind((id) => this.#machines.get(id) as LiveMachine) };
  }

  connect(world: SimWorld): void {
    this.#world = world;
    const on = (record: StateRecord): void => this.#machines.get(record.node)?.follow(record);
    world.trace.listen({ triggers: ["state:process", "state:clock"], on });
  }

  /** Ends every process, and waits until its mounts and loop devices are gone. @returns the frames that a full socket has lost. */
  async close(): Promise<number> {
    await Promise.all([...this.#machines.values()].map((machine) => machine.close()));
    this.#journal?.close();
    return (await this.#hub?.close()) ?? 0;
  }

  async #prepare(): Promise<void> {
    const world = this.#world as SimWorld;
    const { pacer } = this;
    const fail = (error: Error): void => world.kernel.fail(error);
    const hub = (this.#hub = await Hub.open(fail));
    const journal = (this.#journal = new Journal(hub.reach("journal"), pacer));
    const links = new Switch({ world, hub, pacer, findIndex: (id) => this.#machines.get(id)?.index });
    const parts = { world, hub, journal, pacer, links, fail, holdsSyncs: this.#options.holdsSyncs };
    const hostsFile = formatHostsFile(world.network.ids, this.#options.hostNames);
    const boot = async (node: LiveNode): Promise<void> => {
      const machine = new LiveMachine(node, parts);
      this.#machines.set(node.id, machine);
      await machine.install(node.program.describeRoot(node, world.network.ids), hostsFile);
      await node.program.prepare?.(machine);
    };
    // No boot may still be under way when an error leads to `close`.
    const failure = (await Promise.allSettled(this.#nodes.map(boot))).find((end) => end.status === "rejected");
    if (failure !== undefined) throw failure.reason;
  }
}

function formatHostsFile(ids: readonly NodeId[], hostNames: LiveHostOptions["hostNames"]): string {
  const hosts = Hosts.of(ids);
  const names = [...ids.map((id) => [id, [id]] as const), ...hostNames];
  return names.flatMap(([name, nodes]) => nodes.map((id) => `${hosts.addressOf(id)} ${name}\n`)).join("");
}
