// Linux's CLOCK_MONOTONIC does not count the time in which the system is suspended, and CLOCK_REALTIME does (clock_gettime(2)). The
// timers of Node.js and of TCP run on the first.
import { defineFault } from "../define-fault.ts";
import { endAll } from "../fault.ts";

export const suspend = defineFault({
  kind: "suspend",
  family: "processes",
  about:
    "Suspends machines, as when a laptop sleeps. Their monotonic clocks and timers stand still while their wall clocks and `os.uptime()` go on, and messages to them are lost. At its end, each timer still needs the rest of its time. `command` nodes, images and real servers refuse it.",
  touches: "A process that was running.",
  examples: ["{ kind: suspend, node: n2, at: 10s, for: 30s }"],
  outages: "paused",
  start: ({ id: fault, cluster, nodes, touch }) =>
    nodes.flatMap((id) => {
      const node = cluster.node(id);
      if (!node.suspend()) return [];
      touch();
      const { incarnation } = node;
      const reconnect = endAll(
        cluster.nodes.flatMap(({ id: from }) =>
          from === id ? [] : cluster.network.addEffect(from, id, { blackhole: true, fault, touch }),
        ),
      );
      // Another fault may end the process meanwhile, and its next one must be reachable.
      node.awaitEnd(reconnect);
      return [
        reconnect,
        () => {
          if (node.incarnation === incarnation) cluster.resume(id);
        },
      ];
    }),
  begins: ({ does }) => `${does("is", "are")} suspended.`,
  ends: ({ does }) => `${does("wakes", "wake")} up.`,
  draws:
    "It breaks the assumption of every lease that clocks run. A search tries it on the clients of long-lived connections.",
});
