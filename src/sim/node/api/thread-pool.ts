import type { Random } from "../../../ports/random.ts";
import type { AsyncContexts } from "./async-contexts.ts";
import type { EventLoop } from "./event-loop.ts";

/** Default and maximum of `UV_THREADPOOL_SIZE`. */
const THREADS = 4;
const THREADS_MAX = 1_024;
/** Time to wake a thread and then the event loop, µs. One job in `LATE_ONE_IN` also waits for a processor. */
const WAKE_US = { min: 20, max: 120 };
const LATE_ONE_IN = 16;
const LATE_US_MAX = 2_000;

interface Job {
  readonly name: string;
  readonly costUs: number;
  readonly work: (release: () => void) => void;
}

interface ThreadPoolOptions {
  readonly loop: EventLoop;
  readonly contexts: AsyncContexts;
  readonly random: Random;
  readonly variables: Readonly<Record<string, string>>;
}

/** libuv's pool for file calls, `dns.lookup`, `crypto` and `zlib`. Jobs start in order, and the seed varies their time. */
export class ThreadPool {
  readonly #options: ThreadPoolOptions;
  #waiting: Job[] = [];
  /** Index of the first job that has not started. */
  #next = 0;
  #idle: number | undefined;
  /** Starts each lookup that waits for its share of the threads. */
  readonly #waitingLookUps = new Set<() => void>();
  #lookUps = 0;

  constructor(options: ThreadPoolOptions) {
    this.#options = options;
  }

  get isIdle(): boolean {
    return this.#idle === undefined || this.#idle >= parseSize(this.#options.variables["UV_THREADPOOL_SIZE"]);
  }

  /** True if a new lookup would have to wait. */
  get isFullForLookUps(): boolean {
    return this.#idle === 0 || this.#lookUps >= this.#lookUpsMax;
  }

  /** libuv gives lookups at most half of the threads, so that a name server that does not answer cannot stop file calls. */
  get #lookUpsMax(): number {
    return Math.ceil(parseSize(this.#options.variables["UV_THREADPOOL_SIZE"]) / 2);
  }

  /**
   * Runs a job, and calls `done` in a separate event.
   *
   * @param name  Name of that event in the timeline.
   * @param costUs  Usual processor time of the job.
   */
  run(name: string, costUs: number, done: () => void): void {
    this.occupy(name, costUs, (release) => {
      release();
      done();
    });
  }

  /** As {@link run}, for a job that may block. It keeps its thread until it calls `release`. */
  occupy(name: string, costUs: number, work: Job["work"]): void {
    const { contexts, variables } = this.#options;
    const job = { name, costUs, work: contexts.carry(work as () => void, "job") };
    this.#idle ??= parseSize(variables["UV_THREADPOOL_SIZE"]);
    if (this.#idle === 0) this.#waiting.push(job);
    else {
      this.#idle--;
      this.#start(job);
    }
  }

  /** As {@link occupy}, for `getaddrinfo`. */
  occupyForLookUp(work: Job["work"]): void {
    const carried = this.#options.contexts.carry(work as () => void, "job") as Job["work"];
    const start = (): void => {
      this.#waitingLookUps.delete(start);
      this.#lookUps++;
      this.occupy("dns.lookup", 0, (release) =>
        carried(() => {
          release();
          this.#lookUps--;
          this.#waitingLookUps.values().next().value?.();
        }),
      );
    };
    if (this.#lookUps < this.#lookUpsMax) start();
    else this.#waitingLookUps.add(start);
  }

  #start({ name, costUs, work }: Job): void {
    const { loop, random } = this.#options;
    const lateUs = random.integer(1, LATE_ONE_IN) === 1 ? random.integer(0, LATE_US_MAX) : 0;
    const workUs = Math.round((costUs * random.integer(80, 125)) / 100);
    const onDone = (): void => {
      const complete = loop.beginRequest();
      work(() => {
        complete();
        this.#release();
      });
    };
    loop.createCompletion(name, onDone).armMicros(random.integer(WAKE_US.min, WAKE_US.max) + lateUs + workUs);
  }

  #release(): void {
    const job = this.#waiting[this.#next];
    if (job === undefined) {
      this.#idle = (this.#idle ?? 0) + 1;
      return;
    }
    // `shift` would copy a long queue for each job.
    if (2 * ++this.#next >= this.#waiting.length) {
      this.#waiting = this.#waiting.slice(this.#next);
      this.#next = 0;
    }
    this.#start(job);
  }
}

function parseSize(given: string | undefined): number {
  return given === undefined ? THREADS : Math.min(THREADS_MAX, Math.max(1, Number.parseInt(given, 10) || 1));
}
