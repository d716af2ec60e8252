// What really happened in a run, from the lines that its peers print. It uses none of Faultline's rules or metrics.
// A peer prints "truth can" every 0.25 s while a write would succeed there, and "truth can read" while a majority would confirm a read.
// So all times are good to about 0.3 s.
const BEAT = 0.25;
/** After a longer silence, the peer could not have acknowledged a write. */
const SILENCE = 0.44;

/** @param lines  Each has `node`, `text` and `time` in seconds. @param end  The time up to which the peers have run. */
export function findTruth(lines, end) {
  const spans = listSpans(lines.filter(({ text }) => text === "truth can"));
  const gaps = listGaps(spans, end);
  const readGaps = listGaps(listSpans(lines.filter(({ text }) => text === "truth can read")), end);
  return {
    readDowntime: readGaps.reduce((sum, gap) => sum + gap, 0),
    downtime: gaps.reduce((sum, gap) => sum + gap, 0),
    failover: Math.max(0, ...gaps),
    overlap: sumOverlaps(spans),
  };
}

function listSpans(marks) {
  const spans = [];
  const latest = new Map();
  for (const { node, time } of marks) {
    const own = latest.get(node);
    if (own !== undefined && time - own.to <= SILENCE) own.to = time;
    else spans.push(latest.set(node, { from: time, to: time }).get(node));
  }
  return spans;
}

/** The silences between the spans. Each is too long by up to two beats, so one is taken off. */
function listGaps(spans, end) {
  const gaps = [];
  let coveredTo = spans[0]?.to ?? 0;
  for (const { from, to } of [...spans, { from: end, to: end }]) {
    if (from - coveredTo > SILENCE) gaps.push(from - coveredTo - BEAT);
    coveredTo = Math.max(coveredTo, to);
  }
  return gaps;
}

function sumOverlaps(spans) {
  const pairs = spans.flatMap((a, i) => spans.slice(i + 1).map((b) => ({ from: b.from, to: Math.min(a.to, b.to) })));
  let sum = 0;
  let countedTo = 0;
  for (const { from, to } of pairs.sort((a, b) => a.from - b.from)) {
    sum += Math.max(0, to - Math.max(from, countedTo));
    countedTo = Math.max(countedTo, to);
  }
  return sum;
}
