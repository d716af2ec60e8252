import { findConnections } from "./connections.ts";
import { defineFault } from "../define-fault.ts";
import type { Micros } from "../../../trace/record.ts";

/** Longer than a delayed acknowledgement. */
const POLL: Micros = 100_000;
/** The longest wait for a write. */
const WAIT_MAX: Micros = 60_000_000;
/** Enough for the end of a line, of a chunk and of a body. */
const LOST_BYTES_MAX = 10;

export const cutShort = defineFault({
  kind: "cut-short",
  family: "network",
  about:
    "Delivers the server's next write on open TCP connections without its last bytes, and then resets the connection. The client is left with the first part of an answer or a message. At a call, it acts only on the connection of that call.",
  touches: "A write that was cut short.",
  examples: ["{ kind: cut-short, links: [[n1, n2]], at: 5s }"],
  on: "links",
  endsItself: true,
  start: (fault) => {
    const open = new Set(findConnections(fault));
    const undo = [...open].map((ends) => {
      const { connection: server } = ends[0].connection.isClient ? ends[1] : ends[0];
      const resetOnceDelivered = (acknowledged: number): void => {
        const { bytesAcknowledged } = server;
        if (bytesAcknowledged > acknowledged) return fault.after(POLL, () => resetOnceDelivered(bytesAcknowledged));
        for (const { connection } of ends) if (connection.state !== "CLOSED") connection.abort("ECONNRESET");
        open.delete(ends);
        if (open.size === 0) fault.finish();
      };
      return server.cutNextWrite(({ length }) => {
        fault.touch();
        resetOnceDelivered(-1);
        return length - Math.min(LOST_BYTES_MAX, Math.ceil(length / 2));
      });
    });
    fault.after(open.size === 0 ? 0 : WAIT_MAX, fault.finish);
    return () => undo.forEach((spare) => spare());
  },
  begins: ({ groups, spec, who, ofWhom }) =>
    groups.length === 2 && spec["links"] === undefined
      ? `The connection between ${who} is reset in the middle of a message.`
      : `Connections ${ofWhom} are reset in the middle of the server's next message.`,
  ends: () => "",
  draws: "It waits for a write. The incidents of a service include it.",
});
