import type { PointRecord, RecordId, TraceRecord } from "../../../../trace/record.ts";
import { rowReader, type RowHead } from "../../../../trace/rows.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type { Cluster } from "../cluster.ts";
import { intOf } from "../../../../lab/checkers/views/fields.ts";
import { IntList } from "./int-list.ts";
import { APPEND, COMMIT, type Append, type Commit } from "./layouts.ts";

/**
 * Relation of an appended entry to the node's log: `repeat` is an existing entry; `gap` and `overwrite` are errors of
 * the node.
 */
export type AppendFit = "extends" | "repeat" | "gap" | "overwrite";

interface NodeLog {
  readonly terms: IntList;
  length: number;
  /** Terms of the entries that were durable on its disks when they were wiped. */
  readonly wiped: IntList;
  /** It restarted and has not said since what its log holds: bytes that were not synced may have survived, on the disk or in the page cache. */
  isUncertain: boolean;
  commit: number;
}

/**
 * Durable logs and commits of all members.
 *
 * `raft.append` means that an entry is durable, so a log survives a crash. Unreported entries and truncations may
 * survive, too. `raft.recover`, or the place of the next entry, shows the length of a restarted node's log. A
 * snapshot includes everything up to its index.
 */
export class LogView implements TraceListener {
  readonly triggers = [
    "point:raft.append",
    "point:raft.truncate",
    "point:raft.commit",
    "point:raft.recover",
    "point:raft.install",
    "point:disk.lost",
    "state:process",
  ];
  readonly #cluster: Cluster;
  readonly #logs: NodeLog[];
  readonly #committed = new IntList();
  readonly #committedIn = new IntList();
  readonly #committedBy = new IntList();
  /** The highest index any member has reported as committed. */
  commitMax = 0;
  /** Relation of the last `raft.append` to the log, and the log's length before it. */
  lastFit: AppendFit = "extends";
  lastLength = 0;
  /** For the last `raft.truncate`: length of the log before it. */
  truncatedLength = 0;
  readonly rowReaders = [
    rowReader(APPEND, ({ member }, row) => this.#onAppend(this.#log(member), row)),
    rowReader(COMMIT, (head, row) => this.#onCommit(head, row)),
  ];

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#logs = cluster.ids.map(() => ({
      terms: new IntList(),
      length: 0,
      wiped: new IntList(),
      isUncertain: false,
      commit: 0,
    }));
  }

  length(member: number): number {
    return this.#log(member).length;
  }
  /** Term of its entry at `index`, gone entries included; 0 when it never had one. */
  term(member: number, index: number): number {
    return this.#log(member).terms.get(index);
  }
  /** True if this exact entry is durable in its log now. */
  holds(member: number, index: number, term: number): boolean {
    const log = this.#log(member);
    return index <= log.length && log.terms.get(index) === term;
  }
  /**
   * True if this exact entry is durable in its log now, or may be, because the node restarted and has not reported
   * its log.
   */
  mayHold(member: number, index: number, term: number): boolean {
    const log = this.#log(member);
    return (log.isUncertain && index > log.length) || this.holds(member, index, term);
  }
  /**
   * True if it may hold this exact entry, or held it until its disk was wiped. A leader counts copies by answers, and
   * cannot know of a wipe that came after an answer was sent.
   */
  mayHaveStored(member: number, index: number, term: number): boolean {
    return this.mayHold(member, index, term) || (term > 0 && this.#log(member).wiped.get(index) === term);
  }
  /** The commit index it last reported in this incarnation; 0 for none. */
  commit(member: number): number {
    return this.#log(member).commit;
  }
  /** Term of the first reported commit at `index`; 0 for none. */
  committedTerm(index: number): number {
    return this.#committed.get(index);
  }
  /** The term of the member that first reported it, which may be later than the entry's own. */
  committedIn(index: number): number {
    return this.#committedIn.get(index);
  }
  /** The record that first reported it. */
  committedBy(index: number): RecordId {
    return this.#committedBy.get(index);
  }

  on(record: TraceRecord): void {
    const member = this.#cluster.number(record.node);
    if (member < 0) return;
    if (record.kind === "state") {
      if (record.origin !== "world" || record.value !== "down") return;
      this.#log(member).commit = 0;
      this.#log(member).isUncertain = true;
    } else if (record.kind === "point") {
      if (record.name === "raft.truncate") this.#onTruncate(this.#log(member), record);
      else if (record.name === "raft.recover")
        this.#recover(this.#log(member), intOf(record.fields["index"]), intOf(record.fields["term"]));
      else if (record.name === "raft.install") this.#onInstall(this.#log(member), record);
      else if (record.origin === "world" && record.fields["what"] === "wipe") this.#onWipe(this.#log(member));
    }
  }

  #onAppend(log: NodeLog, { index, term, prevTerm }: Append): void {
    this.lastLength = log.length;
    if (index <= log.length && log.terms.get(index) === term) {
      this.lastFit = "repeat";
      return;
    }
    const isExpected = index === log.length + 1 || log.isUncertain;
    if (isExpected && index !== log.length + 1) this.#recover(log, index - 1, prevTerm);
    this.lastFit = isExpected ? "extends" : index > log.length ? "gap" : "overwrite";
    log.terms.set(index, term);
    log.length = index;
    log.isUncertain = false;
  }

  /** The log itself stays until the node reports its new length. */
  #onWipe(log: NodeLog): void {
    for (let at = 1; at <= log.length; at++) log.wiped.set(at, log.terms.get(at));
  }

  #onTruncate(log: NodeLog, record: PointRecord): void {
    this.truncatedLength = log.length;
    log.length = Math.min(log.length, Math.max(0, intOf(record.fields["from"]) - 1));
  }

  /**
   * The log ends with this entry, whatever was recorded before; what comes before it is copied from a log that holds it
   * too. Terms never decrease in a log, so that what lies between two entries of one term is of that term as well.
   */
  #recover(log: NodeLog, index: number, term: number): void {
    const between = log.length > 0 && log.terms.get(log.length) === term ? term : 0;
    const source = this.#logs.find(
      (other) => other !== log && index <= other.length && other.terms.get(index) === term,
    );
    for (let at = log.length + 1; at < index; at++) {
      const known = source?.terms.get(at) ?? 0;
      log.terms.set(at, known === 0 ? between : known);
    }
    if (index > 0) log.terms.set(index, term);
    log.length = Math.max(0, index);
    log.isUncertain = false;
  }

  /**
   * Later entries are kept if the log already had this one; a restarted node then reports the end of its log by
   * itself.
   */
  #onInstall(log: NodeLog, record: PointRecord): void {
    const index = intOf(record.fields["index"]);
    const term = intOf(record.fields["term"]);
    if (index > log.length || log.terms.get(index) !== term) {
      // Nothing that it held before need be the same.
      log.length = 0;
      this.#recover(log, index, term);
    }
    if (log.commit < index) log.commit = index;
  }

  #onCommit({ member, id }: RowHead, { index, entryTerm: term, term: ownTerm }: Commit): void {
    this.#log(member).commit = index;
    if (index <= this.commitMax) return;
    const source = this.#sourceOf(member, index, term);
    for (let at = this.commitMax + 1; at <= index; at++) {
      const entryTerm = at === index ? term : source === undefined ? 0 : source.terms.get(at);
      this.#committed.set(at, entryTerm);
      this.#committedIn.set(at, ownTerm);
      this.#committedBy.set(at, id);
    }
    this.commitMax = index;
  }

  /** A log that holds the committed entry, and so (log matching) everything before it. */
  #sourceOf(member: number, index: number, term: number): NodeLog | undefined {
    if (this.holds(member, index, term)) return this.#log(member);
    return this.#logs.find((log) => index <= log.length && log.terms.get(index) === term);
  }

  #log(member: number): NodeLog {
    return this.#logs[member] as NodeLog;
  }
}
