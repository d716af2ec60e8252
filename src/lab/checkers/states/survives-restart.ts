// After a restart, a state has the value that it had before.
//
// A process may end between a change in memory and its write, in either order. Suppose that it sets term to 5, starts to write that,
// and loses its power. Both 4 and 5 are then right. And if it writes first, it may wake up with a 5 that it has never recorded.
import { NO_VALUE } from "../../../data/state-data.ts";
import { isProcessRecord, isStart } from "../../../trace/process-ends.ts";
import type { Micros, PointRecord, StateRecord, TraceRecord } from "../../../trace/record.ts";
import { formatDuration, formatSeconds } from "../../../text/units.ts";
import { shorten } from "../../../text/words.ts";
import type { Assumption, Exposure } from "../assumption.ts";
import type { CheckerContext } from "../checker.ts";
import { faultLog, type FaultLog } from "../faults/fault-log.ts";
import type { Deadline } from "../views/deadlines.ts";
import type { StateRule } from "./state-rule.ts";
import { KEEPS_DISK, VALUE_MAX, ValueRule } from "./values.ts";

/** A change or a write this soon before the end of a process may have been under way. */
const SAVING: Micros = 100_000;
/** Without `within`, a state that has not been recorded for so long after the start is lost. */
const PATIENCE: Micros = 1_000_000;

/** What a disk records if it has not done its job. */
const MISHAPS = ["error", "damage", "rot"];
/** These hold back whatever a process has begun, until they end. */
const HOLDING_KINDS = ["pause", "suspend", "disk-stuck"];
/** A careful save opens, writes, syncs, closes and renames a file, and syncs its folder. It may wait for one such save. */
const SAVE = { syncs: 2, operations: 6, queued: 2 };

const SAVES_IN_TIME: Assumption = {
  text: `A write reaches the disk within ${formatDuration(SAVING)}. A fault explains a lost state only if it has failed or damaged a write, or kept it pending until the process ended.`,
  brokenBy: ["disk-fault", "pause"],
};

type Slowness = Readonly<Partial<Record<"syncBy" | "opBy", Micros>>>;

/** One state of one node. */
interface Track {
  /** Its last value, after those that it has had within {@link SAVING} before that. */
  recent: StateRecord[];
  readonly seen: Set<string>;
  /** Set from the end of a process until the next one has the value back. */
  debt: Debt | undefined;
}

interface Debt {
  readonly last: StateRecord;
  readonly end: StateRecord;
  readonly allowed: readonly string[];
  readonly wasWriting: boolean;
  readonly wasPending: boolean;
  /** The latest other value since the restart. */
  found?: StateRecord;
  dueAt?: Micros | undefined;
}

export class SurvivesRestart extends ValueRule {
  static readonly triggers = ["write", "sync", "rename", ...MISHAPS].map((name) => `point:disk.${name}`);
  static readonly assumptions = [KEEPS_DISK, SAVES_IN_TIME];
  readonly #within: Micros | undefined;
  /** By node and key. */
  readonly #tracks = new Map<string, Map<string, Track>>();
  readonly #writtenAt = new Map<string, Micros>();
  /** By node: its disk's last record, the time that its last sync took, and its last failure. */
  readonly #disks = new Map<string, { activeAt: Micros; syncUs: Micros; failedAt: Micros }>();
  readonly #faults: FaultLog;
  readonly #deadline: Deadline;
  #hasJudged = false;

  constructor(context: CheckerContext, rule: StateRule) {
    super(context, rule);
    this.#within = rule.within;
    this.#faults = context.views.of(faultLog);
    this.#deadline = context.views.timetable().create((due) => this.#onDeadline(due));
  }

  override on(record: TraceRecord): void {
    if (record.kind === "point") this.#onDisk(record);
    else if (isProcessRecord(record)) this.#onProcess(record);
    else super.on(record);
  }

  override end(): void {
    if (this.#tracks.size === 0) super.end();
    else if (!this.#hasJudged) this.context.notApplicable("no node was restarted after it had recorded the state");
  }

  protected judge(record: StateRecord): void {
    const { node, key, value, time } = record;
    const tracks = this.#tracks.getOrInsertComputed(node, () => new Map<string, Track>());
    const track = tracks.getOrInsertComputed(key, () => ({ recent: [], seen: new Set<string>(), debt: undefined }));
    const { debt } = track;
    if (debt !== undefined) {
      debt.found = record;
      const isBack = debt.allowed.includes(value) || (debt.wasWriting && value !== NO_VALUE && !track.seen.has(value));
      if (isBack || this.#within === undefined) this.#settle(track, isBack ? undefined : time);
      else return;
    }
    track.seen.add(value);
    track.recent = [...listCurrent(track.recent, time), record];
  }

  #onDisk({ node, name, time, fields }: PointRecord): void {
    const disk = this.#disks.getOrInsertComputed(node, () => ({ activeAt: time, syncUs: 0, failedAt: -Infinity }));
    disk.activeAt = time;
    if (name === "disk.write") this.#writtenAt.set(node, time);
    else if (name === "disk.sync") disk.syncUs = Number(fields["tookUs"] ?? 0);
    else if (name !== "disk.rename") disk.failedAt = time;
  }

  /** True if faults may have kept the write of a state under way until now. */
  #isPending({ node, time: changedAt }: StateRecord, now: Micros): boolean {
    const faults = this.#faults.started.filter((fault) => fault.isOnNode(node) && fault.to >= changedAt - SAVING);
    const slow = faults.flatMap(({ facts }) => (facts?.kind === "disk-slow" ? (facts.spec as Slowness) : []));
    const slowness = slow.reduce(
      (sum, { syncBy = 0, opBy = 0 }) => sum + SAVE.syncs * syncBy + SAVE.operations * opBy,
      0,
    );
    const { activeAt = 0, syncUs = 0 } = this.#disks.get(node) ?? {};
    // A disk that has been quiet for longer than one save has finished.
    const busyUntil = Math.min(changedAt + SAVE.queued * slowness + syncUs, Math.max(changedAt, activeAt) + slowness);
    let dueAt = (slowness === 0 ? changedAt : busyUntil) + SAVING;
    for (const { facts, from, to } of faults)
      if (HOLDING_KINDS.includes(facts?.kind ?? "") && from <= dueAt) dueAt = Math.max(dueAt, to + slowness + SAVING);
    return dueAt >= now;
  }

  #onProcess(record: StateRecord): void {
    const { node, time, value } = record;
    const wasWriting = time - (this.#writtenAt.get(node) ?? -Infinity) <= SAVING;
    for (const track of this.#tracks.get(node)?.values() ?? []) {
      const last = track.recent.at(-1);
      if (value === "down" && last !== undefined && track.debt === undefined) {
        const allowed = listCurrent(track.recent, time).map((state) => state.value);
        // A state that is new, or gone already, may be absent after the restart too.
        const isNew = track.seen.size === 1 && time - last.time <= SAVING;
        track.debt = {
          last,
          end: record,
          allowed: isNew ? [...allowed, NO_VALUE] : allowed,
          wasWriting,
          wasPending: this.#isPending(last, time),
        };
        track.recent = [];
      }
      if (track.debt !== undefined) track.debt.dueAt = value === "up" ? time + (this.#within ?? PATIENCE) : undefined;
    }
    if (isStart(record) || value !== "down") this.#arm();
  }

  #onDeadline(due: Micros): void {
    for (const track of this.#listTracks()) {
      const { dueAt = Infinity, found, allowed = [] } = track.debt ?? {};
      if (dueAt <= due) this.#settle(track, found === undefined && allowed.includes(NO_VALUE) ? undefined : due);
    }
    this.#arm();
  }

  #listTracks(): Track[] {
    return [...this.#tracks.values()].flatMap((tracks) => [...tracks.values()]);
  }

  #arm(): void {
    const next = this.#listTracks().reduce((first, { debt }) => Math.min(first, debt?.dueAt ?? Infinity), Infinity);
    if (next < Infinity) this.#deadline.arm(next);
  }

  /** @param lostAt  Absent if the value is back. */
  #settle(track: Track, lostAt: Micros | undefined): void {
    const { last, end, found, wasPending } = track.debt as Debt;
    track.debt = undefined;
    this.#hasJudged = true;
    if (lostAt === undefined) return;
    const { node, key } = last;
    const before = `${key}=${shorten(last.value, VALUE_MAX)}`;
    const after = found === undefined ? `no ${key}` : `${key}=${shorten(found.value, VALUE_MAX)}`;
    const violation = {
      record: (found ?? end).id,
      time: lostAt,
      nodes: [node],
      message: `${node} has ${after} at ${formatSeconds(lostAt)}, but had ${before} when its process ended at ${formatSeconds(end.time)}`,
      expected: before,
      observed: after,
      related: [last.id, end.id],
      site: key.replace(/>.*/s, ""),
      facts: { key },
    };
    const hasDiskFailed = (this.#disks.get(node)?.failedAt ?? -Infinity) >= last.time - SAVING;
    const canCause: Exposure["canCause"] = ({ kind }) => wasPending || (kind === "disk-fault" && hasDiskFailed);
    const from = last.time - SAVING;
    this.context.violated(
      violation,
      { assumption: KEEPS_DISK, from: last.time },
      { assumption: SAVES_IN_TIME, from, canCause },
    );
  }
}

/** The records whose values were current at any moment within {@link SAVING} before a time. */
function listCurrent(records: readonly StateRecord[], time: Micros): StateRecord[] {
  return records.filter((_, i) => (records[i + 1]?.time ?? Infinity) >= time - SAVING);
}
