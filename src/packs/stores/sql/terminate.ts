import { defineFault, type DefinedFault, type FaultSchema } from "../../../sim/faults/define-fault.ts";
import { nodesOf } from "../../../sim/faults/fault.ts";
import { watchPoints } from "../../../sim/faults/service/services.ts";

interface Words {
  /** The server's own way to end a connection. */
  readonly command: string;
  /** The name of the fault in a search. */
  readonly action: string;
}

// eslint-disable-next-line @typescript-eslint/no-empty-object-type -- It has no fields of its own.
type NoFields = {};
type Terminate<Kind extends string> = DefinedFault<Kind, FaultSchema<Kind, { readonly program: string }, NoFields>>;

/** Defines `PROGRAM-terminate`. The server receives the admin command `PROGRAM.terminate`, and records the point `PROGRAM.terminated`. */
export function defineTerminate<const Name extends string>(
  program: Name,
  { command, action }: Words,
): Terminate<`${Name}-terminate`> {
  return defineFault({
    kind: `${program}-terminate` as const,
    family: "services",
    about: `Ends a random connection, as \`${command}\` does. If the fault starts at a call, it ends the connection of that call.`,
    touches: "A connection that was open.",
    examples: [`{ kind: ${program}-terminate, at: 5s }`],
    on: { program },
    endsItself: true,
    defaultTargets: (spec, { server }) =>
      server === undefined || nodesOf(spec).some((one) => one !== "callee") ? undefined : { node: server },
    start: ({ cluster, nodes, call, touch, after, finish }) => {
      const end = call?.connection;
      const caller =
        call && end && (end.isClient ? { peer: call.writer, port: end.port } : { peer: end.peer, port: end.peerPort });
      const servers = nodes.map((id) => cluster.node(id)).filter((node) => node.program === program);
      for (const server of servers) server.control({ type: `${program}.terminate`, ...caller });
      // After the events in which the servers take the command.
      after(0, finish);
      return watchPoints(cluster, `${program}.terminated`, ({ node }) => {
        if (servers.some(({ id }) => id === node)) touch();
      });
    },
    begins: ({ does }) => `${does("terminates", "terminate")} a connection.`,
    ends: () => "",
    draws: {},
    actions: [{ name: action, family: "errors" }],
  });
}
