import { z } from "zod";
import { ms, type ProgramDefinition } from "../../../../lab/pack/program.ts";
import { checkCombination, DATABASE_COMPONENTS, HA_NODE_STATES, haNodeSchema } from "./ha-node.ts";
import { DATABASE } from "../../group/rule.ts";

export const rywProxyConfig = haNodeSchema
  .omit({ durability: true, guard: true, halt: true })
  .extend({
    proxy: z
      .strictObject({
        passthrough: z
          .array(z.string())
          .optional()
          .describe("Paths that are forwarded without checks, such as /static/*. Default none."),
        alwaysForward: z
          .array(z.string())
          .optional()
          .describe("Paths whose reads are also sent to the primary. Default none."),
        onReplica: z
          .enum(["forward", "fly-replay"])
          .optional()
          .describe("Handling of writes at a replica. Default forward."),
        monotonicReads: z
          .boolean()
          .optional()
          .describe(
            "Set the cookie after reads too, so that a session never reads older data than before. Default false.",
          ),
        readTimeoutMs: ms()
          .optional()
          .describe("Time limit for a read that waits for its session's writes. Default 5s."),
        primaryTimeoutMs: ms().optional().describe("Time limit for a write that waits for a primary. Default 5s."),
        upstreamTimeoutMs: ms().optional().describe("Time limit for the application to begin its answer. Default 30s."),
        pollMs: ms().optional().describe("Interval of checks of the replication position. Default 1ms."),
        lagMaxMs: ms().optional().describe("Maximum replication lag of a healthy node. Default 10s."),
      })
      .optional()
      .describe("Settings of the proxy."),
  })
  .superRefine((config, context) => {
    checkCombination({ ...config, durability: "async" }, context);
  });

export const rywProxy: ProgramDefinition = {
  name: "ryw-proxy",
  live: { refuses: ["watchdog", "watchdogMs"] },
  config: rywProxyConfig,
  states: HA_NODE_STATES,
  records: DATABASE,
  components: [...DATABASE_COMPONENTS, "proxy"],
  load: async () => (await import("../../../../programs/ryw-proxy/ryw-proxy.ts")).rywProxy,
};
