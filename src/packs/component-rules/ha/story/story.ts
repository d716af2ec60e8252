import type {
  CompleteRecord,
  FaultRecord,
  Micros,
  PointRecord,
  StateRecord,
  TraceRecord,
} from "../../../../trace/record.ts";
import { formatToken } from "../../../../text/tokens.ts";
import { formatDuration, formatSeconds } from "../../../../text/units.ts";
import { list } from "../../../../sim/faults/words.ts";
import type { Chapter, Narrator } from "../../../../lab/pack/pack.ts";
import type { StoryFault, Line, StoryLog } from "../../../../lab/pack/story-log.ts";
import { DETECTOR, FENCER } from "../components.ts";
import { SIDE_EVENT_TRIGGERS, SideEvents } from "./side-events.ts";
import { FirstWrites } from "./first-writes.ts";
import { notBack, Returns } from "./returns.ts";
import { Roster, type NodeFacts } from "./roster.ts";

/** Consequences of a fault for the group. */
interface Outcome {
  readonly storyFault: StoryFault;
  /** The node that has led since its start, `""` for none. */
  ledBy: string;
  /** End of a node's leadership: its fence and its step-down form one line. */
  readonly falls: Map<string, { readonly line: Line; readonly isFenced: boolean; to: string }>;
  /** Nodes that lost something and must come back after the end. */
  readonly returns: Returns;
  leaderLost: Micros;
}

/** Elections that get a story line; the rest are counted. */
const ELECTIONS_MAX = 8;

export const LEADER_STORY_TRIGGERS: readonly string[] = [
  "state:role",
  "state:fence",
  "state:fence>*",
  "state:coordinator",
  "state:coordinator>*",
  "state:replica",
  "point:stale-leadership",
  ...SIDE_EVENT_TRIGGERS,
  "invoke:write",
  "complete:ok",
  "delivered:kv.reply",
];

/**
 * Narrates the leader changes of one cluster: the old one's last write, its fence, the election, the first acknowledged write, the waiting
 * time of clients, and the recovery. A missing step gets a line, too.
 */
export class LeaderStory implements Narrator {
  readonly triggers = LEADER_STORY_TRIGGERS;
  readonly #log: StoryLog;
  readonly #roster = new Roster();
  readonly #outcomes: Outcome[] = [];
  readonly #sideEvents: SideEvents;
  readonly #firstWrites = new FirstWrites();
  /** The nodes whose detectors report their reasons, and the last line about one that has not. */
  readonly #reporting = new Set<string>();
  #unexplained: Line | undefined;
  #elections = 0;

  /** @param lease  Time limit for a leader without a majority. */
  constructor(log: StoryLog, lease?: Micros) {
    this.#log = log;
    this.#sideEvents = new SideEvents(log, lease);
  }

  on(record: TraceRecord): void {
    switch (record.kind) {
      case "state":
        this.#state(record);
        this.#sideEvents.on(record);
        return;
      case "point":
        if (record.name === "stale-leadership") this.#detected(record);
        else this.#sideEvents.on(record);
        return;
      case "invoke":
        this.#firstWrites.begun(record);
        return;
      case "delivered":
        this.#firstWrites.answered(record);
        return;
      case "complete":
        this.#acknowledged(record);
        return;
      default:
        return;
    }
  }

  /** Consequences of the last fault. */
  get #current(): Outcome | undefined {
    return this.#outcomes.at(-1);
  }

  /** True if its nodes record roles. */
  get hasRoles(): boolean {
    return this.#roster.hasRoles();
  }

  /** @param cluster  Its name, where the run has several. */
  begins(storyFault: StoryFault, cluster = ""): string {
    const leader = this.#roster.leader();
    // Later events follow from this fault.
    for (const { returns } of this.#outcomes) returns.close();
    this.#outcomes.push({ storyFault, ledBy: leader, falls: new Map(), returns: new Returns(), leaderLost: -1 });
    if (leader === "") return this.hasRoles ? ` Nobody leads${cluster === "" ? "" : ` ${cluster}`}.` : "";
    return ` ${leader} leads${this.#roster.ofTerm(leader, " term")}.`;
  }

  ends(storyFault: StoryFault, { time, id }: FaultRecord): string {
    const outcome = this.#outcomes.find((one) => one.storyFault === storyFault) as Outcome;
    this.#leaderlessLine(outcome, time, id);
    const leader = this.#roster.leader();
    this.#whoIsBehind(outcome, leader, time);
    if (leader === "" || leader !== outcome.ledBy || outcome.leaderLost >= 0) return "";
    return ` ${leader} has led${this.#roster.ofTerm(leader, " term")} throughout.`;
  }

  /** Old leaders, and all nodes that do not follow the current leader. */
  #whoIsBehind(outcome: Outcome, leader: string, time: Micros): void {
    const { returns } = outcome;
    for (const [node, facts] of this.#roster) {
      // A node that never recorded its leader cannot be behind.
      if (!facts.reportsLeader || (facts.role === "" && !facts.isDown)) continue;
      const isHealthy = facts.coordinator === "healthy" || facts.coordinator === "";
      const follows = leader !== "" && facts.role === "follower" && facts.leader === leader ? leader : "";
      const isBehind = follows === "" || (returns.has(node) && !isHealthy);
      const earlier = this.#outcomes.filter((other) => other.returns.awaits(node));
      // It is on its way back from a fault on itself, and this fault was on other nodes.
      const isElsewhere = leader !== "" && !names(outcome, node) && earlier.some((other) => names(other, node));
      if (node === leader || !isBehind || isElsewhere) returns.forget(node);
      else {
        returns.found(node, { follows, isHealthy });
        for (const other of earlier) other.returns.handOver(node);
      }
    }
    returns.end(time);
  }

  #leaderlessLine(outcome: Outcome, time: Micros, id: number): void {
    if (outcome.leaderLost < 0 || this.#roster.leader() !== "") return;
    this.#log.add({ time, id }, `No leader was elected in ${formatSeconds(time - outcome.leaderLost)}.`);
    outcome.leaderLost = -1;
  }

  #state(record: StateRecord): void {
    const facts = this.#roster.of(record.node);
    switch (record.key.split(">")[0]) {
      case "role":
        this.#role(record, facts);
        return;
      case "fence":
        if (facts.fence !== record.value && (record.value === "fenced" || record.value === "failed"))
          this.#fenced(record);
        facts.fence = record.value;
        return;
      case "coordinator":
        facts.coordinator = record.value;
        if (record.value === "split_brain_detected") this.#detectedByOwnDetector(record);
        if (record.value !== "healthy") return;
        for (const { returns } of this.#outcomes) returns.takes("healthy", record.node, record.time);
        return;
      case "process":
        this.#process(record, facts);
        return;
      case "replica":
        if (record.value !== "streaming") return;
        for (const { returns } of this.#outcomes) returns.takes("streams", record.node, record.time);
        return;
      default:
        return;
    }
  }

  #role(record: StateRecord, facts: NodeFacts): void {
    const before = facts.role;
    facts.role = record.value;
    facts.term = Number(record.fields["term"] ?? facts.term);
    const { election } = record.fields;
    facts.isOwnElection = String(election).startsWith("custom:");
    facts.isByLock = election !== undefined && !facts.isOwnElection;
    facts.leader = String(record.fields["leader"] ?? "");
    facts.reportsLeader ||= record.fields["leader"] !== undefined;
    const outcome = this.#current;
    if (record.value === "leader" && before !== "leader") this.#elected(record, facts, outcome);
    else if (before === "leader" && record.value !== "leader") this.#steppedDown(record, outcome);
    if (record.value !== "follower" || facts.leader === "" || this.#followsFormerLeader(facts)) return;
    for (const { returns } of this.#outcomes) returns.takes("follows", record.node, record.time, facts.leader);
  }

  /** A delayed heartbeat makes a node follow a leader that has stepped down since. */
  #followsFormerLeader({ leader, term }: NodeFacts): boolean {
    return (
      term >= 0 &&
      [...this.#roster].some(
        ([node, own]) =>
          node === leader && own.term >= term && own.role !== "leader" && (own.role !== "candidate" || own.term > term),
      )
    );
  }

  #elected(record: StateRecord, facts: NodeFacts, outcome: Outcome | undefined): void {
    const votes = String(record.fields["votes"] ?? "");
    const by = votes === "" ? "" : ` by ${list(votes.split(","))}`;
    const how = facts.term < 0 && by === "" ? "becomes leader" : "is elected leader";
    const text = facts.isByLock
      ? `${record.node} becomes leader, with fencing token ${formatToken(String(facts.term))}.`
      : `${record.node} ${how}${this.#roster.ofTerm(record.node, " of term")}${by}.`;
    for (const earlier of this.#outcomes) {
      earlier.ledBy = "";
      earlier.returns.elected(record.node);
    }
    if (outcome !== undefined) {
      outcome.leaderLost = -1;
      outcome.returns.forget(record.node);
      outcome.falls.delete(record.node);
      for (const [node, other] of this.#roster)
        if (node !== record.node && other.role === "leader" && !other.isDown) outcome.returns.lost(node);
    }
    if (outcome === undefined) this.#log.add(record, text, { weight: 1 });
    else if (this.#elections++ < ELECTIONS_MAX)
      this.#log.add(record, text, { limit: this.#log.limitOf("role=leader"), weight: 1 });
    this.#firstWrites.await(record.node);
  }

  #steppedDown(record: StateRecord, outcome: Outcome | undefined): void {
    if (outcome === undefined) return;
    if (this.#roster.leader() === "") outcome.leaderLost = record.time;
    outcome.returns.lost(record.node);
    const fall = outcome.falls.get(record.node);
    if (fall !== undefined) {
      if (fall.to !== "") return;
      fall.to = record.value;
      fall.line.text = fallText(record.node, fall);
    } else if (this.#log.room(`${record.node} falls`)) {
      this.#fall(outcome, record, { isFenced: false, to: record.value });
    }
  }

  #fall(outcome: Outcome, record: StateRecord, fall: { isFenced: boolean; to: string }): void {
    const limit = fall.isFenced ? this.#log.limitOf("fence=fenced") : this.#log.limitOf(`role=${fall.to}`);
    const component = fall.isFenced ? FENCER.name : undefined;
    const line = this.#log.add(record, fallText(record.node, fall), { limit, weight: 2, component });
    outcome.falls.set(record.node, { ...fall, line });
  }

  /** Our detectors report their reason, just before or after this state. A program's own one shows only in its coordinator. */
  #detectedByOwnDetector(record: StateRecord): void {
    const { node } = record;
    if (this.#current === undefined || this.#reporting.has(node) || this.#roster.of(node).role !== "leader") return;
    const text = `${node} detects a split brain.`;
    this.#unexplained = this.#log.addFew(`${node} detects by itself`, record, text, {
      weight: 3,
      component: DETECTOR.name,
    });
  }

  #detected(record: PointRecord): void {
    if (this.#unexplained?.time === record.time) this.#log.takeBack(this.#unexplained);
    this.#unexplained = undefined;
    this.#reporting.add(record.node);
    const { reason } = record.fields;
    // Every node may see two leaders; the story is about the wrong one.
    if (this.#current === undefined || this.#roster.of(record.node).role !== "leader") return;
    if (reason === "dual-leader" && record.fields["node"] !== record.node) return;
    const hasLostLock = reason === "elected-without-quorum" && this.#roster.of(record.node).isByLock;
    const finding = hasLostLock
      ? "can no longer count on its lock, but is still leader"
      : (DETECTIONS[String(reason)] ?? String(reason));
    const text = `${record.node}'s split-brain detector fires: it ${finding}.`;
    this.#log.addFew(`${record.node} detects`, record, text, { weight: 3, component: DETECTOR.name });
  }

  #fenced(record: StateRecord): void {
    const outcome = this.#current;
    if (outcome === undefined) return;
    if (record.value === "failed") {
      this.#log.addFew(`${record.node} fails`, record, `${record.node} could not be fenced.`);
      return;
    }
    outcome.returns.lost(record.node);
    const fall = outcome.falls.get(record.node);
    if (fall === undefined) {
      if (this.#log.room(`${record.node} falls`)) this.#fall(outcome, record, { isFenced: true, to: "" });
    } else if (!fall.isFenced && outcome.storyFault.stoppedAt < 0) {
      // It stepped down a moment before its fence was verified: one fact, reported at the fence.
      this.#log.takeBack(fall.line);
      this.#fall(outcome, record, { isFenced: true, to: fall.to });
    }
  }

  #process(record: StateRecord, facts: NodeFacts): void {
    if (record.value !== "down") {
      facts.isDown = false;
      return;
    }
    const wasLeader = facts.role === "leader" && !facts.isDown;
    this.#roster.down(record.node);
    const outcome = this.#current;
    if (outcome === undefined) return;
    if (wasLeader && this.#roster.leader() === "") outcome.leaderLost = record.time;
    outcome.returns.lost(record.node);
  }

  #acknowledged(record: CompleteRecord): void {
    const leader = this.#firstWrites.ended(record);
    if (leader === undefined || this.#current === undefined || this.#elections > ELECTIONS_MAX) return;
    this.#log.add(record, `${leader} acknowledges its first write.`, { weight: 3 });
  }

  finish(endTime: Micros): Chapter {
    const end = { time: endTime, id: -1 };
    for (const outcome of this.#outcomes) {
      this.#leaderlessLine(outcome, endTime, -1);
      const { storyFault, returns } = outcome;
      if (storyFault.endLine === undefined) continue;
      storyFault.endLine.text += returns.text();
      const missing = returns
        .missing()
        .filter((node) => !this.#outcomes.some((other) => other.storyFault.stoppedAt < 0 && names(other, node)))
        .filter((node) => this.#roster.of(node).reportsLeader && this.#roster.of(node).role !== "leader");
      if (missing.length === 0 || this.#roster.leader() === "") continue;
      const isDown = (node: string): boolean => this.#roster.of(node).isDown;
      for (const text of notBack(missing, isDown, endTime - storyFault.stoppedAt))
        this.#log.add(end, text, { since: -1 });
    }
    const untold = this.#elections - ELECTIONS_MAX;
    if (untold > 0) this.#log.add(end, `${untold} more elections by ${formatDuration(endTime)}.`, { since: -1 });
    return {};
  }
}

function names({ storyFault }: Outcome, node: string): boolean {
  return storyFault.fault.groups.some((group) => group.includes(node));
}

function fallText(node: string, fall: { readonly isFenced: boolean; readonly to: string }): string {
  const steps = fall.to === "" ? "" : `steps down to ${fall.to}`;
  return `${node} ${[fall.isFenced ? "fences itself" : "", steps].filter((part) => part !== "").join(" and ")}.`;
}

const DETECTIONS: Readonly<Record<string, string>> = {
  "elected-without-quorum": "leads without a quorum",
  "writable-without-lease": "could write without a lease",
  "old-epoch": "leads an old epoch",
  "dual-leader": "is not the only leader",
  "detector-error": "cannot tell whether it still leads",
};
