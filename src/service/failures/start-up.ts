import type { TraceListener } from "../../trace/listeners.ts";
import { isProcessRecord, isStart } from "../../trace/process-ends.ts";
import type { TraceRecord } from "../../trace/record.ts";
import { defineView } from "../../lab/checkers/views/views.ts";

/** Finds the processes that tried to connect to a server before that had come up for the first time. */
class StartUp implements TraceListener {
  readonly triggers = ["state:process", "sent:tcp.connect", "sent:tcp.accept"];
  /** The nodes that have accepted a connection. */
  readonly #up = new Set<string>();
  /** By node: the last server that has accepted no connection since its current process tried one. */
  readonly #awaited = new Map<string, string>();

  on(record: TraceRecord): void {
    if (isProcessRecord(record) && isStart(record)) this.#awaited.delete(record.node);
    if (record.kind !== "sent") return;
    const { node, to } = record;
    if (record.message.type === "tcp.accept") {
      this.#up.add(node);
      if (this.#awaited.get(to) === node) this.#awaited.delete(to);
    } else if (to !== node && !this.#up.has(to)) this.#awaited.set(node, to);
  }

  isUp(server: string): boolean {
    return this.#up.has(server);
  }

  /** The server that the latest process of this node could not connect to, because it was not up yet. */
  findAwaited(node: string): string | undefined {
    return this.#awaited.get(node);
  }
}

export const startUpView = defineView(() => new StartUp());
