import type { DropReason, RecordId } from "../../trace/record.ts";
import type { Trace } from "../../trace/trace.ts";
import { formatSeconds } from "../../text/units.ts";
import { describeDropCause } from "../../trace/drop-causes.ts";
import {
  DELIVERED,
  DROPPED,
  dropReason,
  FAULT,
  faultOf,
  kindAt,
  kindName,
  nodeName,
  subjectName,
  ownName,
  SENT,
  STATE,
  TIMER,
} from "./columns.ts";
import type { LossBurst } from "./loss-bursts.ts";
import type { FaultInterval } from "./world-log.ts";

/** Explains the relation between a record and the one that it caused. */
export function stepText(trace: Trace, id: RecordId, explains: RecordId): string {
  const effect = explains < 0 ? -1 : kindAt(trace, explains);
  const node = nodeName(trace, id);
  switch (kindAt(trace, id)) {
    case FAULT:
      return `what follows began with the fault's ${subjectName(trace, id)}`;
    case SENT:
      if (effect !== DELIVERED && effect !== DROPPED) return `${node} was sending`;
      return `the message was sent here, ${lapse(trace, id, explains)} before`;
    case DELIVERED:
      if (effect === TIMER)
        return `${node} armed the timer when it received this, ${lapse(trace, id, explains)} before`;
      return `${node} was handling this message`;
    case TIMER:
      if (effect === TIMER) return `${node} armed the timer when this one fired, ${lapse(trace, id, explains)} before`;
      return `${node} acted because this timer fired`;
    case STATE:
      if (ownName(trace, id) === "process") return `${node} was starting`;
      return effect === TIMER ? armed(trace, id, explains) : `${node} changed this state just before`;
    default:
      return effect === TIMER ? armed(trace, id, explains) : `it led to the next (${kindName(trace, id)})`;
  }
}

function armed(trace: Trace, id: RecordId, timer: RecordId): string {
  return `the timer was armed here, ${lapse(trace, id, timer)} before`;
}

function lapse(trace: Trace, from: RecordId, to: RecordId): string {
  return formatSeconds(trace.time(to) - trace.time(from));
}

/** Describes messages that did not arrive. */
export function describeLoss(trace: Trace, { drop, count }: LossBurst): string {
  const link = `${subjectName(trace, drop)} to ${nodeName(trace, drop)}`;
  const cause = describeDropCause(dropReason(trace, drop) as DropReason, faultOf(trace, drop));
  return count === 1 ? cause : `${cause}, the last of ${count} lost messages in a row from ${link}`;
}

/** Describes an outage or clock change of a node. */
export function eventText(trace: Trace, id: RecordId, fault: string): string {
  return `this happened to ${nodeName(trace, id)} earlier${fault === "" ? "" : `, because of the fault "${fault}"`}`;
}

/** Describes the relation between a fault and the failure. */
export function faultText(trace: Trace, interval: FaultInterval, isNeeded: boolean): string {
  const what = isNeeded ? "the failure needs this fault" : "it is not shown to be a cause";
  return interval.stop < 0
    ? `${what}, and it was still active`
    : `${what}, and it ended at ${formatSeconds(trace.time(interval.stop))}`;
}
