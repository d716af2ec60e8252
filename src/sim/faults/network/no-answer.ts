import { findConnections } from "./connections.ts";
import { defineFault } from "../define-fault.ts";
import type { Micros } from "../../../trace/record.ts";

const POLL: Micros = 100_000;
/** The longest timeout that is usual for a call. */
const TIMEOUT_MAX: Micros = 60_000_000;

export const noAnswer = defineFault({
  kind: "no-answer",
  family: "network",
  about:
    "Discards whatever the server writes on open TCP connections from now on, as a stuck handler or proxy does. Requests still take effect, TCP keepalive succeeds, and each connection stays open until its client closes it. New connections work. At a call, it acts only on the connection of that call. It counts as ended once the clients have hung up, or after 60 s.",
  touches: "A connection that was open.",
  examples: ["{ kind: no-answer, links: [[n1, n2]], at: 5s }"],
  on: "links",
  endsItself: true,
  start: (fault) => {
    const ends = findConnections(fault)
      .flat()
      .filter(({ connection }) => !connection.isClient);
    for (const { connection } of ends) connection.mute();
    fault.touch(ends.length);
    // Rules count their deadlines from the end of a fault, and a client that still waits for its timeout has done nothing wrong.
    const poll = (): void => {
      if (ends.every(({ connection }) => connection.hasFin || connection.state === "CLOSED")) fault.finish();
      else fault.after(POLL, poll);
    };
    fault.after(POLL, poll);
    fault.after(TIMEOUT_MAX, fault.finish);
    return undefined;
  },
  begins: ({ groups, spec, who, ofWhom }) =>
    groups.length === 2 && spec["links"] === undefined
      ? `A call between ${who} never gets its answer.`
      : `Open connections ${ofWhom} get no more answers.`,
  ends: () => "",
  draws: "Only a client with a timeout survives it. The incidents of a service include it.",
});
