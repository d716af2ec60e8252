import type { Connection } from "../tcp/connection.ts";
import type { FaultContext } from "./fault.ts";
import type { NodeId } from "./targets.ts";

/** One end of a connection, and its machine. */
export interface End {
  readonly node: NodeId;
  readonly connection: Connection;
}

/** Drops all later segments of one end. @param onDropped  Called in an event of its own after each. */
export function dropSegments(
  { id, cluster }: Pick<FaultContext<unknown>, "id" | "cluster">,
  { node, connection }: End,
  onDropped?: () => void,
): void {
  const { trace, kernel } = cluster;
  connection.divert = (segment) => {
    const { cause } = trace;
    const sent = (trace.cause = trace.sent(node, connection.peer, segment));
    trace.dropped(connection.peer, node, sent, segment, "blackhole", id);
    if (onDropped !== undefined) {
      const dropped = trace.cause;
      cluster.at(kernel.now, () => {
        trace.cause = dropped;
        onDropped();
      });
    }
    trace.cause = cause;
  };
}
