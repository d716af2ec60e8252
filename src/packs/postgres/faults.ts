import { defineFault } from "../../sim/faults/define-fault.ts";
import { nodesOf } from "../../sim/faults/fault.ts";
import { orderNodes, watchPoints } from "../../sim/faults/services.ts";
import { durationSchema } from "../../sim/faults/units.ts";

export const postgresTerminate = defineFault({
  kind: "postgres-terminate",
  since: "0.3",
  family: "services",
  about:
    "Ends a random connection, as `pg_terminate_backend` does. If the fault starts at a call, it ends the connection of that call.",
  touches: "A connection that was open.",
  examples: ["{ kind: postgres-terminate, at: 5s }"],
  on: { program: "postgres" },
  endsItself: true,
  defaultTargets: (spec, { server }) =>
    server === undefined || nodesOf(spec).some((one) => one !== "callee") ? undefined : { node: server },
  start: ({ cluster, nodes, call, touch, after, finish }) => {
    const end = call?.connection;
    const caller =
      call && end && (end.isClient ? { peer: call.writer, port: end.port } : { peer: end.peer, port: end.peerPort });
    const servers = nodes.map((id) => cluster.node(id)).filter(({ program }) => program === "postgres");
    for (const server of servers) server.control({ type: "postgres.terminate", ...caller });
    // After the events in which the servers take the command.
    after(0, finish);
    return watchPoints(cluster, "postgres.terminated", ({ node }) => {
      if (servers.some(({ id }) => id === node)) touch();
    });
  },
  begins: ({ does }) => `${does("terminates", "terminate")} a connection.`,
  ends: () => "",
  draws: {},
  actions: [{ name: "terminate the backend", family: "errors" }],
});

export const postgresSlow = defineFault({
  kind: "postgres-slow",
  since: "0.3",
  family: "services",
  harm: "delays",
  about: "Delays each statement by a random time, in which its transaction keeps its locks.",
  touches: "A delayed statement.",
  examples: ["{ kind: postgres-slow, by: 200ms, at: 5s, for: 10s }"],
  on: { program: "postgres" },
  fields: { by: durationSchema({ min: 1_000 }).describe("Longest delay.") },
  start: (context) =>
    orderNodes(context, {
      order: { type: "postgres.slow", byMs: Math.ceil(context.spec.by / 1_000) },
      normal: { type: "postgres.slow", byMs: 0 },
      point: "postgres.delay",
    }),
  begins: ({ does, field }) => `${does("delays", "delay")} each statement by up to ${field("by")}.`,
  ends: ({ does }) => `${does("runs", "run")} statements at once again.`,
  draws: { fields: ({ ms }) => ({ by: ms(5, 1_000) }) },
});
