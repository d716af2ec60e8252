// After the faults, one client reads all data at every node, round after round, until the nodes agree or a time limit passes.
import type { Clock } from "../../../ports/clock.ts";
import type { Generator } from "../kind.ts";
import type { Recorder } from "./recorder.ts";
import { isConnectionError, TIMED_OUT, type Session } from "./session.ts";
import type { Waits } from "./waits.ts";

/** The pause between two rounds doubles from the first value to the second. */
const PAUSE_MS = { first: 500, max: 4_000 };
/** One round can agree by chance, while a write is still on its way to all nodes. */
const AGREEING_ROUNDS = 2;
/** A node whose answers waver may pass each read to any copy, so that even several rounds can miss a bad one. */
const AGREEING_ROUNDS_IF_WAVERING = 8;
/** Time that a single round gets before the end of a run with a `duration`. */
const ROUND_MS = 2_000;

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
  /** The nodes that must at least be reachable, even if they refuse reads. */
  readonly responders: ReadonlySet<string>;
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
  /** Present if nodes that responded earlier could not be reached in the last round; with commas between them. */
  readonly unreachable?: string;
  /** True if those are most of the nodes that responded. */
  readonly isMajorityUnreachable?: boolean;
}

export async function readFinally(options: FinalReadOptions): Promise<FinalReadsEnd> {
  const { clock, waits, recorder, generator, limitMs, refusalMs, leftMs } = options;
  const startMs = clock.monotonic();
  const answers = new Answers();
  let previous: string | undefined;
  let agreeing = 0;
  let lateRounds = 0;
  for (let round = 1, pauseMs = PAUSE_MS.first; ; round++, pauseMs = Math.min(PAUSE_MS.max, 2 * pauseMs)) {
    const roundStartMs = clock.monotonic();
    recorder.round = round;
    const result = await readEachNode(options, answers);
    const { agreed, refusing, silent, unreachable } = result;
    agreeing = agreed === undefined ? 0 : agreed === previous ? agreeing + 1 : 1;
    const isStable = agreeing >= (answers.haveWavered ? AGREEING_ROUNDS_IF_WAVERING : AGREEING_ROUNDS);
    const looksRight = agreed !== undefined && generator.isWaiting?.() !== true;
    const tookMs = clock.monotonic() - startMs;
    const isComplete = unreachable.length === 0 && silent.every((node) => refusing.has(node) && tookMs >= refusalMs);
    if (tookMs >= limitMs) lateRounds++;
    // Only the last round is judged, so it must not be a lucky one.
    const mayBeLuck = answers.haveWavered && looksRight && !isStable;
    const isOver = lateRounds > (mayBeLuck ? AGREEING_ROUNDS_IF_WAVERING : 0);
    const isDone = isOver || (isStable && isComplete && looksRight);
    const hasTime = tookMs + pauseMs + 2 * (clock.monotonic() - roundStartMs) < leftMs;
    if (isDone || !hasTime) {
      const isSettled = isDone || isStable || (looksRight && !mayBeLuck);
      return describeEnd(result, options, { isSettled, tookMs });
    }
    previous = agreed;
    await waits.sleep(pauseMs);
  }
}

/** Leaves the nodes alone for `limitMs`, and then reads each once. A program cannot catch up by being read again and again. */
export async function readOnce(options: FinalReadOptions): Promise<FinalReadsEnd> {
  const { clock, waits, recorder, generator, limitMs, leftMs } = options;
  const startMs = clock.monotonic();
  const quietMs = Math.min(limitMs, Math.max(leftMs - ROUND_MS, leftMs / 2));
  await waits.sleep(quietMs);
  recorder.round = 1;
  const result = await readEachNode(options, new Answers());
  const looksRight = result.agreed !== undefined && generator.isWaiting?.() !== true;
  const isSettled = looksRight || quietMs === limitMs;
  return describeEnd(result, options, { isSettled, tookMs: clock.monotonic() - startMs });
}

function describeEnd(
  { answering, silent, unreachable }: Round,
  { responders }: FinalReadOptions,
  { isSettled, tookMs }: Pick<FinalReadsEnd, "isSettled" | "tookMs">,
): FinalReadsEnd {
  const end = { isSettled, answered: answering.size, silent: silent.join(), tookMs };
  if (unreachable.length === 0) return end;
  return { ...end, unreachable: unreachable.join(), isMajorityUnreachable: 2 * unreachable.length > responders.size };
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
  /** The data, if each part has one result at all nodes that returned it. */
  readonly agreed: string | undefined;
  /** The nodes that returned any part. */
  readonly answering: ReadonlySet<string>;
  /** The nodes that let the client in, and answered a read with an error. */
  readonly refusing: ReadonlySet<string>;
  /** The servers that returned no part. */
  readonly silent: readonly string[];
  /** The responders that did not even answer with an error. */
  readonly unreachable: readonly string[];
}

/** Each round has new connections, because a fault may have broken the old ones without a sign. */
async function readEachNode(options: FinalReadOptions, answers: Answers): Promise<Round> {
  const { session, recorder, generator, nodes, servers, responders } = options;
  const parts = (generator.parts ?? [undefined]).map((part) => ({ part, texts: new Set<string>() }));
  const answering = new Set<string>();
  const refusing = new Set<string>();
  const reachable = new Set<string>();
  for (const node of nodes) {
    let isAddressed = true;
    for (const { part, texts } of parts) {
      const notOpened = await session.open(node);
      if (notOpened !== undefined) {
        if (!isConnectionError(notOpened)) reachable.add(node);
        break;
      }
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
      if (!isConnectionError(recorder.lastError ?? "")) reachable.add(node);
    }
    await session.close();
    if (!isAddressed) break;
  }
  const hasOneResult = parts.every(({ texts }) => texts.size === 1);
  return {
    agreed: hasOneResult ? parts.flatMap(({ texts }) => [...texts]).join("\n") : undefined,
    answering,
    refusing,
    silent: [...servers].filter((node) => !answering.has(node)),
    unreachable: nodes.filter((node) => responders.has(node) && !answering.has(node) && !reachable.has(node)),
  };
}
