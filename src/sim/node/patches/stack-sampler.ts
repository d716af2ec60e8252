import { Session, type Profiler } from "node:inspector";
import { setFlagsFromString } from "node:v8";
import { mapToSource } from "./source-location.ts";

/** Sampling interval, µs. */
const INTERVAL_US = 1_000;

/** V8 flags that are on by default. Some builds of Node.js lack the compiler Maglev. */
const OPTIMISERS = [
  "opt",
  "use-osr",
  "sparkplug",
  ...(Reflect.get(process.config.variables, "v8_enable_maglev") ? ["maglev"] : []),
];

/** A stack in the format of `Error.stack`, and its number of samples. */
export interface SeenStack {
  readonly stack: string;
  readonly count: number;
}

/** Samples this thread's stack. This is the only way to find an endless loop, because stopping it loses its stack. */
export class StackSampler {
  readonly #session = new Session();

  start(): void {
    this.#session.connect();
    this.#session.post("Profiler.enable");
    // Inlining attributes samples to wrong lines. Precise coverage discards optimised code, and the flags prevent new
    // code.
    this.#session.post("Profiler.startPreciseCoverage", { callCount: true });
    this.#session.post("Profiler.stopPreciseCoverage");
    for (const flag of OPTIMISERS) setFlagsFromString(`--no-${flag}`);
    this.#session.post("Profiler.setSamplingInterval", { interval: INTERVAL_US });
    this.#session.post("Profiler.start");
  }

  /**
   * Stops sampling.
   *
   * @param lastMs  Only samples of the last so many ms count.
   */
  stop(lastMs: number): SeenStack[] {
    let profile: Profiler.Profile | undefined;
    // A session on the same thread answers before `post` returns.
    this.#session.post("Profiler.stop", (error, answer) => {
      if (error === null) profile = answer.profile;
    });
    this.#session.disconnect();
    for (const flag of OPTIMISERS) setFlagsFromString(`--${flag}`);
    return profile === undefined ? [] : seenStacks(profile, lastMs);
  }
}

function seenStacks(profile: Profiler.Profile, lastMs: number): SeenStack[] {
  const { nodes, samples = [], timeDeltas = [] } = profile;
  const seen = new Map<number, number>();
  let back = 0;
  for (let i = samples.length - 1; i >= 0 && back < lastMs * 1_000; i--) {
    const id = samples[i] as number;
    seen.set(id, (seen.get(id) ?? 0) + 1);
    back += timeDeltas[i] ?? 0;
  }
  const parents = new Map<number, Profiler.ProfileNode>();
  for (const node of nodes) for (const child of node.children ?? []) parents.set(child, node);
  return nodes.flatMap((leaf) => {
    const count = seen.get(leaf.id);
    if (count === undefined) return [];
    const lines: string[] = [];
    for (let node: Profiler.ProfileNode | undefined = leaf; node !== undefined; node = parents.get(node.id))
      if (node.callFrame.url !== "") lines.push(`    at ${frameText(node, nodes)}`);
    return [{ stack: lines.join("\n"), count }];
  });
}

/** Formats a frame as in `Error.stack`, without an exact column. */
function frameText(node: Profiler.ProfileNode, nodes: readonly Profiler.ProfileNode[]): string {
  const { functionName, url, scriptId, lineNumber } = node.callFrame;
  const ticks = new Map<number, number>();
  for (const other of nodes) {
    const { callFrame } = other;
    if (callFrame.scriptId !== scriptId || callFrame.lineNumber !== lineNumber) continue;
    for (const { line, ticks: count } of other.positionTicks ?? []) ticks.set(line, (ticks.get(line) ?? 0) + count);
  }
  const [line = lineNumber + 1] = [...ticks].sort((a, b) => b[1] - a[1])[0] ?? [];
  const place = mapToSource(url, line);
  return functionName === "" ? place : `${functionName} (${place})`;
}
