import { declaresComponent, type RunFacts } from "../../../lab/checkers/facts.ts";
import type { Scope } from "../../../lab/checkers/scope.ts";
import { configEntry } from "../../../lab/checkers/views/fields.ts";
import type { Caveat } from "../../../lab/pack/pack.ts";
import { findClusters } from "../group/cluster.ts";
import { separate } from "../group/scopes.ts";
import type { Assumption } from "../../../lab/checkers/assumption.ts";

/** Each such adapter counts the server's restarts by itself, and one that has missed a restart numbers its grants too low from then on. */
const SHARED_EPOCHS: Assumption = {
  text: "A Redis server keeps its memory if its lock is shared by points of sale that have separate buffers.",
  brokenBy: ["process-end", "lost-writes", "two-primaries"],
  findExposure: ({ nodes }, { run }) => ({ nodes: nodes.filter((node) => hasSeparateBuffers(run, node)), from: 0 }),
};

export const CAVEATS: readonly Caveat[] = [
  {
    rules: ["no-lost-receipt", "no-duplicate-receipt", "receipt-order", "receipts-drain", "no-early-dead-letter"],
    scopes: byBuffer,
  },
  { rules: ["fencing-grows"], assumptions: [SHARED_EPOCHS] },
];

/** Each cluster of adapters has its own buffer and its own majority. It is judged with the servers that it calls. */
function byBuffer(run: RunFacts): Scope[] {
  const clusters = findClusters(run).filter((nodes) => nodes.some((node) => declaresComponent(node, "receipts")));
  const withServers = clusters.map((nodes) => {
    const called = nodes.flatMap(({ config }) => [configEntry(config, "ofd"), configEntry(config, "redis")]);
    return [...nodes, ...run.nodes.filter(({ id }) => called.includes(id))];
  });
  return clusters.length < 2 ? [] : separate(run, withServers);
}

function hasSeparateBuffers({ nodes }: RunFacts, server: string): boolean {
  const adapters = nodes.filter(
    (node) =>
      declaresComponent(node, "receipts") &&
      configEntry(node.config, "buffer") !== "replicated" &&
      configEntry(node.config, "redis") === server,
  );
  return adapters.length > 1;
}
