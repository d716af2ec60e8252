// Short forms of the faults that the mistakes need. Times are seconds: the start, and then the length.

export const during = (startSeconds, seconds) => ({ at: `${startSeconds}s`, for: `${seconds}s` });

const onNodes =
  (fault) =>
  (nodes, ...times) => ({ ...fault, nodes: nodes.split(" "), ...during(...times) });

export const kill = onNodes({ kind: "kill" });
export const crash = onNodes({ kind: "crash" });
export const isolate = onNodes({ kind: "partition", shape: "isolate" });
export const deaf = onNodes({ kind: "partition", shape: "deaf" });

/** @param sides  Such as "n1 | n2 n3". */
export function split(sides, ...times) {
  const groups = sides.split(" | ").map((side) => side.split(" "));
  return { kind: "partition", shape: "split", groups, ...during(...times) };
}

export const stepClock = (node, by, startSeconds) => ({ kind: "step", node, by, at: `${startSeconds}s` });
