import { hostname } from "node:os";
import type { Job, Worker } from "bullmq";
import type { Redis } from "ioredis";
import type { BatchResult } from "../../search/sweep/statistics.ts";
import { KEY_PREFIX, QUEUE_NAME, type Refusal } from "./bullmq-queue.ts";
import { connectionOf, type FleetPackages, openClient, type RedisAddress, within } from "./connect.ts";
import type { BatchJob } from "./sweep-order.ts";
import type { BatchAnswer, BatchServer } from "./batch-queue.ts";

export interface BullmqServerOptions {
  readonly address: RedisAddress;
  readonly packages: FleetPackages;
  /** Units at once. */
  readonly workers: number;
  /** Time after which a silent worker loses its unit, ms. */
  readonly lockMs: number;
  readonly answer: (job: BatchJob) => Promise<BatchAnswer>;
  readonly say: (text: string) => void;
}

/** Number of workers that may vanish with one unit. After that the unit itself is considered the cause. */
const STALLED_MAX = 10;
/** Delay before a rejected unit is offered again, so that other workers find it first, ms. */
const REFUSED_UNIT_MS = 1_000;
const REFUSED_WORKER_MS = 5_000;
/** Time limit for returning units to the queue when a worker ends, ms. */
const LEAVE_MS = 5_000;

/** Name of this worker: `ci-7/4312`. */
export function workerName(): string {
  return `${hostname()}/${process.pid}`;
}

/**
 * Takes units from BullMQ. Other processes run them, because this event loop must renew their locks. BullMQ gives a
 * unit with an expired lock to another worker.
 */
export class BullmqServer implements BatchServer {
  readonly #options: BullmqServerOptions;
  readonly #worker: Worker<BatchJob, BatchResult>;
  readonly #client: Redis;
  readonly #life = new AbortController();
  #resumeTimer: NodeJS.Timeout | undefined;
  #isClosing = false;

  constructor(options: BullmqServerOptions) {
    this.#options = options;
    const { address, packages, workers, lockMs } = options;
    this.#client = openClient(address, packages, this.#life.signal, (event) => {
      options.say(event.type === "away" ? `${event.reason} The worker waits for it.` : "The queue answers again.");
    });
    this.#worker = new packages.bullmq.Worker<BatchJob, BatchResult>(
      QUEUE_NAME,
      (job, token) => this.#process(job, token),
      {
        connection: connectionOf(address, this.#life.signal),
        prefix: KEY_PREFIX,
        name: workerName(),
        concurrency: workers,
        lockDuration: lockMs,
        stalledInterval: Math.max(1_000, Math.floor(lockMs / 2)),
        maxStalledCount: STALLED_MAX,
      },
    );
    this.#worker.on("error", (error) => {
      if (isAboutLock(error))
        options.say(`A unit was given to another worker, because this one could not extend its lock in time.`);
    });
  }

  async close(): Promise<boolean> {
    this.#isClosing = true;
    clearTimeout(this.#resumeTimer);
    // Without a Redis the units cannot be returned; their locks expire.
    const isLeft = await within(LEAVE_MS, this.#worker.close());
    this.#life.abort();
    this.#client.disconnect();
    return isLeft;
  }

  async #process(job: Job<BatchJob, BatchResult>, token = ""): Promise<BatchResult> {
    const { bullmq } = this.#options.packages;
    const answer = await this.#options.answer(job.data);
    if ("part" in answer) return answer.part;
    if ("returned" in answer) {
      await job.moveToWait(token);
      throw new bullmq.WaitingError();
    }
    await job.updateProgress({ worker: workerName(), refused: answer.refused } satisfies Refusal);
    await job.moveToDelayed(Date.now() + REFUSED_UNIT_MS, token);
    this.#rest();
    throw new bullmq.DelayedError();
  }

  /** Pauses after a rejected unit, so that other workers can take it. */
  #rest(): void {
    if (this.#isClosing) return;
    void this.#worker.pause(true);
    clearTimeout(this.#resumeTimer);
    this.#resumeTimer = setTimeout(() => {
      void this.#worker.resume();
    }, REFUSED_WORKER_MS);
  }
}

function isAboutLock(error: Error): boolean {
  return /could not renew lock|Missing lock|Lock mismatch/.test(error.message);
}
