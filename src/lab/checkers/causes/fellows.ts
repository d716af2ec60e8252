// A member of a cluster needs its fellows: a primary waits for its standby, and a leader for its majority. No call shows such a wait,
// since the fellow may have opened the connection, or the members may talk in datagrams.
import type { TraceListener } from "../../../trace/listeners.ts";
import type { TraceRecord } from "../../../trace/record.ts";
import type { RunFacts } from "../facts.ts";
import { defineView } from "../views/views.ts";
import type { StartedFault } from "./fault-log.ts";

/**
 * The nodes that run one program, and talk to each other directly or through others of them. All commands count as one program: a
 * system such as Patroni with etcd has several executables, and no call of a command can be tied to the request that it serves.
 */
export class Fellows implements TraceListener {
  readonly triggers = ["sent:tcp.connect", "sent:udp.datagram"];
  readonly #programs: ReadonlyMap<string, string>;
  /** Fellows share one list, which includes each of them. */
  readonly #clusters = new Map<string, readonly string[]>();

  constructor({ nodes }: RunFacts) {
    this.#programs = new Map(nodes.filter(({ role }) => role === "node").map(({ id, program }) => [id, program]));
  }

  on(record: TraceRecord): void {
    if (record.kind !== "sent") return;
    const { node, to } = record;
    if (!this.#programs.has(node) || this.#programs.get(node) !== this.#programs.get(to)) return;
    const own = this.#clusters.get(node) ?? [node];
    if (own.includes(to)) return;
    const joined = [...own, ...(this.#clusters.get(to) ?? [to])];
    for (const member of joined) this.#clusters.set(member, joined);
  }

  /** True if a fault is on a member of this node's cluster, or between two of them. */
  isInCluster(node: string, fault: StartedFault): boolean {
    const members = this.#clusters.get(node) ?? [];
    return members.some(
      (one) => fault.isOnNode(one) || members.some((other) => other !== one && fault.isOnLink(one, other)),
    );
  }
}

export const fellowsView = defineView((views) => new Fellows(views.run));
