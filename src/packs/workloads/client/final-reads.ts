// After the faults, one client reads all data at every node, round after round, until the nodes agree or a time limit passes.
import type { Clock } from "../../../system/ports/clock.ts";
import type { Generator } from "../kind.ts";
import type { Recorder } from "./recorder.ts";
import type { Session } from "./session.ts";
import type { Waits } from "./waits.ts";

/** The pause between two rounds doubles from the first value to the second. */
const PAUSE_MS = { first: 500, max: 4_000 };

export interface FinalReadOptions {
  readonly clock: Clock;
  readonly waits: Waits;
  readonly session: Session;
  readonly recorder: Recorder;
  readonly generator: Generator;
  readonly nodes: readonly string[];
  /** The nodes whose answers it waits for. */
  readonly servers: ReadonlySet<string>;
  readonly limitMs: number;
  /** Time until the run ends. */
  readonly leftMs: number;
}

/** The fields of the point `workload.final-reads`. */
export interface FinalReadsEnd {
  /** False if the run's `duration` ended them while the nodes were still changing or different. */
  readonly isSettled: boolean;
  /** Nodes that answered in the last round. */
  readonly answered: number;
  /** Nodes that served clients earlier, and did not answer in the last round; with commas between them. */
  readonly silent: string;
  readonly tookMs: number;
}

export async function readFinally(options: FinalReadOptions): Promise<FinalReadsEnd> {
  const { clock, waits, recorder, generator, servers, limitMs, leftMs } = options;
  const startMs = clock.monotonic();
  let previous: string | undefined;
  for (let round = 1, pauseMs = PAUSE_MS.first; ; round++, pauseMs = Math.min(PAUSE_MS.max, 2 * pauseMs)) {
    const roundStartMs = clock.monotonic();
    recorder.round = round;
    const contents = await readEachNode(options);
    const distinct = [...new Set(contents.values())];
    const agreed = distinct.length === 1 ? distinct[0] : undefined;
    // One round can agree by chance, while a write is still on its way to all nodes.
    const isStable = agreed !== undefined && agreed === previous;
    const silent = [...servers].filter((node) => !contents.has(node));
    const tookMs = clock.monotonic() - startMs;
    const isDone = tookMs >= limitMs || (isStable && silent.length === 0 && generator.isWaiting?.() !== true);
    const hasTime = tookMs + pauseMs + 2 * (clock.monotonic() - roundStartMs) < leftMs;
    if (isDone || !hasTime) {
      const isSettled = isDone || isStable || (agreed !== undefined && generator.isWaiting?.() !== true);
      return { isSettled, answered: contents.size, silent: silent.join(), tookMs };
    }
    previous = agreed;
    await waits.sleep(pauseMs);
  }
}

/** Each round has new connections, because a fault may have broken the old ones without a sign. */
async function readEachNode({ session, recorder, generator, nodes }: FinalReadOptions): Promise<Map<string, string>> {
  const contents = new Map<string, string>();
  for (const node of nodes) {
    if ((await session.open(node)) !== undefined) continue;
    const isAddressed = session.node !== undefined;
    const content = await generator.readAll?.(recorder);
    await session.close();
    if (content !== undefined) contents.set(node, content);
    if (!isAddressed) break;
  }
  return contents;
}
