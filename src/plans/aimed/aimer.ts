// Writes faults that start at the steps of a survey, and notes how much longer their run must be.
import type { Plain } from "../../data/plain.ts";
import type { Strength } from "../../sim/faults/actions.ts";
import type { RngStream } from "../../sim/kernel/rng.ts";
import type { Site, Survey } from "../../survey/survey.ts";
import { formatDuration, MS, SECOND } from "../../text/units.ts";
import type { Micros } from "../../trace/record.ts";
import { formatMs, type Draw, type Drawn, type Hit } from "../draw.ts";
import { REFUSED, type FaultRef } from "../fault-list.ts";
import { pick } from "../pick.ts";
import { measureDisruption } from "../settling.ts";
import { isOvertaking, type SearchAction } from "./actions.ts";
import { findSearchSpace, type FaultTarget, type SearchSpace } from "./search-space.ts";

const SHORT_LENGTHS = [50, 80, 130, 200, 320, 500, 800, 1_300, 2_000, 3_000].map((ms) => ms * MS);
const SHORT_MAX = 3 * SECOND;
/** Times for which a process stays down. Damage shows only in the requests after it, so each is a small part of the window. */
const DOWN_TIMES = [50, 100, 300, 300, 1_000].map((ms) => ms * MS);
/** A connection whose server lost its power fails in silence, which shows only in requests long after it. */
const AFTER_POWER_LOSS: Micros = 16 * SECOND;
/** A site with more steps is taken to have them all through the window. */
const STEADY_STEPS = 8;
const AFTER_RESTART_MAX: Micros = SECOND;

export interface Shot {
  /** The number of the step in the window, or after `since`. Default: any that the survey had. */
  readonly nth?: number;
  /** A moment of an earlier fault, from which the steps count. */
  readonly since?: string;
  /** The time after that moment, or after the start of the window, before which no step counts. */
  readonly delay?: Micros;
  /** The longest wait for its step, if everything must heal by a certain time. Default: all that is left. */
  readonly wait?: Micros;
  /** Default: a short one. */
  readonly length?: Micros;
  /** They replace those of the action. */
  readonly fields?: Readonly<Record<string, Plain | undefined>>;
}

export class Aimer {
  readonly space: SearchSpace;
  readonly survey: Survey;
  readonly random: RngStream;
  /** The time in which faults start. */
  window: readonly [Micros, Micros];
  /** The time by which the clients go on for longer, so that they see what the faults did. */
  moreLoad: Micros = 0;
  readonly #draw: Draw;
  readonly #hits: Hit[] = [];
  /** The time by which a run with a `duration` must be longer. */
  #overrun: Micros = 0;

  constructor(draw: Draw) {
    this.#draw = draw;
    this.space = findSearchSpace(draw.subject);
    this.survey = this.space.survey;
    this.random = draw.rng.open("aimed");
    const [first, last] = this.survey.window;
    this.window = [draw.from, Math.max(draw.from + MS, Math.min(draw.to ?? Infinity, draw.from + last - first))];
  }

  /** The usual time between two steps of a site. */
  findGap({ count }: Site): Micros {
    const [from, to] = this.survey.window;
    return (to - from) / count;
  }

  /** Makes room for faults that are this much longer than the usual ones. */
  extend(time: Micros): void {
    this.#overrun = Math.max(this.#overrun, time);
  }

  /** Starts a fault at a step. */
  shoot({ site, action, pattern }: FaultTarget, shot: Shot = {}): FaultRef {
    const { list, permit, from } = this.#draw;
    const node = action.target === "callee" ? site.to : site.from;
    const {
      delay = this.#drawDelay(site, shot),
      nth = delay > 0 || shot.since ? 1 : this.random.integer(1, site.count),
    } = shot;
    const origin =
      shot.since === undefined || this.#healedBy === Infinity ? this.window[0] : list.findLatest(shot.since);
    const start = origin + delay;
    const { strength, lasts } = this.#drawStrength(action, shot.length, start);
    const isCountedFromStart = site.hasEarlierSteps !== true && from === this.survey.window[0] && delay === 0;
    const since = shot.since === undefined ? (isCountedFromStart ? 0 : start) : delay;
    const within = Math.min(this.#findWait(site, { ...shot, nth }), this.#healedBy - lasts - start);
    if (!(within >= MS)) return REFUSED;
    const at = {
      [action.phase]: pattern,
      ...(nth > 1 && { nth }),
      ...(since > 0 && { since: formatDuration(since - (since % MS)) }),
      ...(within < Infinity && { within: formatMs(within + (since === 0 && shot.since === undefined ? start : 0)) }),
    };
    const fields = {
      ...(needsNodeKey(action) && { node: action.target }),
      ...(shot.since !== undefined && { since: shot.since }),
      at,
      ...action.fields(strength, node, permit.findPermissions(node).group),
      ...shot.fields,
    };
    const ref = list.add({ kind: action.kind, ...(fields as Record<string, Plain>) });
    if (ref.isKept && !pattern.endsWith(" unusual")) this.#hits.push({ id: ref.id, site: site.name, action });
    return ref;
  }

  finish(): Drawn {
    const { list, template } = this.#draw;
    const { outage, endsProcesses } = measureDisruption(list.faults, template.scenario.catalog);
    const [from, to] = this.survey.window;
    const afterRestart = endsProcesses
      ? Math.min(AFTER_RESTART_MAX, Math.ceil((to - from) / 4 / (100 * MS)) * 100 * MS)
      : 0;
    const afterPowerLoss = list.faults.some(({ kind }) => kind === "crash") ? AFTER_POWER_LOSS : 0;
    const disruption = {
      outage: list.faults.length === 0 ? 0 : Math.max(outage, SHORT_MAX),
      endsProcesses,
      overrun: this.survey.healedBy === undefined ? 0 : this.#healedBy - this.survey.healedBy,
      moreLoad: Math.max(this.moreLoad, afterRestart, afterPowerLoss),
    };
    return { disruption, hits: this.#hits };
  }

  /** Everything heals later by the length of a long fault, unless the scenario fixes that time. */
  get #healedBy(): Micros {
    const { healedBy = Infinity, isHealingFixed } = this.survey;
    return this.#draw.isOpen ? Infinity : healedBy + (isHealingFixed || !this.#draw.isSearch ? 0 : this.#overrun);
  }

  /** A budget must know when a fault acts, so its step is then the first one after a random time. */
  #drawDelay(site: Site, { since, nth }: Shot): Micros {
    if (this.#draw.list.budget === undefined || (since ?? nth) !== undefined) return 0;
    return Math.floor((this.random.integer(0, site.count - 1) * this.findGap(site)) / MS) * MS;
  }

  /** A short wait leaves time for the faults that follow it. */
  #findWait(site: Site, { since, nth = 1, wait }: Shot): Micros {
    const isTimed = this.#draw.list.budget !== undefined;
    // An open load ends when no fault is due any more.
    if (this.#draw.isOpen && !isTimed)
      return wait ?? SECOND + 2 * Math.max(nth, site.count) * this.findGap(site) + this.#overrun;
    if (this.#healedBy === Infinity && !isTimed) return Infinity;
    const isSteady = since === undefined && site.count > STEADY_STEPS && site.isOfStartUp !== true;
    return wait ?? (isSteady || isTimed ? SECOND + 2 * nth * this.findGap(site) : Infinity);
  }

  #drawStrength(
    action: SearchAction,
    wanted: Micros | undefined,
    start: Micros,
  ): { strength: Strength; lasts: Micros } {
    const { random, window } = this;
    // A hold until a call is overtaken ends as soon as another one has passed it.
    const drawn = wanted ?? (isOvertaking(action) ? SHORT_MAX : pick(random, SHORT_LENGTHS));
    const room = (this.#healedBy - start) * (this.#healedBy - drawn > (start + window[1]) / 2 ? 1 : 0.5);
    // For a clock, the drawn length is the size of its step.
    const length = Math.min(room, action.kind === "skew" ? SHORT_MAX : drawn);
    const down = Math.min(
      room,
      pick(
        random,
        DOWN_TIMES.filter((time, i) => i < 2 || time <= (window[1] - window[0]) / 8),
      ),
    );
    const offset = pick(random, ["+", "-"]) + formatMs(Math.max(drawn, SECOND));
    const isDown = ["deployments", "kills", "power-loss"].includes(action.family);
    return {
      strength: { length: formatMs(length), down: formatMs(down), offset },
      lasts: action.isBrief ? 0 : isDown ? down : length,
    };
  }
}

/** False if the fault's other fields name its nodes, or if it acts on the caller by default. */
function needsNodeKey({ target, kind, program, isForReplica }: SearchAction): boolean {
  if (target === "callee") return isForReplica !== true;
  return target === "caller" && (kind === "partition" || program !== undefined);
}
