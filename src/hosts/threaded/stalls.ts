import type { z } from "zod";
import { defineFault, type DefinedFault, type FaultSchema } from "../../sim/faults/define-fault.ts";
import { orderNodes } from "../../sim/faults/service/services.ts";
import { shareSchema } from "../../sim/faults/units.ts";

const SHARE_PPM = 20_000;

type Stalls<Kind extends string> = DefinedFault<
  Kind,
  FaultSchema<Kind, { readonly program: string }, { share: z.ZodOptional<ReturnType<typeof shareSchema>> }>
>;

/** Defines the fault `PROGRAM-stalls`, for a server that serves each client on a thread of its own. */
export function defineStalls<const Name extends string>(program: Name): Stalls<`${Name}-stalls`> {
  const kind = `${program}-stalls` as const;
  return defineFault({
    kind,
    family: "services",
    harm: "delays",
    about:
      "Lets threads that serve a client lose up to a millisecond before some of their mutexes, as on a busy machine. Statements then overlap inside the server.",
    touches: "A thread that lost time.",
    examples: [`{ kind: ${kind}, at: 0s, for: 10s }`],
    on: { program },
    fields: {
      share: shareSchema()
        .optional()
        .describe(`Share of the mutexes. Default ${SHARE_PPM / 10_000}%.`),
    },
    start: (context) =>
      orderNodes(context, {
        order: { type: "server.stalls", share: (context.spec.share ?? SHARE_PPM) / 1_000_000 },
        normal: { type: "server.stalls", share: 0 },
        point: "server.stalled",
      }),
    begins: ({ does }) => `${does("lets", "let")} statements overlap.`,
    ends: ({ does }) => `${does("runs", "run")} each statement at once again.`,
    draws: {},
    actions: [{ name: `stall the threads of ${program}`, family: "delays" }],
  });
}
