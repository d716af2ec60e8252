// The `received` entry of `finally`: the requests that took effect at a route of a stub.
import { z } from "zod";
import type { FinalConfig, FinalKind } from "../../../lab/pack/pack.ts";
import type { Program } from "../../../ports/node.ts";
import { toCanonicalText } from "../../../data/exact-json.ts";
import { isRowPath, selectRows } from "../content.ts";
import { reportTo } from "../values.ts";
import { columnsSchema } from "../workload/steps.ts";
import { listEffects } from "./ledger.ts";
import { listParameters, type StubConfig } from "./routes.ts";

export const receivedFields = z.strictObject({
  received: z.string().describe("A route of a node with the program http-stub. Each request with an effect is a row."),
  node: z.string().optional().describe("The node for `received`; default the only one."),
  value: columnsSchema
    .optional()
    .describe("For `received`: the paths of a row's values. Without it, the number of requests."),
  distinct: z.boolean().optional().describe("For `received`: equal rows count once."),
  equals: z.int().min(0).optional().describe("For `received`: the number of rows."),
});

interface ReceivedConfig extends FinalConfig {
  readonly fields: z.infer<typeof receivedFields>;
}

const reader: Program<ReceivedConfig> = {
  name: "stub-reader",
  ambient: "refuse",
  start(env, { fields: { received, value, distinct, equals }, server, wantsRows }) {
    const requests = listEffects(env, server?.id ?? "").filter(({ route }) => route === received);
    const all = requests.flatMap((request) => (value === undefined ? [[]] : selectRows(request, value)));
    const rows = distinct === true ? [...new Map(all.map((row) => [toCanonicalText(row), row])).values()] : all;
    const holds = equals === undefined || equals === rows.length;
    const got = value === undefined ? `${rows.length} took effect` : `its requests give ${rows.length} rows`;
    const table = wantsRows === true && { rows: JSON.stringify(value === undefined ? [[rows.length]] : rows) };
    env.observer.point("finally.result", { holds, message: holds ? got : `${got}; expected ${equals}`, ...table });
    return {};
  },
};

export const finalReceived: FinalKind = {
  key: "received",
  serves: "http-stub",
  fields: receivedFields,
  fieldsIn: ({ server }) =>
    receivedFields.superRefine(({ received, value, distinct }, context) => {
      const report = reportTo(context);
      const routes = Object.keys((server as StubConfig | undefined)?.routes ?? {});
      if (server !== undefined && !routes.includes(received))
        report(["received"], `a route of the stub as it is written there: ${routes.join(", ") || "it has none"}`);
      if (distinct === true && value === undefined) report(["distinct"], "value beside it, such as value: json.order");
      const parameters = listParameters(received);
      const isKnown = (path: string): boolean =>
        parameters.includes(path) || path.startsWith("query.") || (path !== "status" && isRowPath(path));
      if (![value ?? []].flat().every(isKnown))
        report(["value"], `paths, such as ${["json.order", "form.amount", "query.id", ...parameters].join(", ")}`);
    }),
  program: reader,
};
