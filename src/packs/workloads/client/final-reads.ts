// After the faults, one client reads all data at every node, round after round, until the nodes agree or a time limit passes.
import type { Clock } from "../../../system/ports/clock.ts";
import type { Generator } from "../kind.ts";
import type { Recorder } from "./recorder.ts";
import { TIMED_OUT, type Session } from "./session.ts";
import type { Waits } from "./waits.ts";

/** The pause between two rounds doubles from the first value to the second. */
const PAUSE_MS = { first: 500, max: 4_000 };
/** One round can agree by chance, while a write is still on its way to all nodes. */
const AGREEING_ROUNDS = 2;
/** A node whose answers waver may pass each read to any copy, so that even several rounds can miss a bad one. */
const AGREEING_ROUNDS_IF_WAVERING = 8;

/** Errors of a node that may still be starting, or be cut off by TCP's backoff. */
const UNREACHABLE = new RegExp(`^${TIMED_OUT}|ECONNREFUSED|ETIMEDOUT|EHOSTUNREACH`);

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
  /** The same for a node that answers with an error, while the others agree. */
  readonly refusalMs: number;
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
  const { clock, waits, recorder, generator, servers, limitMs, refusalMs, leftMs } = options;
  const startMs = clock.monotonic();
  const answers = new Answers();
  let previous: string | undefined;
  let agreeing = 0;
  let lateRounds = 0;
  for (let round = 1, pauseMs = PAUSE_MS.first; ; round++, pauseMs = Math.min(PAUSE_MS.max, 2 * pauseMs)) {
    const roundStartMs = clock.monotonic();
    recorder.round = round;
    const { contents, answering, refusing } = await readEachNode(options, answers);
    const agreed = contents.every(({ size }) => size === 1)
      ? contents.flatMap((texts) => [...texts]).join("\n")
      : undefined;
    agreeing = agreed === undefined ? 0 : agreed === previous ? agreeing + 1 : 1;
    const isStable = agreeing >= (answers.haveWavered ? AGREEING_ROUNDS_IF_WAVERING : AGREEING_ROUNDS);
    const looksRight = agreed !== undefined && generator.isWaiting?.() !== true;
    const silent = [...servers].filter((node) => !answering.has(node));
    const tookMs = clock.monotonic() - startMs;
    const isComplete = silent.every((node) => refusing.has(node) && tookMs >= refusalMs);
    if (tookMs >= limitMs) lateRounds++;
    // Only the last round is judged, so it must not be a lucky one.
    const mayBeLuck = answers.haveWavered && looksRight && !isStable;
    const isOver = lateRounds > (mayBeLuck ? AGREEING_ROUNDS_IF_WAVERING : 0);
    const isDone = isOver || (isStable && isComplete && looksRight);
    const hasTime = tookMs + pauseMs + 2 * (clock.monotonic() - roundStartMs) < leftMs;
    if (isDone || !hasTime) {
      const isSettled = isDone || isStable || (looksRight && !mayBeLuck);
      return { isSettled, answered: answering.size, silent: silent.join(), tookMs };
    }
    previous = agreed;
    await waits.sleep(pauseMs);
  }
}

/** The answers of each node for each part of the data. */
class Answers {
  /** True if a node has gone back to an answer that it had left. */
  haveWavered = false;
  readonly #byPlace = new Map<string, string[]>();

  add(place: string, text: string): void {
    const earlier = this.#byPlace.get(place) ?? [];
    if (earlier.at(-1) === text) return;
    this.haveWavered ||= earlier.includes(text);
    this.#byPlace.set(place, [...earlier, text]);
  }
}

interface Round {
  /** For each part of the data, the different results. */
  readonly contents: readonly ReadonlySet<string>[];
  /** The nodes that returned any part. */
  readonly answering: ReadonlySet<string>;
  /** The nodes that let the client in, and answered a read with an error. */
  readonly refusing: ReadonlySet<string>;
}

/** Each round has new connections, because a fault may have broken the old ones without a sign. */
async function readEachNode(options: FinalReadOptions, answers: Answers): Promise<Round> {
  const { session, recorder, generator, nodes } = options;
  const parts = (generator.parts ?? [undefined]).map((part) => ({ part, texts: new Set<string>() }));
  const answering = new Set<string>();
  const refusing = new Set<string>();
  for (const node of nodes) {
    let isAddressed = true;
    for (const { part, texts } of parts) {
      if ((await session.open(node)) !== undefined) break;
      isAddressed = session.node !== undefined;
      const text = await generator.readAll?.(recorder, part);
      if (text !== undefined) {
        texts.add(text);
        answers.add(`${node} ${String(part)}`, text);
        answering.add(node);
        continue;
      }
      // A late answer must not pass for that of the next part.
      await session.close();
      if (!UNREACHABLE.test(recorder.lastError ?? TIMED_OUT)) refusing.add(node);
    }
    await session.close();
    if (!isAddressed) break;
  }
  return { contents: parts.map(({ texts }) => texts), answering, refusing };
}
