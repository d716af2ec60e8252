import { defineFault } from "../../../../sim/faults/define-fault.ts";
import { orderNodes } from "../../../../sim/faults/service/services.ts";
import { durationSchema, shareSchema } from "../../../../sim/faults/units.ts";

export const redisSlow = defineFault({
  kind: "redis-slow",
  live: true,
  family: "services",
  harm: "delays",
  about:
    "Delays the answers of a Redis server. Commands take effect on arrival. After the fault, new answers are immediate, but never overtake earlier ones on the same connection.",
  touches: "A delayed answer.",
  examples: ["{ kind: redis-slow, by: 800ms, at: 10s, for: 20s }"],
  on: { program: "redis" },
  fields: {
    by: durationSchema({ min: 1_000 }).describe("The delay, in whole milliseconds on the server's clock."),
    share: shareSchema().optional().describe("Share of the answers. Default: all."),
  },
  start: (context) => {
    const byMs = Math.ceil(context.spec.by / 1_000);
    const { share: sharePpm } = context.spec;
    return orderNodes(context, {
      order: { type: "redis.slow", byMs, ...(sharePpm === undefined ? {} : { sharePpm }) },
      normal: { type: "redis.slow", byMs: 0 },
      point: "redis.hold",
      isTouch: (record) => record.fields["byMs"] === byMs,
    });
  },
  begins: ({ does, field, spec }) => {
    const scope = spec["share"] === undefined ? "" : ` ${field("share")} of the commands`;
    return `${does("answers", "answer")}${scope} ${field("by")} later.`;
  },
  ends: ({ does }) => `${does("answers", "answer")} without delay again.`,
  draws: { fields: ({ ms }) => ({ by: ms(5, 3_000) }) },
});
