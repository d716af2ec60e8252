// Keeps the programs of a run alive beyond its end, for a long run.
//
// Most runs of a sweep end before their work is seen to be back, and nearly always it is back a few seconds later. To repeat each run
// for those seconds would double its cost. So a rule may assume the usual answer. The result is then made, the same world goes on, and
// only if the assumption was wrong is the run made again. The verdicts are equal either way.
import { sandbox } from "../../sim/node/patches/sandbox.ts";
import type { Scenario } from "../scenario/model.ts";
import type { AssembledRun } from "./assemble.ts";
import type { Steering } from "./extension.ts";
import type { EndedWorld } from "./long-run.ts";

/** @param world  Absent if another simulation has closed it meanwhile. @returns true if the assumption holds. */
type Check = (world: EndedWorld | undefined) => Promise<boolean>;

interface Options {
  readonly signal?: AbortSignal;
  readonly atEnd?: unknown;
  readonly createOtherRuns?: unknown;
  readonly onWrongAssumption?: unknown;
}

export class OpenWorld implements EndedWorld {
  /** The worlds whose runs are being judged. */
  static readonly #idle = new Set<OpenWorld>();
  readonly run: AssembledRun;
  readonly scenario: Scenario;
  readonly steering: Steering;
  readonly signal: AbortSignal | undefined;
  readonly #mayAssume: boolean;
  /** The sandbox has what the programs have changed in built-in objects, and would forget that at the end of the run. */
  readonly #holdsSandbox: boolean;
  #isClosed = false;
  #check: Check | undefined;

  constructor(run: AssembledRun, scenario: Scenario, { signal, atEnd, createOtherRuns, onWrongAssumption }: Options) {
    this.run = run;
    this.scenario = scenario;
    this.steering = run.steering;
    this.signal = signal;
    const isConsulted = createOtherRuns !== undefined && scenario.nodes.some((group) => group.run !== undefined);
    this.#mayAssume = isConsulted && onWrongAssumption !== undefined && run.stopJudging !== undefined;
    this.#holdsSandbox = this.#mayAssume || atEnd !== undefined;
    if (this.#holdsSandbox) sandbox.install();
  }

  /** Call it before each simulation, so that the programs and servers of two runs are never alive together. */
  static closeIdle(): void {
    for (const world of OpenWorld.#idle) world.close();
  }

  get hasAssumption(): boolean {
    return this.#check !== undefined;
  }

  onEnd(): void {
    if (this.#mayAssume) OpenWorld.#idle.add(this);
    else this.close();
  }

  /** Puts off one check until the result is made. @returns false if that is not possible. */
  assume(check: Check): boolean {
    if (this.#isClosed || this.hasAssumption) return false;
    this.#check = check;
    return true;
  }

  async checkAssumption(): Promise<boolean> {
    OpenWorld.#idle.delete(this);
    this.run.stopJudging?.();
    return (await this.#check?.(this.#isClosed ? undefined : this)) ?? true;
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    OpenWorld.#idle.delete(this);
    if (this.#holdsSandbox) sandbox.dispose();
    this.run.cluster.close();
  }
}
