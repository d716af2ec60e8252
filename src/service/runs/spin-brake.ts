// Keeps a long run affordable if a program repeats a failed call without a pause. Its answers get a delay that no timeout notices, for as
// long as the loop lasts. That cannot end the failures, and it does not keep them from ending.
import type { Micros } from "../../trace/record.ts";
import { spinningView, type FailingLink } from "../calls/spinning.ts";
import type { Steering } from "../../lab/run/extension.ts";

const POLL: Micros = 1_000_000;
/** The extra latency that slows a loop down. */
const DELAY: Micros = 80_000;

export function brakeSpinningClients({ cluster, readView }: Steering): void {
  const { kernel, network } = cluster;
  const effect = { fault: "long-run", touch: () => undefined, extraLatency: () => DELAY };
  /** Each with the end of its delay. */
  const braked = new Map<FailingLink, () => void>();
  const check = (): void => {
    const spinning = readView(spinningView).list(kernel.now);
    for (const [link, release] of braked) {
      if (spinning.includes(link)) continue;
      release();
      braked.delete(link);
    }
    for (const link of spinning)
      if (!braked.has(link)) braked.set(link, network.addEffect(link.server, link.client, effect));
    cluster.at(kernel.now + POLL, check);
  };
  cluster.at(kernel.now + POLL, check);
}
