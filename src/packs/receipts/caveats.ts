import type { CheckerContext } from "../../lab/checkers/checker.ts";
import { configEntry } from "../../lab/checkers/views/fields.ts";
import type { Caveat } from "../../lab/pack/pack.ts";
import type { TraceRecord } from "../../trace/record.ts";
import { formatSeconds } from "../../trace/units.ts";
import { memoryLoss } from "../locks/lock-view.ts";

export const CAVEATS: readonly Caveat[] = [
  { rules: ["fencing-grows"], watch: (context) => (record) => watchUnsharedBooks(context, record) },
];

/**
 * Excuses what is found once a Redis server has lost its memory whose lock is shared by adapters that keep a buffer each: every one counts
 * the server's lives by itself, and who has missed one numbers its grants too low.
 */
function watchUnsharedBooks(context: CheckerContext, record: TraceRecord): void {
  const lost = memoryLoss(record);
  if (lost === undefined) return;
  const adapters = context.run.nodes.filter(
    ({ program, config }) =>
      program === "pos-adapter" &&
      configEntry(config, "buffer") !== "replicated" &&
      configEntry(config, "redis") === record.node,
  );
  if (adapters.length < 2) return;
  const reason = `${record.node} ${lost} at ${formatSeconds(record.time)}, and adapters that share no buffer agree on no epoch for what it grants since`;
  context.excuse({ reason, from: record.time });
}
