// A run whose client follows a script: it sends steps, reads the stores, and rolls them back.
import type { SimWorld } from "../sim/world.ts";
import type { Steering } from "../lab/run/extension.ts";
import type { Program } from "../ports/node.ts";
import { describeEnd, isCleanExit, isOwnEnd, isProcessRecord } from "../trace/process-ends.ts";
import type { Micros, TraceRecord } from "../trace/record.ts";
import type { ListPlayer, ListStep, RequestList } from "../lab/pack/request-list.ts";
import type { ClientConfig } from "../lab/pack/workload.ts";
import type { Scenario } from "../lab/scenario/model.ts";
import { CallWatch } from "./call-watch.ts";
import type { Breakdown, SeenCall, SentRequest } from "./experiment.ts";
import { Scheduler, type Coroutine } from "./coroutine.ts";
import { Stores, type Dumps } from "./stores.ts";
import { assert } from "../ports/errors.ts";

/** Time in which a service that listens finishes its start, and later the work for `setup`. */
const WARM_UP_MS = 500;

export interface Script {
  run(testbed: Testbed): Coroutine;
  /** True if the run stops with the script. Otherwise it ends as after any workload. */
  readonly endsRun: boolean;
}

/** The state of the stores and of the client. */
export interface Checkpoint {
  readonly dumps: Dumps;
  readonly memory: unknown;
  readonly time: Micros;
}

/** A request on its way. */
export interface Sending {
  end?: { readonly answer: SentRequest; readonly memory: unknown };
}

export interface SendSettings {
  readonly replica?: number;
  readonly isJudged?: boolean;
}

/** Ends the script of a run. */
export class BreakdownError extends Error implements Breakdown {
  readonly breakdown: Breakdown["breakdown"];
  readonly reason: string;

  constructor(breakdown: Breakdown["breakdown"], reason: string) {
    super(reason);
    this.breakdown = breakdown;
    this.reason = reason;
  }
}

interface TestbedOptions {
  readonly scenario: Scenario;
  readonly list: RequestList;
  readonly client: string;
  readonly script: Script;
  /** Further time before the first request. */
  readonly delayMs: number;
}

export class Testbed {
  /** The kept names and sessions for the next request. */
  memory: unknown;
  /** Set if the script could not reach its end. */
  breakdown: Breakdown | undefined;
  cluster!: SimWorld;
  scheduler!: Scheduler;
  watch!: CallWatch;
  stores!: Stores;
  player!: ListPlayer;
  /** The wall time of the client, ms. */
  wallMs!: () => number;
  readonly #options: TestbedOptions;
  /** The first process that ended by itself since the script began. */
  #crash: string | undefined;

  constructor(options: TestbedOptions) {
    this.#options = options;
  }

  get client(): string {
    return this.#options.client;
  }

  get now(): Micros {
    return this.cluster.kernel.now;
  }

  /** Returns the program that the client runs in place of this one. */
  replaceProgram({ name }: Pick<Program, "name">): Program<ClientConfig> {
    return {
      name,
      ambient: "refuse",
      start: (env, config) => {
        this.player = this.#options.list.createPlayer(env, config);
        this.wallMs = () => env.clock.wall();
        this.scheduler.start(this.#runScript(() => env.observer.state("workload", "done")));
        return {};
      },
    };
  }

  /** Call it before the run starts. */
  connect({ cluster, faults, addFault }: Steering): void {
    const { scenario, client } = this.#options;
    this.cluster = cluster;
    this.scheduler = new Scheduler(cluster);
    this.watch = new CallWatch({ scenario, client, addFault, now: () => this.now, onHit: this.scheduler.notify });
    faults.observe(this.watch.onStep);
  }

  /** Sends a request, and leaves the memory as it is. */
  *begin(step: ListStep, { replica = 0, isJudged = false }: SendSettings = {}): Coroutine<Sending> {
    const { watch, memory, scheduler } = this;
    const sending: Sending = {};
    const calls: SeenCall[] = [];
    watch.calls = calls;
    const request = watch.awaitRequest();
    yield* scheduler.runOn(this.client, () =>
      this.player.send(step, { memory, replica, isJudged }, (answer, after) => {
        watch.forgetRequest(request);
        sending.end = { answer: { ...answer, ...request, calls, answeredAt: this.now }, memory: after };
        scheduler.notify();
      }),
    );
    return sending;
  }

  *finish(sending: Sending): Coroutine<NonNullable<Sending["end"]>> {
    yield* this.scheduler.waitFor(() => sending.end !== undefined);
    assert(sending.end !== undefined, "a request that was awaited has ended");
    return sending.end;
  }

  /** Sends a request as a step of the list: later ones get its names and sessions. */
  *advance(step: ListStep, restMs: number, settings?: SendSettings): Coroutine<SentRequest> {
    const { answer, memory } = yield* this.finish(yield* this.begin(step, settings));
    this.memory = memory;
    yield* this.scheduler.sleep(restMs);
    this.watch.calls = undefined;
    return answer;
  }

  /** @throws {BreakdownError} after a crash, and for a store that does not answer. */
  *takeCheckpoint(): Coroutine<Checkpoint> {
    if (this.#crash !== undefined) throw new BreakdownError("crash", this.#crash);
    const result = yield* this.stores.dump();
    if (result.type === "silent") throw new BreakdownError("other", `the data of ${result.id} could not be read`);
    return { dumps: result.dumps, memory: this.memory, time: this.now };
  }

  /** @throws {BreakdownError} */
  *rollBack({ dumps, memory }: Checkpoint): Coroutine {
    const failed = yield* this.stores.restore(dumps);
    if (failed !== undefined) throw new BreakdownError("rollback", `the data of ${failed} could not be rolled back`);
    this.memory = memory;
  }

  *#runScript(reportEnd: () => void): Coroutine {
    const { script } = this.#options;
    const { cluster, scheduler } = this;
    cluster.trace.listen({ triggers: ["state:process"], on: (record) => this.#onProcess(record) });
    try {
      yield* this.#prepare();
      yield* script.run(this);
    } catch (error) {
      if (!(error instanceof BreakdownError)) throw error;
      this.breakdown = error;
    }
    if (script.endsRun) cluster.kernel.stop();
    else yield* scheduler.runOn(this.client, reportEnd);
  }

  *#prepare(): Coroutine {
    let isOver = false;
    const onEnd = (memory: unknown): void => {
      this.memory = memory;
      isOver = true;
      this.scheduler.notify();
    };
    yield* this.scheduler.sleep(WARM_UP_MS + this.#options.delayMs);
    this.stores = new Stores(this.#options.scenario, this.cluster, this.scheduler);
    yield* this.scheduler.runOn(this.client, () => this.player.prepare(onEnd));
    yield* this.scheduler.waitFor(() => isOver);
    if (this.memory === undefined) throw new BreakdownError("other", "a step of setup failed");
    yield* this.scheduler.sleep(WARM_UP_MS);
  }

  #onProcess(record: TraceRecord): void {
    if (!isProcessRecord(record) || record.value !== "down") return;
    if (isOwnEnd(record) && !isCleanExit(record)) this.#crash ??= `${record.node} ${describeEnd(record)}`;
    this.scheduler.notify();
  }
}
