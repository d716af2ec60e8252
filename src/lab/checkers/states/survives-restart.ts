// After a restart, a state has the value that it had before.
//
// A process may end between a change in memory and its write, in either order. Suppose that it sets term to 5, starts to write that,
// and loses its power. Both 4 and 5 are then right. And if it writes first, it may wake up with a 5 that it has never recorded.
import { NO_VALUE } from "../../../data/state-data.ts";
import { isProcessRecord, isStart } from "../../../trace/process-ends.ts";
import type { Micros, StateRecord, TraceRecord } from "../../../trace/record.ts";
import { formatDuration, formatSeconds } from "../../../text/units.ts";
import { shorten } from "../../../text/words.ts";
import type { Assumption, Exposure } from "../assumption.ts";
import type { CheckerContext } from "../checker.ts";
import type { Deadline } from "../views/deadlines.ts";
import type { StateRule } from "./state-rule.ts";
import { KEEPS_DISK, VALUE_MAX, ValueRule } from "./values.ts";

/** A change or a write this soon before the end of a process may have been under way. */
const SAVING: Micros = 100_000;
/** Without `within`, a state that has not been recorded for so long after the start is lost. */
const PATIENCE: Micros = 1_000_000;

const SAVES_IN_TIME: Assumption = {
  text: `A write reaches the disk within ${formatDuration(SAVING)}.`,
  brokenBy: ["disk-fault", "pause"],
};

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
  /** The latest other value since the restart. */
  found?: StateRecord;
  dueAt?: Micros | undefined;
}

export class SurvivesRestart extends ValueRule {
  static readonly triggers = ["point:disk.write"];
  static readonly assumptions = [KEEPS_DISK, SAVES_IN_TIME];
  readonly #within: Micros | undefined;
  /** By node and key. */
  readonly #tracks = new Map<string, Map<string, Track>>();
  readonly #writtenAt = new Map<string, Micros>();
  readonly #deadline: Deadline;
  #hasJudged = false;

  constructor(context: CheckerContext, rule: StateRule) {
    super(context, rule);
    this.#within = rule.within;
    this.#deadline = context.views.timetable().create((due) => this.#onDeadline(due));
  }

  override on(record: TraceRecord): void {
    if (record.kind === "point") this.#writtenAt.set(record.node, record.time);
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

  #onProcess(record: StateRecord): void {
    const { node, time, value } = record;
    const wasWriting = time - (this.#writtenAt.get(node) ?? -Infinity) <= SAVING;
    for (const track of this.#tracks.get(node)?.values() ?? []) {
      const last = track.recent.at(-1);
      if (value === "down" && last !== undefined && track.debt === undefined) {
        const allowed = listCurrent(track.recent, time).map((state) => state.value);
        // A state that is new, or gone already, may be absent after the restart too.
        const isNew = track.seen.size === 1 && time - last.time <= SAVING;
        track.debt = { last, end: record, allowed: isNew ? [...allowed, NO_VALUE] : allowed, wasWriting };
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
    const { last, end, found } = track.debt as Debt;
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
      facts: { key },
    };
    // What a pause or a stuck disk has held back goes on at its end. Other faults may lose a write, or delay it beyond their end.
    const isStuck = (id = ""): boolean => this.context.run.faults.find((one) => one.id === id)?.kind === "disk-stuck";
    const canCause: Exposure["canCause"] = ({ kind, fault, until = Infinity }) =>
      until >= end.time - SAVING || (kind !== "pause" && !isStuck(fault));
    const exposures = SurvivesRestart.assumptions.map((assumption) => ({ assumption, from: last.time, canCause }));
    this.context.violated(violation, ...exposures);
  }
}

/** The records whose values were current at any moment within {@link SAVING} before a time. */
function listCurrent(records: readonly StateRecord[], time: Micros): StateRecord[] {
  return records.filter((_, i) => (records[i + 1]?.time ?? Infinity) >= time - SAVING);
}
