import { convertOptions, toDefault } from "../../ports/defaults/convert-options.ts";
import { locate } from "../../ports/defaults/disk.ts";
import { addPorts } from "../../ports/defaults/ports.ts";
import type { Disk } from "../../ports/disk.ts";
import { FenceFailedError, LiteFSConfigError, SplitBrainDetectedError } from "../../ports/errors.ts";
import { Listeners } from "../../ports/listeners.ts";
import type { NodeId } from "../../ports/node.ts";
import { nameInstance, observeAs, type Observer } from "../../ports/observer.ts";
import { OptionChecks } from "../../ports/option-checks.ts";
import type { ConflictResolutionPort, ConflictResolutionStrategy } from "../../ports/split-brain.ts";
import { requireOwner } from "../raft/disk-owner.ts";
import { epochOf, MarkerFolder, ownerOf, type Found } from "./marker-folder.ts";
import { requireMarkerMount } from "./marker-mount.ts";
import { isCertain } from "../../ports/port-answer.ts";
import { COMPONENT_KEY } from "../../ports/assertion-values.ts";
import { always, exclusive, faultPoint } from "../assertions/assertions.ts";

const PRIMARY = ".primary";
const BLOCKED = ".primary.blocked";
const PROBE = ".probe";

export interface WriteFenceOptions {
  /** The resource that it protects, for a process with several fences. Default `""`. */
  readonly name?: string;
  /** The owner that the markers name. Default `local`, because a container gets a new host name and must know its own markers. */
  readonly id?: NodeId;
  /** Default: the file system, in which `directory` and `mountPath` are absolute or start at the working directory. */
  readonly disk?: Disk;
  readonly observer?: Observer;
  /** Plain folder of the markers, made when it is needed. No two fences may share one. Default `litefs`, or `litefs/NAME`. */
  readonly directory?: string;
  /**
   * A mounted directory for the markers instead: the fence fails while nothing is mounted there, where the disk can
   * detect that.
   */
  readonly mountPath?: string;
  /**
   * True if this node may write in `epoch` now: it leads, has a quorum and a lease. `SplitBrainDetector.watch` adds that condition
   * itself. Default: always.
   */
  mayWrite?(epoch: number): boolean;
  /** The gate opened or closed, or the fence changed. */
  onChange?(): void;
}

/**
 * Fences a node's write access with a gate in memory, which closes at once, and with marker files, which survive a
 * crash.
 *
 * `.primary` (with node and epoch) marks the node that may write. Fencing renames it to `.primary.blocked`, makes
 * this durable and reads it back. Restoring writes a new `.primary` with a higher epoch and then deletes the blocked
 * one. A blocked marker is never renamed back, so an old epoch can never become valid again. While both exist, the
 * higher epoch is valid. Any other file with one of these names is moved to a free name beside it.
 */
export class WriteFence implements ConflictResolutionPort {
  /** Its name in events. */
  readonly name: string;
  readonly #options: WriteFenceOptions;
  readonly #id: NodeId;
  readonly #observer: Observer;
  readonly #mount: { readonly disk: Disk; readonly path: string } | undefined;
  readonly #conditions: ((epoch: number) => boolean)[];
  readonly #markers: MarkerFolder;
  readonly #listeners: Listeners;
  /** Epoch for which the gate is open; 0 while it is closed. */
  #openEpoch = 0;
  /** Epoch of the newest write access this node had, fenced or not. */
  #lastEpoch = 0;
  /** Epoch in which a write would pass, as far as its events have said; 0 for none. */
  #shownEpoch = 0;
  #fenceEpoch = 0;
  #isFenced = false;
  #isVerified = false;
  /** Grows with every closing; an opening that sees it change gives up. */
  #closings = 0;
  #fencing: Promise<void> | undefined;
  #tail: Promise<void> = Promise.resolve();
  /** Marker operations that were asked for and have not ended. */
  #underWay = 0;

  constructor(given: WriteFenceOptions = {}) {
    const conversions = { id: toDefault, directory: toDefault };
    const options = addPorts(convertOptions("WriteFence", given, conversions), ["observer"]);
    const check = new OptionChecks("WriteFence");
    check.known(given, ["name", "id", "disk", "directory", "mountPath", "mayWrite", "onChange"]);
    check.ports(options, ["observer", "disk"]);
    for (const name of ["name", "id", "directory", "mountPath"] as const) check.type(name, options[name], "string");
    check.functions(options, ["mayWrite", "onChange"]);
    this.name = nameInstance(options.observer, "fence", options.name ?? "");
    this.#options = options;
    this.#id = options.id ?? "local";
    this.#observer = observeAs(options.observer, this.name);
    this.#listeners = new Listeners(this.#observer);
    this.#conditions = options.mayWrite === undefined ? [] : [options.mayWrite.bind(options)];
    // The name as it was given: the markers of a fence with the name `null` are in `litefs/null`.
    const usual = given.name === undefined ? "litefs" : `litefs/${encodeURIComponent(given.name)}`;
    const { disk, path: directory } = locate(options.disk, options.mountPath ?? options.directory ?? usual);
    this.#mount = options.mountPath === undefined ? undefined : { disk, path: directory };
    // A disk has only relative paths, and the markers' reader would take its refusal for a fence.
    if (directory.startsWith("/"))
      throw new LiteFSConfigError(
        "FENCE_CONFIG",
        `Invalid ${options.mountPath === undefined ? "directory" : "mountPath"} "${directory}"; expected a path within the disk, not an absolute one. For this folder, use FsDisk.open("/") with "${directory.slice(1)}".`,
        { directory },
      );
    this.#markers = new MarkerFolder({ disk, directory, node: this.#id });
    this.#observer.point("fence.config", { name: this.name, directory });
  }

  /**
   * Checks whether this node may write now. Call it right before each write, and send the result along, so that the
   * resource can refuse a late one.
   *
   * @returns the epoch of this node's leadership; `undefined` if it may not write now.
   */
  pass(): number | undefined {
    const epoch = this.#openEpoch;
    if (epoch === 0 || !this.#mayWrite(epoch)) return undefined;
    this.#observer.point("fence.pass", { name: this.name, epoch });
    return epoch;
  }

  /** @internal Publishes a change in whether {@link pass} would succeed, unless the state of the fence has shown it. */
  showGate(): void {
    const epoch = this.#openEpoch > 0 && this.#mayWrite(this.#openEpoch) ? this.#openEpoch : 0;
    if (epoch === this.#shownEpoch) return;
    this.#shownEpoch = epoch;
    this.#observer.point("fence.gate", { name: this.name, epoch });
  }

  /** Adds a condition to `mayWrite`. */
  addCondition(mayWrite: (epoch: number) => boolean): void {
    this.#conditions.push(mayWrite);
  }

  /** Epoch for which this node has write access; 0 for none. */
  get openEpoch(): number {
    return this.#openEpoch;
  }
  /** True from the call of {@link fenceWriteAccess} until access is restored, also before the marker is verified. */
  get isFenced(): boolean {
    return this.#isFenced;
  }
  get isVerified(): boolean {
    return this.#isVerified;
  }
  /** Epoch that was fenced last; 0 for none. */
  get fenceEpoch(): number {
    return this.#fenceEpoch;
  }

  /**
   * Reads the markers of an earlier process. A fenced node stays fenced, and a stale `.primary` is removed.
   *
   * @throws {FailStopError} when they are another node's. @throws {FenceFailedError} when `mountPath` is not mounted.
   */
  async open(): Promise<void> {
    await this.#requireMount();
    const blocked = await this.#markers.read(BLOCKED);
    const primary = await this.#markers.read(PRIMARY);
    requireOwner(ownerOf(blocked), this.#id, this.#markers.path(BLOCKED));
    requireOwner(ownerOf(primary), this.#id, this.#markers.path(PRIMARY));
    this.#lastEpoch = Math.max(epochOf(blocked), epochOf(primary));
    // The higher epoch is valid: a restore that was interrupted before it deleted the blocked marker had lifted the
    // fence. A foreign marker has no epoch and counts as a fence.
    if (blocked === "foreign" || (blocked !== undefined && blocked.epoch >= epochOf(primary))) {
      // A killed process may have left the fence's name in the page cache alone.
      await this.#markers.sync();
      this.#isFenced = true;
      this.#isVerified = true;
      this.#fenceEpoch = blocked === "foreign" ? this.#lastEpoch : blocked.epoch;
      this.#observe("fenced", { reason: "found at start" });
    } else {
      this.#observe("open", {});
    }
    if (primary !== undefined) await this.#removePrimary();
  }

  /** Writes and removes a file beside the markers. @throws {DiskError} as the write of a marker would. */
  probe(): Promise<void> {
    return this.#inTurn(async () => {
      await this.#markers.write(PROBE, 0);
      await this.#markers.remove(PROBE);
    });
  }

  fenceWriteAccess(): Promise<void> {
    this.#close();
    // With a marker operation under way (a restore that this call has just refused) what was verified may no longer be true.
    if (this.#isFenced && this.#isVerified && this.#underWay === 0) return Promise.resolve();
    if (this.#fencing !== undefined) return this.#fencing;
    this.#isFenced = true;
    this.#isVerified = false;
    if (this.#lastEpoch > this.#fenceEpoch) this.#fenceEpoch = this.#lastEpoch;
    this.#observe("fencing", {});
    this.#changed();
    const fencing = this.#inTurn(() => this.#fence());
    this.#fencing = fencing;
    const forget = (): void => {
      this.#fencing = undefined;
    };
    fencing.then(forget, forget);
    return fencing;
  }

  async applyResolutionStrategy(strategy: ConflictResolutionStrategy): Promise<void> {
    switch (strategy) {
      case "force_replica":
        // The fence is the strategy's effect on this node; role and following are the coordinator's next steps.
        if (!this.#isVerified) throw new SplitBrainDetectedError("force_replica needs a verified fence.");
        return;
      case "rollback_to_checkpoint":
      case "shutdown_safe":
        throw new SplitBrainDetectedError("not supported by this store", { strategy });
      default:
        throw new SplitBrainDetectedError(`Unknown strategy: ${String(strategy)}.`, { strategy });
    }
  }

  /** @param token  An epoch, such as a Raft term or the fencing token of a lock. @throws {LiteFSConfigError} `FENCE_EPOCH` above 2^53 − 1. */
  restoreWriteAccess(token: number | bigint): Promise<void> {
    const epoch = Number(token);
    if (!Number.isSafeInteger(epoch)) return Promise.reject(invalidEpoch(token));
    const closings = this.#closings;
    return this.#inTurn(() => this.#restore(epoch, closings));
  }

  /** Gives up write access in an orderly way (a step-down without a split): closes the gate and takes the marker away. */
  revokeWriteAccess(): Promise<void> {
    this.#close();
    return this.#inTurn(() => this.#removePrimary());
  }

  /** {@link revokeWriteAccess} at the end of a watch. The fence then shows the state that it had before it first opened. */
  retire(): Promise<void> {
    const wasOpen = this.#openEpoch > 0;
    const revoking = this.revokeWriteAccess();
    if (wasOpen) this.#observe("open", { epoch: 0, reason: "stopped" });
    return revoking;
  }

  /** Notes that the fenced node is back on the leader's chain. It stays fenced until it leads again. */
  markReconciled(): void {
    // The note repeats the claim to be fenced. That is false while a refused restore still has its marker on the disk.
    if (this.#underWay > 0) void this.#tail.then(() => this.markReconciled());
    else if (this.#isVerified) this.#observe("fenced", { reconciled: true });
  }

  #close(): void {
    this.#closings++;
    if (this.#openEpoch === 0) return;
    this.#openEpoch = 0;
    this.#changed();
  }

  async #fence(): Promise<void> {
    const markers = this.#markers;
    try {
      await this.#requireMount();
      const primary = await markers.read(PRIMARY);
      if (primary === "foreign") await this.#clear(PRIMARY, primary);
      if (primary !== undefined && primary !== "foreign") await markers.rename(PRIMARY, BLOCKED);
      else await this.#writeBlocked();
      await markers.sync();
      const left = await markers.read(PRIMARY);
      const blocked = await markers.read(BLOCKED);
      if (left !== undefined || blocked === undefined)
        throw new FenceFailedError("The fence was written but is not there.", { node: this.#id });
    } catch (error) {
      this.#observe("failed", { reason: error instanceof Error ? error.message : String(error) });
      this.#changed();
      if (error instanceof FenceFailedError) throw error;
      throw new FenceFailedError(
        "The fence could not be made durable. Writes stay refused; isolate the host if this goes on.",
        { node: this.#id },
        { cause: error },
      );
    }
    this.#isVerified = true;
    this.#observe("fenced", {});
    this.#observer.point("fence.verified", { epoch: this.#fenceEpoch });
    this.#changed();
  }

  async #writeBlocked(): Promise<void> {
    const blocked = await this.#markers.read(BLOCKED);
    if (blocked === "foreign") await this.#clear(BLOCKED, blocked);
    if (blocked === undefined || blocked === "foreign" || blocked.epoch !== this.#fenceEpoch)
      await this.#markers.write(BLOCKED, this.#fenceEpoch);
  }

  async #restore(epoch: number, closings: number): Promise<void> {
    const markers = this.#markers;
    const refuse = (): boolean => closings !== this.#closings || epoch <= this.#fenceEpoch || !this.#mayWrite(epoch);
    if (refuse())
      throw new FenceFailedError("Write access is given only to the leader of a newer epoch than the fence.", {
        node: this.#id,
        epoch,
        fenceEpoch: this.#fenceEpoch,
      });
    await this.#requireMount();
    this.#lastEpoch = epoch;
    let primary: Found;
    try {
      await markers.write(PRIMARY, epoch);
      await markers.sync();
      primary = await markers.read(PRIMARY);
      // A marker without permission must not outlive the attempt.
      if (refuse()) await this.#removePrimary();
    } catch (error) {
      // The new marker may be there, and lift the fence at the next start.
      this.#isVerified = false;
      throw error;
    }
    if (epochOf(primary) !== epoch || refuse())
      throw new FenceFailedError("Write access could not be given: leadership ended or the marker is not there.", {
        node: this.#id,
        epoch,
      });
    faultPoint("after a fence has marked its primary, before its gate opens");
    always(epoch > this.#fenceEpoch, "a fence opens only above its fenced epoch");
    exclusive(`${COMPONENT_KEY} fence ${this.name}: the gate on {node}`, epoch);
    const wasFenced = this.#isFenced;
    const { fenceEpoch } = this;
    this.#isFenced = false;
    this.#isVerified = false;
    this.#openEpoch = epoch;
    if (wasFenced) this.#observer.point("fence.restore", { epoch, fenceEpoch });
    this.#observe("open", { epoch });
    this.#changed();
    // Also one that a restore left behind which died half-way.
    const blocked = await markers.read(BLOCKED);
    if (blocked !== undefined) await this.#clear(BLOCKED, blocked);
  }

  async #removePrimary(): Promise<void> {
    const primary = await this.#markers.read(PRIMARY);
    if (primary !== undefined) await this.#clear(PRIMARY, primary);
  }

  /** Removes a marker durably. A foreign one is kept under another name. */
  async #clear(name: string, found: Found): Promise<void> {
    if (found === "foreign") {
      const movedTo = await this.#markers.setAside(name);
      this.#observer.point("fence.foreign", { marker: name, movedTo });
    } else await this.#markers.remove(name);
    await this.#markers.sync();
  }

  #mayWrite(epoch: number): boolean {
    return this.#conditions.every((condition) => isCertain("mayWrite()", () => condition(epoch)));
  }

  async #requireMount(): Promise<void> {
    if (this.#mount !== undefined) await requireMarkerMount(this.#mount.disk, this.#mount.path, this.#markers);
  }

  /** Marker files are changed by one operation at a time, in the order in which they were asked for. */
  #inTurn(work: () => Promise<void>): Promise<void> {
    this.#underWay++;
    const next = this.#tail.then(work).finally(() => {
      this.#underWay--;
    });
    this.#tail = next.catch(() => undefined);
    return next;
  }

  #changed(): void {
    this.#listeners.call("onChange", () => this.#options.onChange?.());
  }

  #observe(value: string, fields: Readonly<Record<string, string | number | boolean>>): void {
    this.#shownEpoch = value === "open" ? this.#openEpoch : 0;
    this.#observer.state("fence", value, { epoch: this.#fenceEpoch, ...fields });
  }
}

function invalidEpoch(epoch: number | bigint): LiteFSConfigError {
  return new LiteFSConfigError(
    "FENCE_EPOCH",
    `Invalid epoch ${String(epoch)}; expected a whole number below 2^53. For the tokens of a RedisLock, epochOf must stay below 2^21: count the servers, as EpochBook does.`,
    { epoch: String(epoch) },
  );
}
