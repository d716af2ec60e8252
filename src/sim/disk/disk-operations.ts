import type { DiskCall } from "../../ports/disk.ts";
import { DiskError } from "../../ports/errors.ts";
import type { Fields } from "../../data/plain.ts";
import type { Micros, RecordId } from "../../trace/record.ts";
import type { TraceWriter } from "../../trace/trace-writer.ts";
import type { NameId } from "../../trace/trace.ts";
import type { RngStream } from "../kernel/rng.ts";
import { compileLatency, type LatencySampler } from "../network/distributions.ts";
import type { ActiveEffects } from "./active-effects.ts";
import type { DiskConfig } from "./disk-effect.ts";
import { isDirectoryPath, isFilePath } from "./paths.ts";
import type { Caller } from "./process-disk.ts";

export interface SimDiskOptions {
  /** Node that owns the disk, for records. */
  readonly node: string;
  /** Completes an operation in a separate event, `delay` µs from now; equal delays in call order. */
  readonly schedule: (delay: Micros, operation: Completion) => void;
  readonly trace: TraceWriter;
  readonly random: RngStream;
  readonly config: DiskConfig;
}

/** A queue of operations that complete in call order. */
interface Lane {
  busyUntil: Micros;
}

/** A scheduled completion. */
export interface Completion {
  complete(): void;
}

interface Pending extends Completion {
  readonly lane: Lane;
  readonly latency: Micros;
}

/** An operation that took effect and has not completed. */
export interface Issued<T> {
  readonly value: T;
  readonly lane: Lane;
  /**
   * Effect on the device when the operation completes, even if its process has ended. @returns the written record, or
   * the error, if there is one.
   */
  readonly onComplete?: (tookUs: Micros) => RecordId | DiskError | undefined;
}

/** Returned for synchronous operations, whose outcome goes to {@link Caller.onSyncResult}. */
const NEVER = new Promise<never>(() => undefined);

/** A pending operation. It allocates only one object and one promise, because disk operations are very frequent. */
class Operation<T> implements Completion {
  readonly promise: Promise<T>;
  readonly caller: Caller;
  /** Effect of the operation, or the error that prevents it. */
  readonly issued: Issued<T> | DiskError;
  readonly lane: Lane;
  readonly latency: Micros;
  readonly issuedAt: Micros;
  readonly cause: RecordId;
  readonly powerCycle: number;
  error: DiskError | undefined;
  readonly #disk: DiskOperations;
  #resolve: ((value: T) => void) | undefined;
  #reject: ((error: DiskError) => void) | undefined;

  constructor(
    disk: DiskOperations,
    caller: Caller,
    issued: Issued<T> | DiskError,
    lane: Lane,
    latency: Micros,
    issuedAt: Micros,
    cause: RecordId,
    powerCycle: number,
  ) {
    this.#disk = disk;
    this.caller = caller;
    this.issued = issued;
    this.lane = lane;
    this.latency = latency;
    this.issuedAt = issuedAt;
    this.cause = cause;
    this.powerCycle = powerCycle;
    this.promise = new Promise<T>((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });
  }

  complete(): void {
    this.#disk.finish(this as Operation<unknown>);
  }

  settle(): void {
    if (!this.caller.isCurrent()) return;
    if (this.error !== undefined) this.#reject?.(this.error);
    else this.#resolve?.((this.issued as Issued<T>).value);
  }
}

/** Timing of one disk. Each operation takes effect at once, and completes in call order after a latency. */
export class DiskOperations {
  /** Sees each operation before its effect. It may end the caller's process. */
  watcher: ((name: DiskCall, path: string) => void) | undefined;
  readonly #options: SimDiskOptions;
  /** Interned id of the node. */
  readonly #nameId: NameId;
  readonly #opLatency: LatencySampler;
  readonly #syncLatency: LatencySampler;
  readonly #effects: ActiveEffects;
  readonly #directories = new Map<string, Lane>();
  /** Work that waits for the end of a stuck disk. */
  #stuck: (() => void)[] = [];
  /** Incremented at each power loss. Operations of an earlier cycle never complete. */
  #powerCycle = 0;
  /** The last path that passed {@link isFilePath}. */
  #lastPath = "file";

  constructor(options: SimDiskOptions, effects: ActiveEffects) {
    this.#options = options;
    this.#effects = effects;
    this.#nameId = options.trace.name(options.node);
    this.#opLatency = compileLatency(options.config.opLatency);
    this.#syncLatency = compileLatency(options.config.syncLatency);
  }

  /** True if operations wait for the end of a stuck disk. */
  get isHolding(): boolean {
    return this.#stuck.length > 0;
  }

  /** Schedules the operations that a stuck disk delayed. */
  release(): void {
    for (const resume of this.#stuck.splice(0)) resume();
  }

  afterRelease(resume: () => void): void {
    this.#stuck.push(resume);
  }

  /** Completes an operation that a {@link Volume} has issued. `onDone` runs only if the caller is still running. */
  await(
    caller: Caller,
    { lane, onComplete }: Issued<undefined>,
    { latency, onDone }: { latency: Micros; onDone: (error: DiskError | undefined, cause: RecordId) => void },
  ): void {
    const { trace } = this.#options;
    const { time: issuedAt, cause } = trace;
    const powerCycle = this.#powerCycle;
    const complete = (): void => {
      if (powerCycle !== this.#powerCycle) return;
      trace.cause = cause;
      const outcome = onComplete?.(trace.time - issuedAt) ?? cause;
      const record = outcome instanceof DiskError ? this.errorPoint(outcome) : outcome;
      if (caller.isCurrent()) onDone(outcome instanceof DiskError ? outcome : undefined, record);
    };
    this.#begin({ lane, latency, complete });
  }

  /** Applies an operation and schedules its completion. The promise settles only if the caller is still running. */
  perform<T>(caller: Caller, name: DiskCall, path: string, issue: () => Issued<T>): Promise<T> {
    if (this.watcher !== undefined && caller.isCurrent()) this.watcher(name, path);
    // Code of an ended process may run to the end of its event, but must not reach the disk.
    if (!caller.isCurrent()) return new Promise<T>(() => undefined);
    if (caller.onSyncResult !== undefined) {
      const outcome = this.attempt(name, path, issue);
      const completion = outcome instanceof DiskError ? outcome : outcome.onComplete?.(0);
      if (completion instanceof DiskError && completion !== outcome) this.errorPoint(completion);
      caller.onSyncResult(completion instanceof DiskError ? completion : (outcome as Issued<T>).value);
      return NEVER;
    }
    const { time: issuedAt, cause } = this.#options.trace;
    const isSync = name === "sync" || name === "syncDirectory";
    const latency = this.sampleLatency(isSync) + this.#effects.extraLatency(isSync);
    let issued: Issued<T> | DiskError;
    try {
      issued = this.attempt(name, path, issue);
    } catch (error) {
      return Promise.reject(error instanceof Error ? error : new Error(String(error)));
    }
    const lane = issued instanceof DiskError ? this.lane("") : issued.lane;
    const powerCycle = this.#powerCycle;
    const operation = new Operation<T>(this, caller, issued, lane, latency, issuedAt, cause, powerCycle);
    this.#begin(operation);
    return operation.promise;
  }

  #begin(operation: Pending): void {
    if (this.#effects.holds()) this.#stuck.push(() => this.#schedule(operation));
    else this.#schedule(operation);
  }

  #schedule(operation: Pending): void {
    const { trace, schedule } = this.#options;
    const { lane } = operation;
    const completesAt = Math.max(trace.time + operation.latency, lane.busyUntil);
    lane.busyUntil = completesAt;
    schedule(completesAt - trace.time, operation);
  }

  finish(operation: Operation<unknown>): void {
    const { caller, issued, cause } = operation;
    if (operation.powerCycle !== this.#powerCycle) return;
    const { trace } = this.#options;
    trace.cause = cause;
    const completion = issued instanceof DiskError ? issued : issued.onComplete?.(trace.time - operation.issuedAt);
    if (completion instanceof DiskError) operation.error = completion;
    const record =
      issued instanceof DiskError || completion === undefined
        ? cause
        : completion instanceof DiskError
          ? this.errorPoint(completion)
          : completion;
    trace.cause = -1;
    if (!caller.isCurrent()) return;
    caller.run(() => operation.settle(), record);
  }

  forget(): void {
    this.#powerCycle++;
    this.#directories.clear();
    this.#stuck = [];
  }

  /** Applies an operation, unless its path or a fault prevents it. Errors are recorded. */
  attempt<T>(name: DiskCall, path: string, issue: () => T): T | DiskError {
    try {
      const isPath = name === "list" || name === "syncDirectory" ? isDirectoryPath(path) : this.#isFile(path);
      if (!isPath) throw new DiskError("DISK_PATH", name, path);
      if (name !== "read" && name !== "list" && this.#effects.rejectsChange())
        throw new DiskError("DISK_READ_ONLY", name, path);
      return issue();
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      if (error.code === "DISK_FULL") this.#effects.countFullHit();
      this.errorPoint(error);
      return error;
    }
  }

  /** {@link isFilePath} with a cache of one path, because most operations repeat the previous file. */
  #isFile(path: string): boolean {
    if (path !== this.#lastPath && !isFilePath(path)) return false;
    this.#lastPath = path;
    return true;
  }

  errorPoint(error: DiskError): RecordId {
    const { operation, path } = error.facts;
    return this.point("disk.error", { operation: String(operation), path: String(path), code: error.code });
  }

  /** Draws the time of an operation on a healthy disk. */
  sampleLatency(isSync: boolean): Micros {
    return (isSync ? this.#syncLatency : this.#opLatency)(this.#options.random.uint32());
  }

  /** Operations on one directory, or on names in it, complete in call order. */
  lane(directory: string): Lane {
    let lane = this.#directories.get(directory);
    if (lane === undefined) this.#directories.set(directory, (lane = { busyUntil: 0 }));
    return lane;
  }

  point(name: string, fields: Fields): RecordId {
    return this.#options.trace.pointAt(1, this.#nameId, name, fields);
  }
}
