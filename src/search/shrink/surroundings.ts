// Steps of shrinking for everything but the faults: the duration, the checks, the load, the nodes, the network and the disks.
import { isStateRule } from "../../lab/scenario/check-schema.ts";
import { UNTIL } from "../../lab/scenario/timeline.ts";
import { formatDuration, parseDuration } from "../../text/units.ts";
import { endingAt, HISTORY_MIN, listSmallerCounts, withoutKey, type Reducer } from "./candidates.ts";
import { ddmin } from "../../data/ddmin.ts";
import { listShorterDurations } from "./weaken.ts";

/** The shortest load, µs. */
const LOAD_MIN = 10_000;

/** Ends the run soon after the failure. */
export async function cutTail(shrinker: Reducer): Promise<void> {
  // The end of a run with `finally`, or without `duration`, follows from its workloads.
  if (shrinker.best.duration === undefined || (shrinker.best.finally ?? []).length > 0) return;
  const duration = parseDuration(shrinker.best.duration) ?? 0;
  for (const unit of [100_000, 1_000_000]) {
    const end = Math.ceil((shrinker.failedAt + 1) / unit) * unit;
    if (end < duration && (await shrinker.tryChanged(endingAt(shrinker.best, end), `${formatDuration(end)} long`)))
      return;
  }
  // A rule about what must happen moves with the end.
  for (const shorter of listShorterDurations(duration).reverse())
    if (await shrinker.tryChanged(endingAt(shrinker.best, shorter), `${formatDuration(shorter)} long`))
      return cutTail(shrinker);
}

export async function dropExpects(shrinker: Reducer): Promise<void> {
  const expects = shrinker.best.expect ?? [];
  if (expects.length === 0 || (await shrinker.tryChanged({ ...shrinker.best, expect: [] }, "no expectation"))) return;
  await ddmin(expects, (kept) =>
    kept.length === 0
      ? Promise.resolve(false)
      : shrinker.tryChanged({ ...shrinker.best, expect: [...kept] }, "fewer expectations"),
  );
}

/** Rules about states name faults and nodes, which could not go as long as a rule needs them. */
export async function dropRules(shrinker: Reducer): Promise<void> {
  const { checks } = shrinker.best;
  if (typeof checks !== "object" || checks.length < 2) return;
  for (const rule of checks.filter(isStateRule)) {
    const kept = (shrinker.best.checks as typeof checks).filter((other) => other !== rule);
    await shrinker.tryChanged({ ...shrinker.best, checks: kept }, "fewer rules");
  }
}

export async function dropSurroundings(
  shrinker: Reducer,
  { keepsNodes }: { readonly keepsNodes?: boolean },
): Promise<void> {
  await dropClients(shrinker);
  await dropRequests(shrinker);
  if (keepsNodes !== true) await dropNodes(shrinker);
  if (shrinker.best.network !== undefined)
    await shrinker.tryChanged(withoutKey(shrinker.best, "network"), "the default network");
  // A finding keeps its model, or the milder one, so that it says which file systems can fail in this way.
  if (shrinker.best.disk !== undefined && shrinker.best.disk.model === undefined)
    await shrinker.tryChanged(withoutKey(shrinker.best, "disk"), "the default disks");
  if (shrinker.best.disk?.model === "posix")
    await shrinker.tryChanged({ ...shrinker.best, disk: { ...shrinker.best.disk, model: "ext4" } }, "ext4");
}

async function dropClients(shrinker: Reducer): Promise<void> {
  for (let i = (shrinker.best.workload?.length ?? 0) - 1; i >= 0; i--) {
    const workload = shrinker.best.workload ?? [];
    const one = workload[i];
    if (one === undefined) continue;
    const others = workload.toSpliced(i, 1);
    if (others.length > 0 && (await shrinker.tryChanged({ ...shrinker.best, workload: others }, "fewer clients", true)))
      continue;
    for (const clients of listSmallerCounts(one.clients ?? one.count ?? 1)) {
      const changed = workload.with(i, { ...one, [one.count === undefined ? "clients" : "count"]: clients });
      if (await shrinker.tryChanged({ ...shrinker.best, workload: changed }, "fewer clients", true)) break;
    }
  }
}

/** Ends each workload with an own end sooner. */
async function dropRequests(shrinker: Reducer): Promise<void> {
  const { workload = [], duration, finally: finals = [] } = shrinker.best;
  if (duration !== undefined && finals.length === 0) return;
  for (const [i, entry] of workload.entries()) {
    if (entry.run !== undefined) continue;
    const until = parseDuration(entry.until ?? "") ?? UNTIL;
    const needed = Math.ceil((shrinker.failedAt + 1) / 100_000) * 100_000;
    const least = entry.client !== undefined || "generator" in entry ? HISTORY_MIN : LOAD_MIN;
    const ends = [Math.max(needed, least), ...listShorterDurations(until)].filter((one) => one < until && one >= least);
    for (const end of ends.toSorted((a, b) => a - b)) {
      const changed = workload.with(i, { ...entry, until: formatDuration(end) });
      // A final check that counts requests fails with fewer of them, whatever the faults.
      if (await shrinker.tryChanged({ ...shrinker.best, workload: changed }, "fewer requests", finals.length > 0))
        return dropRequests(shrinker);
    }
  }
}

async function dropNodes(shrinker: Reducer): Promise<void> {
  for (let i = shrinker.best.nodes.length - 1; i >= 0; i--) {
    const { nodes } = shrinker.best;
    const group = nodes[i];
    if (group === undefined) continue;
    const others = nodes.toSpliced(i, 1);
    if (others.length > 0 && (await shrinker.tryChanged({ ...shrinker.best, nodes: others }, "fewer nodes", true)))
      continue;
    for (const count of listSmallerCounts(group.count ?? 1)) {
      const changed = nodes.with(i, { ...group, count });
      if (await shrinker.tryChanged({ ...shrinker.best, nodes: changed }, "fewer nodes", true)) break;
    }
  }
}
