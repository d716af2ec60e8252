import { defineFault } from "../../../sim/faults/define-fault.ts";
import { orderNodes } from "../../../sim/faults/service/services.ts";
import { durationSchema, shareSchema } from "../../../sim/faults/units.ts";
import { defineDemote } from "../sql/demote.ts";
import { defineTerminate } from "../sql/terminate.ts";

export const postgresTerminate = defineTerminate("postgres", {
  command: "pg_terminate_backend",
  action: "terminate the backend",
});

export const postgresDemote = defineDemote("postgres", "the SQLSTATE 25006");

export const postgresSlow = defineFault({
  kind: "postgres-slow",
  family: "services",
  harm: "delays",
  about: "Delays each statement by a random time, in which its transaction keeps its locks.",
  touches: "A delayed statement.",
  examples: ["{ kind: postgres-slow, by: 200ms, at: 5s, for: 10s }"],
  on: { program: "postgres" },
  fields: {
    by: durationSchema({ min: 1_000 }).describe("Longest delay."),
    share: shareSchema().optional().describe("Share of the statements. Default: all."),
  },
  start: (context) =>
    orderNodes(context, {
      order: {
        type: "postgres.slow",
        byMs: Math.ceil(context.spec.by / 1_000),
        ...(context.spec.share === undefined ? {} : { sharePpm: context.spec.share }),
      },
      normal: { type: "postgres.slow", byMs: 0 },
      point: "postgres.delay",
    }),
  begins: ({ does, field, spec }) => {
    const scope = spec["share"] === undefined ? "each statement" : `${field("share")} of the statements`;
    return `${does("delays", "delay")} ${scope} by up to ${field("by")}.`;
  },
  ends: ({ does }) => `${does("runs", "run")} statements without delay again.`,
  draws: { fields: ({ ms }) => ({ by: ms(5, 1_000) }) },
});
