import { z } from "zod";
import { tcp } from "../../tcp/tcp-stack.ts";
import { findConnections } from "./connections.ts";
import { dropSegments } from "../drop-segments.ts";
import { defineFault } from "../define-fault.ts";

export const halfOpen = defineFault({
  kind: "half-open",
  family: "network",
  about:
    "Resets one end of TCP connections, once, as a proxy or a change of network does. That process gets ECONNRESET. The other end is not told, and stays open.",
  touches: "A connection that was open.",
  examples: ["{ kind: half-open, links: [[n1, n2]], at: 5s }"],
  on: "links",
  fields: {
    end: z
      .enum(["client", "server"])
      .default("client")
      .describe("The end that is reset. The client is the one that opened the connection."),
    how: z
      .enum(["drop", "reset"])
      .default("drop")
      .describe(
        "With drop, later packets of the other end vanish. With reset, its next packet is answered by a reset.",
      ),
  },
  endsItself: true,
  start: (fault) => {
    const { end, how } = fault.spec;
    for (const ends of findConnections(fault)) {
      const [reset, open] = ends[0].connection.isClient === (end === "client") ? ends : [ends[1], ends[0]];
      fault.touch();
      dropSegments(fault, reset);
      reset.connection.abort("ECONNRESET");
      if (how === "reset") continue;
      dropSegments(fault, open);
      fault.cluster.node(reset.node).machine?.findRunning(tcp)?.ignore(reset.connection);
    }
    fault.finish();
    return undefined;
  },
  begins: ({ groups, spec, who, ofWhom, field }) => {
    const isOne = groups.length === 2 && spec["links"] === undefined;
    const subject = isOne
      ? `The connection between ${who} is`
      : `Connections ${groups.length > 1 ? `between ${who}` : ofWhom} are`;
    return `${subject} reset at the ${field("end")}'s end only.`;
  },
  ends: () => "",
  draws: "A search tries it on long-lived connections, which alone stay half open for long.",
});
