import type { LookUp } from "../../ports/machine.ts";
import type { NodeId } from "../../ports/node.ts";
import type { Random } from "../../ports/random.ts";
import { LOOK_UP_RETRY } from "../../trace/retransmission.ts";
import { compileLatency, type LatencySampler, type LatencySpec } from "./distributions.ts";

const LOST: LookUp = { delayUs: 2 * LOOK_UP_RETRY, fails: true, retryUs: LOOK_UP_RETRY };

export interface ResolverFault {
  readonly delayMs?: number;
  readonly fails?: boolean;
  /** The nodes cannot reach the name servers. */
  readonly isUnreachable?: boolean;
  readonly nodes: readonly NodeId[];
  /** In lower case; absent for all names. */
  readonly name?: string | undefined;
  readonly touch: () => void;
}

/** The active faults of name servers. Without them, a look-up takes its usual time. */
export class ResolverFaults {
  readonly #faults = new Set<ResolverFault>();
  readonly #latency: LatencySampler;

  constructor(latency: LatencySpec = { constant: 0 }) {
    this.#latency = compileLatency(latency);
  }

  /** @returns a function that removes the fault. */
  add(fault: ResolverFault): () => void {
    this.#faults.add(fault);
    return () => void this.#faults.delete(fault);
  }

  /** Applies the faults to a look-up that begins now. Delays add up. */
  apply(node: NodeId, name: string, random: Random): LookUp {
    const asked = name.toLowerCase().replace(/\.$/, "");
    const faults = [...this.#faults].filter((fault) => fault.nodes.includes(node) && (fault.name ?? asked) === asked);
    for (const { touch } of faults) touch();
    // A missing route fails at once, and lost queries fail after the timeout.
    if (faults.some(({ isUnreachable }) => isUnreachable === true))
      return random.integer(0, 1) === 0 ? { delayUs: 0, fails: true } : LOST;
    return {
      delayUs: faults.reduce((sum, { delayMs = 0 }) => sum + delayMs * 1_000, this.#latency(random.uint32())),
      fails: faults.some(({ fails }) => fails === true),
    };
  }
}
