// Follows the units of one `leads-to` rule through a run, and says which of them have missed their deadline.
import { readField } from "../../trace/calls/fields.ts";
import { listDistinctive } from "../../trace/calls/id-words.ts";
import type { LeadsRule } from "../../trace/calls/leads-rule.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { Micros, PointRecord, TraceRecord } from "../../trace/record.ts";
import { formatSeconds } from "../../text/units.ts";
import { TIMES } from "../times.ts";
import {
  applyEffects,
  endUnit,
  findFront,
  findSlowest,
  findSlowestBefore,
  listIdsOf,
  listUnits,
  type Starts,
  type Unit,
} from "../units/units.ts";
import { faultLog, findCalmEnd } from "../../lab/checkers/faults/fault-log.ts";
import { neighbourhoodsView } from "../../lab/checkers/faults/neighbourhoods.ts";
import { retransmissionsView } from "../../lab/checkers/faults/retransmissions.ts";
import type { Views } from "../../lab/checkers/views/views.ts";
import { matchLine } from "./at-most-once.ts";
import { attemptLog, type Selection } from "./attempts.ts";
import { formatCall } from "../../lab/checkers/views/calls-view.ts";
import type { Attempt, Effects } from "./effects.ts";

/** The state of a rule's units at one moment. Plain data. */
export interface Tally {
  readonly time: Micros;
  readonly total: number;
  /** The ids that have missed their deadline, in the order of their acknowledgements. */
  readonly lost: readonly string[];
  /** Of the first of those: its deadline, and its effect if that has come too late. */
  readonly first: { readonly deadline: Micros; readonly doneAt: Micros | undefined } | undefined;
  /** The units that still have time, and the moment by which all of them are decided. */
  readonly waiting: number;
  readonly decidedAt: Micros;
  /** True if a unit that waits has met a fault, and a later one is done. */
  readonly isOvertaken: boolean;
  readonly slowest: Micros | undefined;
  /** Among the units that were done before the first fault. */
  readonly usualSlowest: Micros | undefined;
  /** The kind of call of the first effect. */
  readonly effectKind: string | undefined;
  /** Why the rule cannot be decided. */
  readonly doubt: string | undefined;
}

export interface TallyOptions {
  /** The end of the ordinary run. Later units only show whether the work goes on. */
  readonly endTime: Micros;
  readonly now: Micros;
  readonly within: Micros;
}

export class Promises implements TraceListener {
  readonly triggers: string[];
  readonly from: Selection;
  /** One for each ending of the rule; absent for a line. */
  readonly selections: readonly (Selection | undefined)[];
  readonly #rule: LeadsRule;
  readonly #effects: Effects;
  readonly #patterns: readonly RegExp[];
  readonly #lines: { readonly record: PointRecord; readonly ids: readonly string[] }[] = [];
  readonly #faults;
  readonly #neighbourhoods;
  readonly #retransmissions;

  constructor(views: Views, rule: LeadsRule) {
    const log = views.of(attemptLog);
    this.#rule = rule;
    this.#effects = log.effects;
    this.from = log.select(rule.from);
    this.selections = rule.endings.map(({ call }) => (call === undefined ? undefined : log.select(call)));
    this.#patterns = rule.endings.flatMap(({ line }) => (line === undefined ? [] : new RegExp(line)));
    this.triggers = this.#patterns.length === 0 ? [] : ["point:stdout", "point:stderr"];
    this.#faults = views.of(faultLog);
    this.#neighbourhoods = views.of(neighbourhoodsView);
    this.#retransmissions = views.of(retransmissionsView);
  }

  /** True if any call or line has matched an ending. */
  get hasEnding(): boolean {
    return this.#lines.length > 0 || this.selections.some((selection) => selection?.attempts[0] !== undefined);
  }

  on(record: TraceRecord): void {
    if (record.kind !== "point") return;
    for (const pattern of this.#patterns) {
      const match = matchLine(pattern, record);
      if (match === null) continue;
      const id = match.groups?.["id"] ?? match[1];
      const ids = id === undefined ? listDistinctive(String(record.fields["text"])) : listIdsOf(id);
      this.#lines.push({ record, ids });
    }
  }

  follow(): Starts {
    const starts = listUnits(this.from.attempts, this.#rule.id, this.#effects);
    const { units } = starts;
    for (const [i, { by }] of this.#rule.endings.entries())
      applyEffects(units, this.selections[i]?.attempts ?? [], { by, effects: this.#effects });
    for (const { record, ids } of this.#lines)
      for (const unit of ids.flatMap((id) => units.get(id) ?? []))
        endUnit(unit, { time: record.time, record: record.id });
    return starts;
  }

  tally({ endTime, now, within }: TallyOptions): Tally {
    const { units: all, withoutId } = this.follow();
    const units = [...all.values()].filter(({ acknowledged }) => acknowledged.time <= endTime);
    const front = findFront(all.values());
    const servers = [...new Set(units.map(({ start }) => start.call.to))];
    const near = this.#faults.effective.filter((fault) =>
      servers.some((node) => this.#neighbourhoods.isNear(node, fault)),
    );
    const outages = this.#retransmissions.listOutages(near);
    // A fault that is still active then never ends. It excuses a unit only if no later one has got through.
    const giveUpAt = endTime + within + TIMES.outage;
    const findDeadline = ({ acknowledged, ending }: Unit): Micros => {
      const deadline = findCalmEnd(outages, acknowledged.time, within);
      return deadline === Infinity && ending === undefined && acknowledged.time < front ? giveUpAt : deadline;
    };
    const isLost = (unit: Unit): boolean =>
      unit.ending === undefined
        ? unit.doubt === undefined && now >= findDeadline(unit)
        : unit.ending.time - unit.acknowledged.time > within && unit.ending.time > findDeadline(unit);
    const open = units.filter(({ ending }) => ending === undefined);
    const obstacle = this.#findObstacle(open);
    const lost = obstacle === undefined ? units.filter(isLost) : [];
    const waiting = obstacle === undefined ? open.filter((unit) => now < findDeadline(unit)) : [];
    const findEnd = (unit: Unit): Micros => (findDeadline(unit) === Infinity ? giveUpAt : findDeadline(unit));
    const unsure = open.find(({ doubt }) => doubt !== undefined);
    const [first] = lost;
    return {
      time: now,
      total: units.length,
      lost: lost.map(({ id }) => id),
      first: first && { deadline: findDeadline(first), doneAt: first.ending?.time },
      waiting: waiting.length,
      decidedAt: waiting.reduce((latest, unit) => Math.max(latest, findEnd(unit)), 0),
      isOvertaken: waiting.some(
        ({ start, acknowledged }) => acknowledged.time < front && this.#faults.overlaps(start.call.sent.time, now),
      ),
      slowest: findSlowest(units),
      usualSlowest: findSlowestBefore(units, this.#faults.effective[0]?.from ?? Infinity),
      effectKind: units.find(({ ending }) => ending?.attempt)?.ending?.attempt?.request.kind,
      doubt:
        obstacle ??
        (withoutId && withoutId.call.sent.time <= endTime ? describeLack(withoutId, this.#rule.id) : undefined) ??
        (unsure && `a call may or may not have taken effect: ${unsure.doubt ?? ""}`),
    };
  }

  /** A rule that cannot see the id in an ending must not call a unit lost. */
  #findObstacle(open: readonly Unit[]): string | undefined {
    if (open.length === 0) return undefined;
    const plain = open.find(({ id }) => listDistinctive(id)[0] !== id);
    for (const [i, { call, line = "", by }] of this.#rule.endings.entries()) {
      const hasPlace = call === undefined ? new RegExp(`${line}|`).exec("")?.length !== 1 : by !== undefined;
      if (!hasPlace && plain !== undefined)
        return `the values of ${this.#rule.id} could match by chance, so ${call === undefined ? `/${line}/ needs a group for the id` : `"${call}" needs "by" for the part with the id`}`;
      const attempts = this.selections[i]?.attempts ?? [];
      const lacksPart = (attempt: Attempt): boolean =>
        readField(attempt, by ?? "").every((value) => value === undefined);
      if (by !== undefined && attempts[0] !== undefined && attempts.every(lacksPart))
        return describeLack(attempts[0], by);
    }
    return undefined;
  }
}

function describeLack({ call, request }: Attempt, name: string): string {
  return `${formatCall({ ...call, request })} at ${formatSeconds(call.sent.time)} has no ${name}`;
}
