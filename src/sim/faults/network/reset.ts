import { findConnections } from "./connections.ts";
import { defineFault } from "../define-fault.ts";

export const reset = defineFault({
  kind: "reset",
  family: "network",
  about:
    "Resets the TCP connections of links, once, as a proxy or a firewall does. Both processes live on and get ECONNRESET; data in transit is lost.",
  touches: "A connection that was open.",
  examples: ["{ kind: reset, links: [[n1, n2]], at: 5s }"],
  on: "links",
  endsItself: true,
  start: (fault) => {
    for (const ends of findConnections(fault)) {
      fault.touch();
      for (const { connection } of ends) connection.abort("ECONNRESET");
    }
    fault.finish();
    return undefined;
  },
  begins: ({ groups, spec, who, ofWhom }) =>
    groups.length === 2 && spec["links"] === undefined
      ? `The connection between ${who} is reset.`
      : `Connections ${groups.length > 1 ? `between ${who}` : ofWhom} are reset.`,
  ends: () => "",
  draws: { onlyNamed: "only programs with TCP connections are affected" },
});
