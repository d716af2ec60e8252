import { z } from "zod";
import type { Connection } from "../../tcp/connection.ts";
import { findConnections } from "./connections.ts";
import { dropSegments } from "../drop-segments.ts";
import { defineFault } from "../define-fault.ts";
import { durationSchema } from "../units.ts";

export const idleDrop = defineFault({
  kind: "idle-drop",
  family: "network",
  about:
    "Forgets TCP connections that were idle for some time, as a NAT or a load balancer does, without notifying either end. A shorter TCP keepalive prevents it. Forgotten connections stay dead after the fault.",
  touches: "A connection that was idle for that time, unless keepalive saved it.",
  examples: ["{ kind: idle-drop, node: n1, after: 5s, at: 0s }"],
  on: "links",
  fields: {
    after: durationSchema({ min: 1_000 }).describe("Idle time after which a connection is forgotten."),
    how: z
      .enum(["drop", "reset"])
      .default("drop")
      .describe("With drop, later packets vanish. With reset, their sender gets ECONNRESET."),
  },
  start: (fault) => {
    const { after: limit, how } = fault.spec;
    const seen = new WeakSet<Connection>();
    const check = (): void => {
      let next = limit;
      for (const ends of findConnections(fault)) {
        if (seen.has(ends[0].connection)) continue;
        const idle = Math.min(...ends.map(({ connection }) => connection.idleMs * 1_000));
        const isKeptAlive = ends.some(({ connection }) => connection.keepAlive.isProbingFor(limit / 1_000));
        if (idle < limit && !isKeptAlive) {
          next = Math.min(next, limit - idle);
          continue;
        }
        seen.add(ends[0].connection);
        // A connection that keepalive saves is a touch too: the fault tested it.
        fault.touch();
        if (idle < limit) continue;
        for (const end of ends)
          dropSegments(fault, end, how === "reset" ? () => end.connection.abort("ECONNRESET") : undefined);
      }
      fault.after(next, check);
    };
    check();
    return undefined;
  },
  begins: ({ ofWhom, field }) => `Connections ${ofWhom} are forgotten once they are idle for ${field("after")}.`,
  ends: () => "Idle connections are no longer forgotten.",
  draws: "The idle time that matters depends on the program's pools and keepalives.",
});
