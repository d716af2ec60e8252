import { z } from "zod";
import { tcp, TcpStack } from "../../tcp/tcp-stack.ts";
import { findConnections } from "./connections.ts";
import { defineFault } from "../define-fault.ts";
import { nodesOf } from "../fault.ts";
import { targetSchema, type NodeId } from "../targets.ts";
import { list } from "../words.ts";

export const refuse = defineFault({
  kind: "refuse",
  family: "network",
  about:
    "Makes nodes refuse TCP connections (ECONNREFUSED), as a stopped server or a proxy without one does. Their processes go on, and lose no data.",
  touches: "A connection that was refused or reset.",
  examples: [
    "{ kind: refuse, node: n1, at: 5s, for: 30s }",
    "{ kind: refuse, node: n1, clients: [n2], connections: new, at: 5s, for: 30s }",
  ],
  fields: {
    clients: z.array(targetSchema).min(1).optional().describe("The nodes that are refused. Default: all others."),
    connections: z
      .enum(["all", "new"])
      .default("all")
      .describe("With all, open connections are reset at the start. With new, they stay."),
  },
  groups: (spec) => (spec.clients === undefined ? [nodesOf(spec)] : [nodesOf(spec), spec.clients]),
  defaultTargets: (spec, { node, server = node }) => (nodesOf(spec).length > 0 ? undefined : { node: server }),
  start: ({ cluster, spec, groups: [servers = [], clients], touch }) => {
    let isActive = true;
    const isRefused = (server: NodeId, client: NodeId): boolean =>
      isActive && server !== client && servers.includes(server) && clients?.includes(client) !== false;
    const install = (service: unknown): void => {
      if (!(service instanceof TcpStack)) return;
      service.filters.push((client) => {
        if (isRefused(service.env.id, client)) touch();
        return !isRefused(service.env.id, client);
      });
    };
    for (const id of servers) install(cluster.node(id).machine?.findRunning(tcp));
    // A machine that gets its power back has a new stack.
    cluster.services.onStart.push(install);

    const open =
      spec.connections === "all" ? findConnections({ cluster, spec: { both: true }, groups: [servers] }) : [];
    for (const [client, server] of open) {
      if (!isRefused(server.node, client.node)) continue;
      touch();
      client.connection.abort("ECONNRESET");
      server.connection.abort("ECONNRESET");
    }
    return () => (isActive = false);
  },
  begins: ({ groups: [servers = [], clients], spec }) =>
    `${list(servers)} ${servers.length === 1 ? "refuses" : "refuse"} ${spec["connections"] === "new" ? "new " : ""}connections${clients === undefined ? "" : ` of ${list(clients)}`}.`,
  ends: ({ groups: [servers = []] }) =>
    `${list(servers)} ${servers.length === 1 ? "accepts" : "accept"} connections again.`,
  draws: "Only programs with TCP connections are affected. The incidents of a service include it.",
});
