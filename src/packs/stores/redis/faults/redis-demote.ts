import { z } from "zod";
import { defineFault } from "../../../../sim/faults/define-fault.ts";
import { orderNodes } from "../../../../sim/faults/services.ts";

export const redisDemote = defineFault({
  kind: "redis-demote",
  live: true,
  family: "services",
  about:
    "Turns a running Redis server into a replica. Writes fail with `READONLY`. Blocked clients get `UNBLOCKED`, and only their connections end. No data is lost.",
  touches: "A rejected write or an unblocked client.",
  examples: ["{ kind: redis-demote, at: 10s, for: 5s }"],
  on: { program: "redis" },
  fields: {
    connections: z
      .enum(["all", "open"])
      .default("all")
      .describe(
        "With open, only existing connections see a replica. New ones reach a primary, as when a managed service moves its host name.",
      ),
  },
  start: (context) =>
    orderNodes(context, {
      order: { type: "redis.role", demotes: context.spec.connections },
      normal: { type: "redis.role", demotes: "none" },
      point: "redis.reject",
      isTouch: ({ fields }) => fields["code"] === "READONLY" || fields["code"] === "UNBLOCKED",
    }),
  begins: ({ does, spec }) =>
    `${does("becomes", "become")} read-only${spec["connections"] === "open" ? " for open connections" : ""}.`,
  ends: ({ does }) => `${does("accepts", "accept")} writes again.`,
  draws: { onlyNamed: "a client must be written to handle READONLY" },
});
