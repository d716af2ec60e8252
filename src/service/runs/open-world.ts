// Keeps the programs of a run alive beyond its end, for a long run.
//
// Most runs of a sweep end before their work is seen to be back, and nearly always it is back a few seconds later. To repeat each run
// for those seconds would double its cost. So a rule may assume the usual answer. The result is then made, the same world goes on, and
// only if the assumption was wrong is the run made again. The verdicts are equal either way.
//
// Only the baseline shows which work is missing, and only the ended run shows whether it needs a baseline. So the world may also wait
// while that one is made. Any other simulation closes it.
import { getHeapStatistics } from "node:v8";
import { sandbox } from "../../sim/node/patches/sandbox.ts";
import type { Scenario } from "../../lab/scenario/model.ts";
import type { AssembledRun } from "../../lab/run/assemble.ts";
import type { Steering } from "../../lab/run/extension.ts";
import { ContinuedRun, type EndedWorld } from "./long-run.ts";

/** @param run  Absent if another simulation has closed the world meanwhile. @returns true if the assumption holds. */
type Check = (run: ContinuedRun | undefined) => Promise<boolean>;

/** A world waits only if it fills at most this share of the heap, which leaves the baseline ample room. */
const HEAP_SHARE_MAX = 1 / 4;
/** A closed world is kept until the next simulation only if it fills at most this share. */
const KEPT_SHARE_MAX = 1 / 16;

interface Options {
  readonly signal: AbortSignal | undefined;
  /** True if its rules consult further runs, and the run can be made again. */
  readonly mayAssume: boolean;
  /** True if it is continued right after its last event. */
  readonly goesOn: boolean;
}

export class OpenWorld implements EndedWorld {
  /** The worlds whose runs are being judged. */
  static readonly #idle = new Set<OpenWorld>();
  /**
   * Between runs, no other object has the hidden classes of the simulator. If V8 collects them while the process is idle, later runs
   * take about 1.4 times as long for good.
   */
  static readonly #kept: OpenWorld[] = [];
  readonly run: AssembledRun;
  readonly scenario: Scenario;
  readonly steering: Steering;
  readonly signal: AbortSignal | undefined;
  readonly #mayAssume: boolean;
  /** The sandbox has what the programs have changed in built-in objects, and would forget that at the end of the run. */
  readonly #holdsSandbox: boolean;
  #isClosed = false;
  readonly #checks: Check[] = [];

  constructor(run: AssembledRun, scenario: Scenario, { signal, mayAssume, goesOn }: Options) {
    this.run = run;
    this.scenario = scenario;
    this.steering = run.steering;
    this.signal = signal;
    this.#mayAssume = mayAssume && run.stopJudging !== undefined;
    this.#holdsSandbox = this.#mayAssume || goesOn;
    if (this.#holdsSandbox) sandbox.install();
  }

  /** Call it before each simulation. @param options.mayWait  Spares the worlds that another run can neither notice nor disturb. */
  static closeIdle({ mayWait }: { readonly mayWait: boolean }): void {
    for (const world of OpenWorld.#idle) {
      if (mayWait && world.#canWait()) sandbox.leaveProcess();
      else world.close();
    }
    OpenWorld.#kept.length = 0;
  }

  #canWait(): boolean {
    return this.run.allowsOverlap && measureHeapShare() <= HEAP_SHARE_MAX && !sandbox.hasSharedChanges();
  }

  get hasAssumption(): boolean {
    return this.#checks.length > 0;
  }

  onEnd(): void {
    if (this.#mayAssume) OpenWorld.#idle.add(this);
    else this.close();
  }

  /** Puts off a check until the result is made. @returns false if that is not possible. */
  assume(check: Check): boolean {
    if (this.#isClosed) return false;
    this.#checks.push(check);
    return true;
  }

  async checkAssumption(): Promise<boolean> {
    OpenWorld.#idle.delete(this);
    this.run.stopJudging?.();
    if (this.#isClosed) {
      for (const check of this.#checks) if (!(await check(undefined))) return false;
      return true;
    }
    const run = new ContinuedRun(this, this.#checks.length);
    const answers = this.#checks.map((check) => check(run).finally(() => run.leave()));
    // The world must not be closed for one probe's error while it runs for another.
    await Promise.allSettled(answers);
    return (await Promise.all(answers)).every(Boolean);
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    OpenWorld.#idle.delete(this);
    if (this.#holdsSandbox) sandbox.dispose();
    this.run.cluster.close();
    if (measureHeapShare() <= KEPT_SHARE_MAX) OpenWorld.#kept[0] = this;
  }
}

function measureHeapShare(): number {
  const { used_heap_size: used, external_memory: buffers, heap_size_limit: limit } = getHeapStatistics();
  return (used + buffers) / limit;
}
