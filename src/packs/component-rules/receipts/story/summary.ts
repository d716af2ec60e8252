import type { SummaryRow } from "../../../../results/result.ts";

/** Counted facts about a run's receipts. */
export class ReceiptCounts {
  readonly created = new Set<string>();
  /** Number of times that each key entered the OFD's accepted set. */
  readonly accepted = new Map<string, number>();
  readonly dead = new Set<string>();
  attempts = 0;
  replays = 0;
  staleRefusals = 0;
  manualSyncs = 0;
  skippedManually = 0;
  stamps = 0;
  /** Last stamp of each node. */
  readonly stampedBy = new Map<string, string>();
  isMonotonic = true;
  /** Stamp of each till's receipt that was accepted last. */
  readonly ordered = new Map<string, string>();
  isOrdered = true;
}

/** The figures of the summary: created, received, duplicates, breaker, clocks, order. */
export function summarize(
  counts: ReceiptCounts,
  breakers: readonly { readonly node: string; readonly path: string }[],
): SummaryRow[] {
  const { created, accepted, dead } = counts;
  const received = [...accepted.values()].reduce((sum, times) => sum + times, 0);
  const duplicates = received - accepted.size;
  const synced = [...created].filter((id) => accepted.has(id)).length;
  const lost = [...dead].filter((id) => !accepted.has(id)).length;
  const open = [...created].filter((id) => !accepted.has(id) && !dead.has(id)).length;
  const row = (name: string, value: string, isGood = true): SummaryRow => ({ name, value, isGood });
  const more = [
    `${counts.attempts} attempts`,
    ...(counts.replays === 0 ? [] : [`${counts.replays} answered again`]),
    ...(counts.staleRefusals === 0 ? [] : [`${counts.staleRefusals} refused by token`]),
  ];
  const rows = [
    row("receipts created", String(created.size)),
    row("receipts synced", `${synced}${open === 0 ? "" : `, ${open} still pending`}`, open === 0),
    row("OFD received", `${received} in ${more.join(", ")}`),
    row("duplicates", String(duplicates), duplicates === 0),
  ];
  if (dead.size > 0) {
    const had = dead.size - lost;
    rows.push(row("given up", `${dead.size}${had === 0 ? "" : `, ${had} of them accepted`}`, false));
  }
  if (counts.manualSyncs > 0) {
    const ran = counts.manualSyncs - counts.skippedManually;
    rows.push(row("manual syncs", `${counts.manualSyncs}: ${ran} ran, ${counts.skippedManually} found the lock taken`));
  }
  for (const { node, path } of breakers) rows.push(row(`breaker of ${node}`, path));
  const { size } = counts.stampedBy;
  const nodes = `${counts.stamps} stamps on ${size} ${size === 1 ? "node" : "nodes"}`;
  rows.push(row("HLC monotonic", `${counts.isMonotonic ? "yes" : "no"}, ${nodes}`, counts.isMonotonic));
  rows.push(
    row(
      "order preserved",
      counts.isOrdered ? "yes, at the OFD for every till" : "no",
      counts.isOrdered || dead.size > 0,
    ),
  );
  return rows;
}
