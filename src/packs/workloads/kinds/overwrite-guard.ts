// After a failover, the new leader may lack an acknowledged write. If the first thing that it gets for that key is another write,
// the evidence is gone. Clients cannot see a failover, so errors stand for one:
//
// - A node that returns an error may be a follower that takes over later, or be restarting.
// - A node that stops answering may be the leader, and then any other node may take over.
import type { Attempt } from "../kind.ts";

/** Knows which keys must be read at a node before they are overwritten there. */
export class OverwriteGuard {
  readonly #writtenKeys = new Set<string>();
  /** For each node, the keys for which it has answered since the last sign of a failover. */
  readonly #checkedKeys = new Map<string, Set<string>>();
  /** Nodes whose last read succeeded, and those whose last write did. A replica may serve the one and refuse the other for good. */
  readonly #readers = new Set<string>();
  readonly #writers = new Set<string>();

  needsRead({ node, key }: { readonly node: string; readonly key: string }): boolean {
    return this.#writtenKeys.has(key) && this.#checkedKeys.get(node)?.has(key) !== true;
  }

  onAttempt({ node, request, completion }: Attempt): void {
    const working = request?.isRead === true ? this.#readers : this.#writers;
    if (completion.error !== undefined) {
      const hasStopped = working.delete(node);
      if (hasStopped) this.#checkedKeys.clear();
      else this.#checkedKeys.delete(node);
      return;
    }
    working.add(node);
    if (request?.key === undefined || completion.outcome !== "ok") return;
    if (request.isRead !== true) this.#writtenKeys.add(request.key);
    this.#checkedKeys.set(node, (this.#checkedKeys.get(node) ?? new Set<string>()).add(request.key));
  }
}
