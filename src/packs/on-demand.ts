// The packs that a scenario needs. For the simulated programs, this file knows them. Any other program can speak every protocol
// and use every component, so it needs all packs.
import type { Pack } from "../lab/pack/pack.ts";
import { breakers } from "./component-rules/circuit-breaker/pack.ts";
import { ha } from "./component-rules/ha/pack.ts";
import { hybridClocks } from "./component-rules/hlc/pack.ts";
import { locks } from "./component-rules/lock/pack.ts";

const RECEIPTS = ["pos-adapter", "ofd", "redis", "receipts"];
const DATABASE_CLIENTS = ["kv", "sessions"];
/** The programs and kinds of workloads whose packs are known. */
const SIMULATED = ["ha-node", "ryw-proxy", ...DATABASE_CLIENTS, ...RECEIPTS];

/** Every scenario needs these. */
const COMPONENTS = [ha, locks, breakers, hybridClocks];

/** Keys that bring in other code, or random faults, whose kinds a seed chooses by their index among those of all packs. */
const OPEN_KEYS = [
  "run",
  "command",
  "image",
  "compose",
  "client",
  "protocol",
  "use",
  "finally",
  "plan",
  "script",
  "request",
];

/**
 * Lists the programs and the kinds of workloads of a scenario.
 *
 * @param scenario  As written, and not validated yet.
 * @returns `undefined` if the scenario needs all packs.
 */
export function listSimulatedNames(scenario: unknown): string[] | undefined {
  const { nodes, workload = [] } = Object(scenario) as { nodes?: unknown; workload?: unknown };
  if (!Array.isArray(nodes) || !Array.isArray(workload) || hasOpenKey(scenario)) return undefined;
  const names = [...listValues(nodes, "program"), ...listValues(workload, "kind")];
  return names.every((name) => SIMULATED.includes(name)) ? names : undefined;
}

/**
 * Loads the packs for those names, in the order of `list.ts`. A scenario that names a fault or a rule of another pack is invalid
 * with them, and must be validated again with all.
 */
export async function loadPacksOf(names: ReadonlySet<string>): Promise<Pack[]> {
  const packs = [...COMPONENTS];
  if (RECEIPTS.some((name) => names.has(name)))
    packs.unshift(
      (await import("./stores/redis/pack.ts")).redis,
      (await import("./component-rules/receipts/pack.ts")).receipts,
    );
  if (DATABASE_CLIENTS.some((name) => names.has(name))) packs.push((await import("./workloads/pack.ts")).workloads);
  return packs;
}

function listValues(entries: readonly unknown[], key: string): string[] {
  return entries
    .map((entry) => (Object(entry) as Record<string, unknown>)[key])
    .map((value) => (typeof value === "string" ? value : ""));
}

/** Searches at any depth. An alias of YAML can make a value contain itself. */
function hasOpenKey(scenario: unknown): boolean {
  const values = new Set([scenario]);
  for (const value of values) {
    if (typeof value !== "object" || value === null) continue;
    if (OPEN_KEYS.some((key) => key in value)) return true;
    for (const part of Object.values(value)) values.add(part);
  }
  return false;
}
