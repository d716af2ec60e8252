import type { DropReason } from "./record.ts";

const DROP_CAUSES: Readonly<Record<DropReason, string>> = {
  partition: "the link was cut",
  loss: "the network lost it",
  crashed: "the receiver was down",
  "stale-connection": "its connection had ended",
  "queue-full": "a queue was full",
  "unknown-node": "no node has that name",
  blackhole: "the link dropped it silently",
  corrupt: "it was damaged",
};

/** The reason why a message did not arrive, as a clause: `the fault "cut" dropped it`. */
export function describeDropCause(reason: DropReason, fault: string): string {
  if (fault === "") return DROP_CAUSES[reason];
  return reason === "crashed" ? `the fault "${fault}" had stopped the receiver` : `the fault "${fault}" dropped it`;
}
