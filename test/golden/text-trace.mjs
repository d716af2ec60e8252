/** Records that outline the whole run: faults, and states that change their value. */
function outlineOf(trace, limit) {
  const outline = new Set();
  const last = new Map();
  for (let id = 0; id < trace.count && outline.size < limit; id++) {
    const record = trace.record(id);
    if (record.kind !== "state" && record.kind !== "fault") continue;
    if (record.kind === "state") {
      const place = `${record.node} ${record.key}`;
      if (last.get(place) === record.value) continue;
      last.set(place, record.value);
    }
    outline.add(id);
  }
  return outline;
}

/**
 * A trace for people and for comparison, one event a line.
 *
 * Faults and changes of state are shown for the whole run; what repeats (messages, timers, operations, points, a state
 * written again with the same value) is shown from the beginning for as long as the lines suffice, then counted. So a
 * golden file shows the first seconds exactly and the run in outline, and the count of what it leaves out changes with
 * it.
 */
export function textTrace(trace, recordText, maxLines = 900) {
  // A line of the outline may need another one before it, which counts what was left out.
  const outline = outlineOf(trace, Math.floor((maxLines * 0.6) / 2));
  let details = maxLines - 2 * outline.size - 1;
  const lines = [];
  let left = 0;
  const countLeft = () => {
    if (left > 0) lines.push(`  … ${String(left)} more`);
    left = 0;
  };
  for (let id = 0; id < trace.count; id++) {
    if (!outline.has(id) && details-- <= 0) {
      left++;
      continue;
    }
    countLeft();
    lines.push(recordText(trace.record(id)));
  }
  countLeft();
  return `${lines.join("\n")}\n`;
}
