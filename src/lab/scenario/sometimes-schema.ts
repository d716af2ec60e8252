import { z } from "zod";
import { stateValuesSchema } from "./state-words.ts";

const writtenSchema = z
  .strictObject({
    name: z
      .string({ error: "a short description of the event" })
      .min(1)
      .max(120)
      .describe("Short description of the event."),
    node: z.string().optional().describe("The node it happens at; default any."),
    state: z
      .record(z.string(), stateValuesSchema)
      .optional()
      .describe("Simultaneous states of one node: keys and values."),
    point: z.string().min(1).optional().describe("Instead of a state: the name of an event that a program records."),
    fields: z
      .record(z.string(), stateValuesSchema)
      .optional()
      .describe("Values that the fields of that event must have."),
    complete: z
      .enum(["ok", "fail", "info"])
      .optional()
      .describe(
        "Instead of a state: a client's operation ends with this outcome. info means that its effect is unknown.",
      ),
  })
  .superRefine((written, context) => {
    const given = [written.state, written.point, written.complete].filter((part) => part !== undefined).length;
    const add = (message: string): void =>
      context.addIssue({ code: "custom", message, params: { code: "SCENARIO_SOMETIMES" } });
    if (given !== 1) add("one of state, point and complete");
    else if (written.fields !== undefined && written.point === undefined) add("fields only with a point");
    else if (written.state !== undefined && Object.keys(written.state).length === 0) add("a state");
  });

/** Something that should happen sometimes: as data, or by the name of a probe in code. */
export const sometimesSchema = z.union([z.string().min(1), writtenSchema], {
  error: "the name of a probe, or { name, state }",
});

/** Requested event as data, with its values as text. */
export type WrittenProbe = z.output<typeof writtenSchema>;
