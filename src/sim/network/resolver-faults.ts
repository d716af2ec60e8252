import type { LookUpTrouble } from "../../system/ports/machine.ts";
import type { NodeId } from "../../system/ports/node.ts";

export interface ResolverFault extends Partial<LookUpTrouble> {
  readonly nodes: readonly NodeId[];
  /** In lower case; absent for all names. */
  readonly name?: string | undefined;
  readonly touch: () => void;
}

/** The active faults of name servers. Without them, a look-up takes no time. */
export class ResolverFaults {
  readonly #faults = new Set<ResolverFault>();

  /** @returns a function that removes the fault. */
  add(fault: ResolverFault): () => void {
    this.#faults.add(fault);
    return () => void this.#faults.delete(fault);
  }

  /** Applies the faults to a look-up that begins now. Delays add up. */
  apply(node: NodeId, name: string): LookUpTrouble | undefined {
    if (this.#faults.size === 0) return undefined;
    const asked = name.toLowerCase().replace(/\.$/, "");
    const faults = [...this.#faults].filter((fault) => fault.nodes.includes(node) && (fault.name ?? asked) === asked);
    for (const { touch } of faults) touch();
    if (faults.length === 0) return undefined;
    return {
      delayMs: faults.reduce((sum, { delayMs = 0 }) => sum + delayMs, 0),
      fails: faults.some(({ fails }) => fails === true),
    };
  }
}
