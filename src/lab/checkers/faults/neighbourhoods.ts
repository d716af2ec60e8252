// Which faults can concern a node at all. A fault on a node that it has no contact with, directly or through others, explains
// nothing and postpones no deadline.
import type { TraceListener } from "../../../trace/listeners.ts";
import type { TraceRecord } from "../../../trace/record.ts";
import type { NodeFacts, RunFacts } from "../facts.ts";
import { defineView } from "../views/views.ts";
import type { StartedFault } from "./fault-log.ts";

/**
 * Divides the nodes into sets that have had no contact with each other so far. Messages on ports open no connection, so the
 * scenario stands in for them: a set also has all nodes of one cluster, and the nodes that their settings name.
 */
export class Neighbourhoods implements TraceListener {
  readonly triggers = ["sent:tcp.connect", "sent:udp.datagram"];
  /** Neighbours share one set, which includes each of them. */
  readonly #sets = new Map<string, Set<string>>();

  constructor({ nodes, servers = [] }: RunFacts) {
    for (const { id } of nodes) this.#sets.set(id, new Set([id]));
    const firstOfCluster = new Map<string, string>();
    for (const node of nodes) {
      // A client that a fault keeps from connecting still belongs to the others.
      const cluster = node.role === "client" ? "" : (node.cluster ?? nameKin(node, servers));
      if (!firstOfCluster.has(cluster)) firstOfCluster.set(cluster, node.id);
      this.#join(node.id, firstOfCluster.get(cluster) as string);
      for (const named of listSettings(node)) this.#join(node.id, named);
    }
  }

  on(record: TraceRecord): void {
    if (record.kind === "sent") this.#join(record.node, record.to);
  }

  /** True unless all targets of the fault are outside the node's set. */
  isNear(node: string, { groups }: StartedFault): boolean {
    const near = this.#sets.get(node);
    if (near === undefined || groups.every((group) => group.length === 0)) return true;
    return groups.some((group) => group.some((target) => near.has(target)));
  }

  /** These nodes, and all others of their sets. */
  listNear(nodes: Iterable<string>): string[] {
    return [...new Set([...nodes].flatMap((node) => [...(this.#sets.get(node) ?? [node])]))];
  }

  #join(one: string, other: string): void {
    const first = this.#sets.get(one);
    const second = this.#sets.get(other);
    if (first === undefined || second === undefined || first === second) return;
    const [smaller, larger] = first.size < second.size ? [first, second] : [second, first];
    for (const node of smaller) this.#sets.set(node, larger.add(node));
  }
}

/** A cache and a queue may both be Redis, and have nothing to do with each other. */
function nameKin({ id, program, group = id }: NodeFacts, servers: readonly string[]): string {
  return servers.includes(id) ? `${program} ${group}` : program;
}

/** The settings that may be names of nodes, such as `leaseStore`. */
function listSettings({ config }: NodeFacts): string[] {
  if (typeof config !== "object" || config === null) return [];
  return Object.values(config).filter((value) => typeof value === "string");
}

/** A view for rules: the sets of nodes that have had no contact with each other so far. */
export const neighbourhoodsView = defineView(({ run }) => new Neighbourhoods(run));
