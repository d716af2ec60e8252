import type { NodeFacts, RunFacts } from "../../../lab/checkers/facts.ts";
import { textOf } from "../../../lab/checkers/views/fields.ts";
import { defineView } from "../../../lab/checkers/views/views.ts";
import { findClusterName } from "../../../topology/clusters.ts";
import type { TraceListener } from "../../../trace/listeners.ts";
import type { TraceRecord } from "../../../trace/record.ts";

/** The nodes that use a lock of this package, and the servers that they name in `lock.config`. */
export class LockClients implements TraceListener {
  readonly triggers = ["point:lock.config"];
  readonly #run: RunFacts;
  /** The host of each lock of a node; `""` for one that names none. */
  readonly #hosts = new Map<string, Set<string>>();
  /** The kinds of each node's locks, such as `redis`. */
  readonly #kinds = new Map<string, Set<string>>();

  constructor(run: RunFacts) {
    this.#run = run;
  }

  on(record: TraceRecord): void {
    if (record.kind !== "point") return;
    const kind = textOf(record.fields["kind"]);
    const host = textOf(record.fields["server"]);
    // A host that is no built-in server may be a pooler, which keeps no lock. The server behind it is not known.
    const mayBePooler = kind === "postgres" && !this.#findNodes(host).some(({ id }) => this.#run.servers?.includes(id));
    this.#hosts.getOrInsertComputed(record.node, () => new Set<string>()).add(mayBePooler ? "" : host);
    this.#kinds.getOrInsertComputed(record.node, () => new Set<string>()).add(kind);
  }

  /** True if each lock of the node is a `PostgresLock`. */
  usesPostgres(node: string): boolean {
    const kinds = this.#kinds.get(node);
    return kinds?.size === 1 && kinds.has("postgres");
  }

  /** True if the node's grants must survive a crash of their server. Behind a pooler, a standby that lags may take over. */
  hasDurableGrants(node: string): boolean {
    return this.usesPostgres(node) && this.findNamedServers(node).length > 0;
  }

  /** True if the node's program is built in. All its servers record their grants. */
  isDeclared(node: string): boolean {
    return this.#run.nodes.some(({ id, components }) => id === node && components !== undefined);
  }

  /** True if the node's locks are this package's, which stop 1 % of the TTL and 2 ms early. */
  has(node: string): boolean {
    return this.#hosts.has(node) || this.isDeclared(node);
  }

  /** The servers of the node's locks; none if one of its locks names no node of the run. */
  findNamedServers(node: string): string[] {
    const servers = [...(this.#hosts.get(node) ?? [])].map((host) => this.#findNodes(host).map(({ id }) => id));
    return servers.some((found) => found.length === 0) ? [] : [...new Set(servers.flat())];
  }

  /** The nodes that may keep the node's locks: those that it names, or else all that run another program. */
  findPossibleServers(node: string): string[] {
    const named = this.findNamedServers(node);
    const { nodes } = this.#run;
    const own = nodes.find(({ id }) => id === node);
    const isOther = (other: (typeof nodes)[number]): boolean =>
      other.role === "node" && (own === undefined || findClusterName(other) !== findClusterName(own));
    return named.length > 0 ? named : nodes.filter(isOther).map(({ id }) => id);
  }

  #findNodes(host: string): NodeFacts[] {
    const { nodes, names = (id: string) => [id] } = this.#run;
    return nodes.filter(({ id }) => names(id).includes(host));
  }
}

export const LOCK_CLIENTS = defineView(({ run }) => new LockClients(run));
