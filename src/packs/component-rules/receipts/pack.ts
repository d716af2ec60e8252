// The receipts of shops, which must reach a tax service once and in order. It is the example application of the lock, the circuit
// breaker and the hybrid logical clock.
//
// An example. The tax service is out of reach for a while, and the receipts of that time arrive later:
//
//   nodes:
//     - { program: pos-adapter, name: pos, count: 2 }
//     - { program: redis, prefix: redis }
//     - { program: ofd, prefix: ofd }
//   workload: [{ kind: receipts, rate: 5/s, until: 5s }]
//   faults: [{ kind: partition, shape: isolate, node: ofd1, at: 2s, for: 1s }]
//   duration: 30s
//
// A *till* is a client that creates receipts. A *point of sale* (`pos-adapter`) keeps them in its *buffer*, and sends them while it
// holds the lock. The *OFD* is the tax service. A receipt that the OFD keeps refusing becomes a *dead letter*, which an operator handles.
import type { Pack } from "../../../lab/pack/pack.ts";
import type { Headline } from "../../../lab/pack/page.ts";
import type { RunResult } from "../../../results/result.ts";
import { CAVEATS } from "./caveats.ts";
import { ofdFails } from "./faults/ofd-fails.ts";
import { ofdTimeoutAfterAccept } from "./faults/ofd-timeout-after-accept.ts";
import { ofdSlow } from "./faults/ofd-slow.ts";
import { ofdDuplicateDelivery } from "./faults/ofd-duplicate-delivery.ts";
import { ofd } from "./programs/ofd.ts";
import { posAdapter } from "./programs/pos-adapter.ts";
import { breakerRecovers } from "./rules/breaker-recovers.ts";
import { noDuplicateReceipt } from "./rules/no-duplicate-receipt.ts";
import { noEarlyDeadLetter } from "./rules/no-early-dead-letter.ts";
import { noLostReceipt } from "./rules/no-lost-receipt.ts";
import { receiptOrder } from "./rules/receipt-order.ts";
import { receiptsDrain } from "./rules/receipts-drain.ts";
import { receipts as workload } from "./workload.ts";
import { receiptMeter } from "./metrics.ts";

/** Receipts of shops: points of sale that send them to an OFD, one at a time by a lock. */
export const receipts: Pack = {
  name: "receipts",
  programs: [ofd, posAdapter],
  workloads: [workload],
  faults: [ofdFails, ofdTimeoutAfterAccept, ofdSlow, ofdDuplicateDelivery],
  incidents: [
    {
      programs: [ofd.name],
      kind: "errors",
      name: "{target} fails",
      title: "{victim} fails each registration for {length}",
      families: ["errors"],
      length: "breaker",
      faults: ({ victim, length }) => [{ kind: ofdFails.kind, node: victim, for: length }],
    },
  ],
  checkers: [breakerRecovers, noDuplicateReceipt, noEarlyDeadLetter, noLostReceipt, receiptOrder, receiptsDrain],
  caveats: CAVEATS,
  meters: [receiptMeter],
  story: async ({ nodes }) => {
    const hasOneBuffer = nodes.some(
      ({ config }) => (config as { readonly buffer?: unknown } | null)?.buffer === "replicated",
    );
    const involved = nodes
      .filter(({ program }) => ["pos-adapter", "redis", "ofd"].includes(program))
      .map(({ id }) => id);
    return new (await import("./story/story.ts")).ReceiptStory({ hasOneBuffer, involved });
  },
  page: {
    headline: allArrived,
    events: {
      "ofd.attempt": "receives the receipt {key} from {by}",
      "ofd.accept": "accepts a receipt from {by}",
      "ofd.refuse": "refuses the receipt {key} from {by}",
      "receipt.create": "creates the receipt {id}",
      "receipt.status": "marks the receipt {id} as {to}",
    },
  },
};

/** A sentence for a run whose receipts all arrived exactly once. */
function allArrived({ summary }: RunResult): Headline | undefined {
  const value = (name: string): string | undefined => summary.find((row) => row.name === name)?.value;
  const created = value("receipts created");
  if (created === undefined) return undefined;
  if (value("receipts synced") !== created || value("duplicates") !== "0") return undefined;
  return { opening: `All ${created} receipts reached the tax service (OFD), none twice.` };
}
