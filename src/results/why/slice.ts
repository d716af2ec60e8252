import type { Micros, RecordId } from "../../trace/record.ts";
import type { Trace } from "../../trace/trace.ts";
import { formatSeconds } from "../../text/units.ts";
import type { Violation } from "../verdict.ts";
import {
  causeAt,
  COMPLETE,
  DELIVERED,
  dropReason,
  familyAt,
  FAULT,
  faultOf,
  isWorld,
  kindAt,
  similarityKey,
  nodeName,
  subjectName,
  ownName,
  STATE,
  TIMER,
} from "./columns.ts";
import { FaultEffects } from "./fault-effects.ts";
import { FoundRecords } from "./found-records.ts";
import { findLossBursts, type Moment, type LossBurst } from "./loss-bursts.ts";
import { findTrigger, followCauses, type Step } from "./causal-chain.ts";
import { eventText, faultText, describeLoss, stepText } from "./why-text.ts";
import type { WhyFault, WhySlice } from "./why-slice.ts";
import { WorldLog, type FaultInterval } from "./world-log.ts";

/** Priority of steps when space is limited, highest first. */
const RANK = {
  named: 0,
  decisive: 1,
  fault: 2,
  missing: 3,
  event: 4,
  timer: 4,
  side: 5,
  cause: 6,
  namedCause: 16,
  sideCause: 46,
} as const;
/** Limit on the loss bursts of one moment, in each direction. */
const BURSTS_A_MOMENT = 2;
/** Limits on the length of a causal chain, and of one for a side event. Faults are included at any distance. */
const HOPS_MAX = 24;
const SIDE_HOPS_MAX = 6;
/** Maximum records before a timer: the record that armed it and its cause. Earlier ones are a different matter. */
const HOPS_BEFORE_TIMER = 3;
const FAR_BACK = "an earlier, indirect cause";
const EVENTS_A_NODE = 2;
/** Limit on the nodes whose last state is added as a side event. */
const SIDE_EVENTS_MAX = 4;

/**
 * Finds the causes of a violation from the records alone. The search follows causes back from the violating record
 * and from those that the verdict names: messages, timers, completions. It adds lost messages that explain a timer or
 * a lasting state, and outages of the nodes. Every run gives the same result; the time is linear in the records up to
 * the violation.
 *
 * @param trace All records of the run, at least up to the violation.
 * @param needed The faults without which the violation vanished. Only these are called its causes.
 */
export function whySlice(trace: Trace, violation: Violation, needed: readonly string[] = []): WhySlice {
  return new Slicer(trace, violation).slice(needed);
}

class Slicer {
  readonly #trace: Trace;
  readonly #violation: Violation;
  /** The last record that can be relevant. */
  readonly #end: RecordId;
  readonly #log: WorldLog;
  readonly #effects: FaultEffects;
  readonly #seen = new Set<RecordId>();
  readonly #found = new FoundRecords();
  readonly #moments: Moment[] = [];
  /** Faults that the causal chains reach. */
  readonly #behind = new Set<string>();

  constructor(trace: Trace, violation: Violation) {
    this.#trace = trace;
    this.#violation = violation;
    this.#end = endOf(trace, violation);
    this.#log = new WorldLog(trace, this.#end);
    this.#effects = new FaultEffects(trace, this.#log);
  }

  slice(needed: readonly string[]): WhySlice {
    const { record, time, related = [] } = this.#violation;
    const named = [record, ...related].filter((id) => id >= 0 && id < this.#trace.count);
    for (const id of named) this.#root(id, id === record ? this.#verdictText() : "the failed rule cites it");
    for (const id of this.#findSideEvents()) this.#addSideEvent(id);
    const family = this.#family();
    for (const node of this.#violation.nodes)
      this.#moments.push({ node, explains: record, at: this.#end, since: -1, family });
    for (const burst of this.#selectBursts()) this.#missing(burst);
    this.#addEvents();
    const faults = this.#addFaults(needed);
    const { records, left } = this.#found.chosen();
    return { violation: record, time, records, faults, left };
  }

  #verdictText(): string {
    const { record, time } = this.#violation;
    if (this.#trace.time(record) >= time) return "the rule failed here";
    return `the last relevant event before the rule failed at ${formatSeconds(time)}`;
  }

  /** Protocol of the decisive messages; `""` for none. */
  #family(): string {
    for (const [id, { role }] of this.#found.entries()) {
      const family = role === "decisive" ? familyAt(this.#trace, id) : "";
      if (family !== "") return family;
    }
    return "";
  }

  /** Adds a record that the verdict names. It and its triggering message or timer are decisive. */
  #root(id: RecordId, because: string): void {
    const isSeen = this.#seen.has(id);
    const steps = followCauses(this.#trace, id, this.#seen);
    this.#found.add(id, { role: "decisive", because, explains: -1, rank: RANK.named });
    if (isSeen) return;
    const rank = id === this.#violation.record ? RANK.cause : RANK.namedCause;
    this.#addChain(steps, rank, HOPS_MAX);
    const decider = findTrigger(this.#trace, id);
    const trigger = steps.find(({ index }) => index === decider);
    if (trigger === undefined) return;
    const { index, explains } = trigger;
    const reason = explains < 0 ? because : stepText(this.#trace, index, explains);
    this.#found.add(index, {
      role: "decisive",
      because: reason,
      explains,
      rank: explains < 0 ? RANK.named : RANK.decisive,
    });
    // The node that answered the client may have missed messages.
    if (kindAt(this.#trace, id) === COMPLETE && kindAt(this.#trace, index) === DELIVERED)
      this.#moments.push({ node: subjectName(this.#trace, index), explains: index, at: index, since: -1, family: "" });
  }

  /** Adds the last state of a node that the verdict names without a record. */
  #addSideEvent(id: RecordId): void {
    const steps = followCauses(this.#trace, id, this.#seen);
    const because = `the last value that ${nodeName(this.#trace, id)} reported`;
    this.#found.add(id, { role: "cause", because, explains: this.#violation.record, rank: RANK.side });
    this.#addChain(steps, RANK.sideCause, SIDE_HOPS_MAX);
  }

  #addChain(steps: readonly Step[], rank: number, hopsMax: number): void {
    const trace = this.#trace;
    let limit = hopsMax;
    let included = -1;
    let isHandling = true;
    for (const { index, explains, hops } of steps) {
      const isFault = kindAt(trace, index) === FAULT;
      if (isFault && this.#isPastLateStart(ownName(trace, index))) continue;
      isHandling &&= kindAt(trace, index) !== TIMER;
      const isMessage = isHandling && kindAt(trace, index) === DELIVERED;
      const ofMessage = isMessage ? this.#effects.findFault(index) || this.#effects.findRefusal(index) : "";
      if (ofMessage !== "") this.#behind.add(ofMessage);
      if (isFault) this.#behind.add(ownName(trace, index));
      if (hops > limit) {
        if (isFault) this.#found.add(index, { role: "fault", because: FAR_BACK, explains: included, rank: RANK.fault });
        continue;
      }
      included = index;
      const because = stepText(trace, index, explains);
      if (isFault) this.#found.add(index, { role: "fault", because, explains, rank: RANK.fault });
      else if (explains >= 0)
        this.#found.add(index, { role: "cause", because, explains, rank: this.#rankOf(index, rank + hops) });
      const fault = isWorldState(trace, index) ? this.#log.faultBehind(index) : "";
      if (fault !== "" && !this.#isPastLateStart(fault)) this.#behind.add(fault);
      if (kindAt(trace, index) !== TIMER) continue;
      limit = Math.min(limit, hops + HOPS_BEFORE_TIMER);
      this.#onTimer(index, hops);
    }
  }

  /** Every record of a process follows from its start, so that chain is no evidence against the fault that delayed it. */
  #isPastLateStart(fault: string): boolean {
    const interval = this.#log.faults.get(fault);
    return interval?.isLateStart === true && interval.stop >= 0;
  }

  /** Ranks a timer on the violation's own causal chain above its distance. */
  #rankOf(id: RecordId, rank: number): number {
    return rank < RANK.namedCause && kindAt(this.#trace, id) === TIMER ? RANK.timer : rank;
  }

  /**
   * An expired timeout points at messages that were lost while it ran. A periodic timer counts only near the violation.
   */
  #onTimer(id: RecordId, hops: number): void {
    const trace = this.#trace;
    const armedAt = causeAt(trace, id);
    const ticks = armedAt >= 0 && similarityKey(trace, armedAt) === similarityKey(trace, id);
    if (ticks && hops > 2) return;
    const since = ticks ? -1 : armedAt;
    const family = armedAt < 0 ? "" : familyAt(trace, armedAt);
    this.#moments.push({ node: nodeName(trace, id), explains: id, at: id, since, family });
  }

  /** For each node of the verdict without a record of its own: its state of the violation's name, or the last that changed. */
  #findSideEvents(): RecordId[] {
    const trace = this.#trace;
    const included = new Set(this.#found.ids().map((id) => nodeName(trace, id)));
    const { record } = this.#violation;
    const key = record >= 0 && kindAt(trace, record) === STATE ? ownName(trace, record) : "";
    return this.#violation.nodes
      .filter((node) => !included.has(node))
      .slice(0, SIDE_EVENTS_MAX)
      .flatMap((node) => {
        const changes = this.#log.changes.get(node);
        const id = changes?.get(key) ?? [...(changes?.values() ?? [])].at(-1);
        return id === undefined ? [] : [id];
      });
  }

  /** Selects a few loss bursts for each moment. */
  #selectBursts(): LossBurst[] {
    const included: LossBurst[] = [];
    const counts = new Map<string, number>();
    for (const burst of findLossBursts(this.#trace, this.#moments)) {
      const place = `${burst.moment.explains} ${burst.moment.at} ${burst.moment.node} ${String(burst.isToNode)}`;
      const count = counts.get(place) ?? 0;
      if (count >= BURSTS_A_MOMENT) continue;
      counts.set(place, count + 1);
      included.push(burst);
    }
    return included;
  }

  #missing(burst: LossBurst): void {
    const trace = this.#trace;
    const { drop, moment } = burst;
    // A drop that explains a timer ranks above one that only explains the violation.
    const rank = RANK.missing + (moment.explains === this.#violation.record ? 0.5 : 0);
    this.#found.add(drop, { role: "missing", because: describeLoss(trace, burst), explains: moment.explains, rank });
    const fault = faultOf(trace, drop);
    if (fault !== "") this.#behind.add(fault);
    if (dropReason(trace, drop) !== "crashed") return;
    // The receiver was down when the message arrived; the fault behind the outage is the cause.
    const outage = this.#log.events.get(nodeName(trace, drop))?.findLast(({ index }) => index < drop);
    if (outage === undefined) return;
    const because = eventText(trace, outage.index, outage.fault);
    this.#found.add(outage.index, { role: "cause", because, explains: drop, rank: RANK.event });
    if (outage.fault !== "") this.#behind.add(outage.fault);
  }

  /** Adds the latest outages and clock changes of the nodes in the slice. */
  #addEvents(): void {
    const trace = this.#trace;
    const named = new Set(this.#violation.nodes);
    for (const node of new Set([...named, ...this.#nodes()])) {
      const events = (this.#log.events.get(node) ?? []).slice(named.has(node) ? -EVENTS_A_NODE : -1);
      for (const { index, fault } of events) {
        const rank = RANK.event + (named.has(node) ? 0 : 0.5);
        this.#found.add(index, {
          role: "cause",
          because: eventText(trace, index, fault),
          explains: this.#violation.record,
          rank,
        });
        // An earlier outage of a node is context. Only one that lasts explains its state.
        if (named.has(node) && this.#log.faults.get(fault)?.stop === -1) this.#behind.add(fault);
      }
    }
  }

  #nodes(): Set<string> {
    return new Set(
      this.#found
        .ids()
        .map((id) => nodeName(this.#trace, id))
        .filter((node) => node !== ""),
    );
  }

  /** Adds the start of each fault on a causal chain, and of each effective fault on the slice's nodes. */
  #addFaults(needed: readonly string[]): WhyFault[] {
    const nodes = this.#nodes();
    const included: WhyFault[] = [];
    for (const interval of this.#log.faults.values()) {
      const isNeeded = needed.includes(interval.id);
      const isOnTheWay = isNeeded || this.#behind.has(interval.id);
      if (!isOnTheWay && this.#isPastLateStart(interval.id)) continue;
      if (!isOnTheWay && !(interval.touch >= 0 && reaches(interval, nodes))) continue;
      included.push({ id: interval.id, kind: interval.kind, isOnTheWay });
      const because = faultText(this.#trace, interval, isNeeded);
      const rank = isNeeded ? RANK.decisive : RANK.fault + (isOnTheWay ? 0 : 0.5);
      this.#found.add(interval.start, { role: "fault", because, explains: this.#effectOf(interval), rank });
    }
    return included;
  }

  /** The first record of the slice that a fault caused; by default the violation. */
  #effectOf(interval: FaultInterval): RecordId {
    const trace = this.#trace;
    let effect = this.#violation.record;
    for (const [id, { role }] of this.#found.entries()) {
      if (role === "fault" || id >= effect || id < interval.start) continue;
      const fault = role === "missing" ? faultOf(trace, id) : isWorld(trace, id) ? this.#log.faultBehind(id) : "";
      if (fault === interval.id) effect = id;
    }
    return effect;
  }
}

function isWorldState(trace: Trace, id: RecordId): boolean {
  return kindAt(trace, id) === STATE && isWorld(trace, id);
}

function reaches(interval: FaultInterval, nodes: ReadonlySet<string>): boolean {
  return interval.nodes.size === 0 || [...interval.nodes].some((node) => nodes.has(node));
}

/**
 * A wrong answer to a client is wrong from its own moment, even if it was found later. A deadline passes without a
 * record.
 */
function endOf(trace: Trace, { record, related = [], time }: Violation): RecordId {
  const isAnswer = record >= 0 && record < trace.count && kindAt(trace, record) === COMPLETE;
  return isAnswer ? Math.max(record, ...related) : Math.max(lastUpTo(trace, time), record);
}

/** The last record at or before a time. */
export function lastUpTo(trace: Trace, time: Micros): RecordId {
  let low = 0;
  let high = trace.count;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (trace.time(middle) <= time) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}
