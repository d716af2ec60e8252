import type { TraceListener } from "../../../trace/listeners.ts";
import type { TraceRecord } from "../../../trace/record.ts";
import { defineView } from "../views/views.ts";
import type { StartedFault } from "./fault-log.ts";

const NOBODY: ReadonlySet<string> = new Set();

/** The connections that nodes have tried to open. */
export class Peers implements TraceListener {
  readonly triggers = ["sent:tcp.connect"];
  readonly #servers = new Map<string, Set<string>>();

  on(record: TraceRecord): void {
    if (record.kind !== "sent") return;
    this.#servers.set(record.node, (this.#servers.get(record.node) ?? new Set<string>()).add(record.to));
  }

  listServers(node: string): ReadonlySet<string> {
    return this.#servers.get(node) ?? NOBODY;
  }

  listCallers(node: string): string[] {
    return [...this.#servers].flatMap(([caller, servers]) => (servers.has(node) ? caller : []));
  }

  /** True if a fault is on the link to a server, or behind that. */
  isOnWay(caller: string, server: string, fault: StartedFault): boolean {
    return fault.isOnLink(caller, server) || this.isBehind(server, fault);
  }

  /** The other callers of the servers that a node reaches. Each may hold a lock that the node waits for. */
  listRivals(node: string): string[] {
    const reached = new Set(this.listServers(node));
    for (const server of reached) for (const next of this.listServers(server)) reached.add(next);
    return [...new Set([...reached].flatMap((server) => this.listCallers(server)))].filter((one) => one !== node);
  }

  /** True if a fault is on a node, on a server that it calls directly or through others, or on a link between them. */
  isBehind(node: string, fault: StartedFault): boolean {
    // Datagrams and failed look-ups open no connection.
    if (this.listServers(node).size === 0 && fault.isOnLink(node, node)) return true;
    const reached = new Set([node]);
    for (const caller of reached) {
      if (fault.isOnNode(caller)) return true;
      for (const server of this.listServers(caller)) {
        if (fault.isOnLink(caller, server)) return true;
        reached.add(server);
      }
    }
    return false;
  }
}

export const peersView = defineView(() => new Peers());
