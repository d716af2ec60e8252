import { availableParallelism } from "node:os";
import "../catalog/all-packs.ts";
import { BullmqServer, workerName } from "../integrations/bullmq/bullmq-server.ts";
import { loadPackages, parseAddress, probe } from "../integrations/bullmq/connect.ts";
import type { BatchJob } from "../integrations/bullmq/sweep-order.ts";
import type { BatchAnswer } from "../integrations/bullmq/batch-queue.ts";
import { BatchRunner } from "../integrations/bullmq/batch-runner.ts";
import { runsText } from "../search/sweep/merge.ts";
import { toolVersion } from "../lab/run/tool-version.ts";
import { settingsFor } from "./config/settings.ts";
import type { FlagsOf, WORKER } from "./flags.ts";
import { endNow, onSignals } from "./ending.ts";
import { stderr } from "../output/console/output.ts";
import { TASK_PROCESS } from "../runner/package-files.ts";
import { parseRealTime, UsageError } from "./usage.ts";

/** A lock has to outlast a machine that is busy for a moment. */
const LOCK_MS = { min: 1_000, max: 600_000 } as const;
const IDLE_MS = { min: 1, max: 86_400_000 } as const;

/** Runs units of others' sweeps until a signal comes, or nothing for long. */
export async function run(flags: FlagsOf<typeof WORKER>): Promise<number> {
  const { queue, ...settings } = await settingsFor(flags);
  if (queue === undefined)
    throw new UsageError(
      "Missing --queue; expected the address of a Redis server, such as faultline worker --queue redis://host:6379.",
    );
  const address = parseAddress(queue);
  const lockMs = parseRealTime("--lock", flags.lock, LOCK_MS);
  const idleMs = flags.idle === undefined ? undefined : parseRealTime("--idle", flags.idle, IDLE_MS);
  const packages = await loadPackages();
  for (const warning of await probe(address, packages)) say(warning);
  const workers = Math.max(1, settings.workers ?? availableParallelism());
  const runner = new BatchRunner({ script: TASK_PROCESS, workers, say });
  const idle = new IdleWatch(idleMs);
  const interruption = onSignals();
  const answer = async (job: BatchJob): Promise<BatchAnswer> => {
    idle.begin();
    const startedAt = performance.now();
    const given = await runner.run(job).finally(() => {
      idle.end();
    });
    tell(job, given, performance.now() - startedAt);
    return given;
  };
  const server = new BullmqServer({ address, packages, workers, lockMs, answer, say });
  say(
    `Worker ${workerName()} of version ${toolVersion()} runs up to ${String(workers)} units of ${address.text} at once. Press Ctrl-C to stop.`,
  );
  await Promise.race([aborted(interruption.signal), idle.over]);
  idle.stop();
  runner.stop();
  const isLeft = await server.close();
  await runner.close();
  interruption.release();
  const code = interruption.signal.aborted ? Number(interruption.signal.reason) : 0;
  // Clients of a Redis that is away wait for it in vain.
  if (!isLeft) endNow(code);
  return code;
}

function tell({ order, unit }: BatchJob, answer: BatchAnswer, wallMs: number): void {
  if ("refused" in answer) {
    say(`Refused ${order.sweep}: ${answer.refused}`);
    return;
  }
  const what = runsText(order.plan, unit);
  if ("returned" in answer) say(`${what}  returned to the queue`);
  else {
    const failed = answer.part.failures.length;
    say(`${what}  ${failed === 0 ? "passed" : `${String(failed)} failed`}  ${(wallMs / 1_000).toFixed(1)} s`);
  }
}

function aborted(signal: AbortSignal): Promise<void> {
  if (signal.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    signal.addEventListener("abort", () => {
      resolve();
    });
  });
}

function say(text: string): void {
  stderr.write(`${text}\n`);
}

/** Ends a worker to whom nothing comes. */
class IdleWatch {
  readonly #end: PromiseWithResolvers<void> = Promise.withResolvers();
  /** Resolves when nothing was under way for the given time; never without one. */
  readonly over = this.#end.promise;
  readonly #idleMs: number | undefined;
  #running = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(idleMs: number | undefined) {
    this.#idleMs = idleMs;
    this.#arm();
  }

  begin(): void {
    this.#running++;
    clearTimeout(this.#timer);
  }

  end(): void {
    this.#running--;
    this.#arm();
  }

  stop(): void {
    this.#running = Infinity;
    clearTimeout(this.#timer);
  }

  #arm(): void {
    clearTimeout(this.#timer);
    if (this.#idleMs !== undefined && this.#running === 0) this.#timer = setTimeout(this.#end.resolve, this.#idleMs);
  }
}
