import { SimWorld, type SimWorldOptions } from "../../sim/world.ts";
import type { Kernel, KernelOptions } from "../../sim/kernel/kernel.ts";
import { listSiteLinks } from "../scenario/sites.ts";
import { Rng } from "../../sim/kernel/rng.ts";
import { outsideNodes } from "../../sim/node/patches/sandbox.ts";
import type { NodeSpec } from "../../sim/process/node-world.ts";
import type { Scenario } from "../scenario/model.ts";
import { listClusters } from "./clusters.ts";
import type { VariableWatcher } from "../../sim/node/api/variable-watcher.ts";
import type { ProcessWatcher } from "../../sim/node/api/process-watcher.ts";
import { EPOCH_MS } from "../../text/units.ts";

interface ClusterParts {
  readonly kernel: Kernel;
  readonly specs: readonly NodeSpec[];
  readonly seed: string;
  readonly strict: boolean;
  readonly shims: SimWorldOptions["shims"];
  /** Default: the scenario's date. */
  readonly epochMs?: number | undefined;
}

export function findEpochMs({ date }: Scenario): number {
  return date === undefined ? EPOCH_MS : Date.parse(date);
}

/** The machines of a scenario on its network, none of them started. */
export function createCluster(scenario: Scenario, parts: ClusterParts): SimWorld {
  const { kernel, specs, seed, strict, shims, epochMs = findEpochMs(scenario) } = parts;
  const list = scenario.nodeList;
  const { network, disk } = scenario;
  return new SimWorld({
    kernel,
    rng: new Rng(seed),
    nodes: specs,
    groups: list.groupNames,
    clusters: listClusters(scenario),
    hostNames: list.hostNames,
    addresses: new Map(
      list.members.flatMap(({ id, group: { address } }) => (address === undefined ? [] : [[id, address]])),
    ),
    epochMs,
    network: {
      latency: network.latency,
      links: listSiteLinks(scenario),
      dnsLatency: network.dns ?? network.latency,
      lossPpm: network.loss,
      duplicatePpm: network.duplicate,
      reorderPpm: network.reorder,
      reorderBy: network.reorderBy,
    },
    disk: {
      opLatency: disk.op,
      syncLatency: disk.sync,
      loseUnsynced: disk.loseUnsynced,
      model: disk.model,
      ...(disk.capacity === undefined ? {} : { capacityBytes: disk.capacity }),
    },
    strict,
    shims,
  });
}

/** Node's API for programs that call it. The package's own programs use only their ports, so a run of them loads none of it. */
export async function shimsFor(
  specs: readonly NodeSpec[],
  { onNonDeterministicCall }: Pick<KernelOptions, "onNonDeterministicCall">,
  watchers: { readonly ofCode?: ProcessWatcher | undefined; readonly ofVariables?: readonly VariableWatcher[] } = {},
): Promise<SimWorldOptions["shims"]> {
  // A listener for escapes may let the program continue, with the timers of its node.
  if (onNonDeterministicCall === undefined && specs.every(({ program }) => program.ambient === "refuse"))
    return undefined;
  const { ProcessShims } = await import("../../sim/node/api/shims.ts");
  return (env) => {
    const shims = new ProcessShims(env, outsideNodes);
    shims.process.contexts.watcher = watchers.ofCode;
    shims.process.variableWatchers = watchers.ofVariables ?? [];
    return shims;
  };
}
