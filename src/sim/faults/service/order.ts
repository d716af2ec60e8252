import { z } from "zod";
import type { Message } from "../../../data/plain.ts";
import { defineFault } from "../define-fault.ts";

export const order = defineFault({
  kind: "order",
  live: true,
  family: "services",
  about: "Sends an operator's command, called an order, to the programs of nodes.",
  touches: "A node whose program accepts orders.",
  examples: ["{ kind: order, node: leader, order: { type: cache.clear }, at: 10s }"],
  fields: {
    order: z
      .looseObject(
        { type: z.string().min(1).describe("Type of the order, such as cache.clear.") },
        { error: "an order, such as { type: cache.clear }" },
      )
      .describe("The order: its type and further fields."),
  },
  endsItself: true,
  start: ({ cluster, nodes, spec, touch, after, finish }) => {
    for (const id of nodes) if (cluster.node(id).control(spec.order as Message)) touch();
    after(0, finish);
  },
  disturbs: "nobody",
  begins: ({ does, spec }) => `${does("is", "are")} told: ${orderText(spec["order"])}.`,
  ends: () => "",
  draws: "What an operator can order is a matter of the program.",
});

/** `group.change, remove n1 n2`. */
function orderText(order: unknown): string {
  const { type, ...more } = (order ?? {}) as Readonly<Record<string, unknown>>;
  const parts = Object.entries(more).map(([key, value]) => {
    const text = Array.isArray(value) ? value.join(" ") : typeof value === "string" ? value : JSON.stringify(value);
    return `${key} ${text}`;
  });
  return [String(type), ...parts].join(", ");
}
