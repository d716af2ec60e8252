import { defineFault } from "../../../../sim/faults/define-fault.ts";
import { orderNodes } from "../../../../sim/faults/service/services.ts";

export const redisLoading = defineFault({
  kind: "redis-loading",
  family: "services",
  about:
    "Makes a Redis server answer as one that still reads its data after a start. It accepts connections, `INFO` has `loading:1`, and commands on data fail with `LOADING`. It outlasts a restart.",
  touches: "A command that failed with `LOADING`.",
  examples: ["{ kind: redis-loading, at: 10s, for: 8s }"],
  on: { program: "redis" },
  start: (context) =>
    orderNodes(context, {
      order: { type: "redis.loading", isLoading: true },
      normal: { type: "redis.loading", isLoading: false },
      point: "redis.reject",
      isTouch: ({ fields }) => fields["code"] === "LOADING",
    }),
  begins: ({ does }) => `${does("answers", "answer")} LOADING, as after a start with much data.`,
  ends: ({ does }) => `${does("has", "have")} loaded the data.`,
  draws: "A real server loads its data only after a start. The incidents of a Redis include it.",
});
