import type { NodeList } from "./nodes.ts";
import type { Problem } from "./problems.ts";

/** Finds a fixed address that several nodes would have. */
export function checkAddresses({ groups }: NodeList): Problem[] {
  const taken = new Set<string>();
  return groups.flatMap(({ spec: { address }, ids, index }): Problem[] => {
    if (address === undefined) return [];
    const isShared = ids.length > 1 || taken.has(address);
    taken.add(address);
    if (!isShared) return [];
    const message = `The address ${address} is already used by another node.`;
    const expected = "an entry with one node for each address";
    return [{ code: "SCENARIO_DUPLICATE_NODE", path: ["nodes", index, "address"], message, expected }];
  });
}
