// The timings of an incident: their seeds, and the moment of the work at which each begins.
import { findGapMax } from "../../service/recovery/control.ts";
import type { RegularWork } from "../../service/regular/regular-work.ts";
import type { Site, Survey } from "../../survey/survey.ts";
import { hashText } from "../../data/hash.ts";
import type { Micros } from "../../trace/record.ts";
import type { Incident, Prelude } from "./incident.ts";
import { formatDuration } from "../../text/units.ts";

/** Any first few multiples of this are spread evenly between 0 and 1, so more timings leave the earlier ones as they are. */
const GOLDEN_SHARE = 0.618_033_988_75;
/** The same for the lengths of timings, which must not follow their starts. */
const SILVER_SHARE = 0.414_213_562_37;
const LENGTH_STEP: Micros = 1_000;
/** Busy work has gaps of milliseconds, but its retries and health checks come about once a second. */
const CYCLE_MIN: Micros = 1_000_000;
/** Waiting costs CPU time under a load, so a longer job of many calls is hit only in a part of its cycle. */
const BURST_MAX: Micros = 30_000_000;
const SLUG_MAX = 42;
const TIMING_SEED = /^incident\.[a-z\d-]+\.([1-9]\d{0,3})$/;
const SHORT_SEED = /^row\.[a-f\d]{5}\.([1-9]\d{0,3})$/;

/** When an incident begins, once the service is at work. */
export interface Aim {
  readonly incident: Incident;
  readonly delay: Micros;
  readonly prelude?: Prelude | undefined;
  /** From 1; absent in a run that combines incidents. */
  readonly timing?: number;
  /** Absent if the run decides. */
  readonly victim?: string | undefined;
  /** The call for which it then waits. If that does not come, it begins at another site of the incident, or else at any time. */
  readonly site: Site | undefined;
  readonly phase: "before" | "after";
  /** See {@link Incident.watch}. */
  readonly watch?: Micros | undefined;
}

/** `incident.redis-is-down.3`. A name that a seed cannot spell gets a hash. @param timing  From 1. */
export function nameTimingSeed(name: string, timing: number): string {
  const slug = name
    .toLowerCase()
    .replace(/[^a-z\d]+/g, "-")
    .slice(0, SLUG_MAX);
  const hash = (hashText(name)[0] >>> 0).toString(36).slice(-4);
  return `incident.${slug.replaceAll("-", " ") === name ? slug : `${slug}-${hash}`}.${timing}`;
}

/** `row.3fa9c.3`, which a table prints in place of the seed of a timing. The run itself has the whole seed. Any other seed stays. */
export function shortenSeed(seed: string): string {
  const timing = parseTimingSeed(seed);
  if (timing === undefined) return seed;
  const [hash] = hashText(seed.slice(0, seed.lastIndexOf(".")));
  return `row.${(hash >>> 12).toString(16).padStart(5, "0")}.${timing}`;
}

/** @returns the number of the timing; `undefined` unless {@link shortenSeed} has made the seed. */
export function parseShortSeed(seed: string): number | undefined {
  const timing = SHORT_SEED.exec(seed)?.[1];
  return timing === undefined ? undefined : Number(timing);
}

/** @returns the number of the timing; `undefined` for any other seed. */
export function parseTimingSeed(seed: string): number | undefined {
  const timing = TIMING_SEED.exec(seed)?.[1];
  return timing === undefined ? undefined : Number(timing);
}

export function findBySeed<Named extends { readonly name?: string }>(
  all: readonly Named[],
  seed: string,
): Named | undefined {
  const timing = parseTimingSeed(seed) ?? 0;
  return all.find(({ name = "" }) => nameTimingSeed(name, timing) === seed);
}

/** From 0 to 1. */
export function findPhase(timing: number): number {
  return ((timing - 1) * GOLDEN_SHARE) % 1;
}

/**
 * An incident with the one length of a timing. The first two timings have the ends of its range, so that its highest cost does not
 * depend on the number of timings.
 */
export function fixLength({ lengthMax, ...incident }: Incident, timing: number): Incident {
  const { length } = incident;
  const share = timing === 1 ? 0 : 1 - (((timing - 2) * SILVER_SHARE) % 1);
  const extra = share * ((lengthMax ?? length) - length);
  return { ...incident, length: length + Math.round(extra / LENGTH_STEP) * LENGTH_STEP };
}

interface Rhythm extends Pick<Survey, "window"> {
  readonly work: readonly RegularWork[];
}

/**
 * A job of eight calls has a longer cycle than any gap between them. That cycle is unknown, so the timings spread over
 * a third of the baseline, up to `BURST_MAX`.
 */
function findDelay(timing: number, { work, window: [from, to] }: Rhythm): Micros {
  const phase = findPhase(timing);
  const gap = Math.max(CYCLE_MIN, findGapMax(work));
  const gapCount = Math.floor(Math.min(BURST_MAX, (to - from) / 3) / gap);
  return Math.round(((Math.floor(phase * gapCount) + phase) * gap) / 1_000) * 1_000;
}

/**
 * Each timing begins in another part of the slowest cycle. The odd ones then wait for a call, since a job of a few milliseconds would
 * otherwise never be hit. The even ones do not, since idle connections have bugs too.
 */
export function aimTiming(incident: Incident, timing: number, rhythm: Rhythm): Aim {
  const delay = findDelay(timing, rhythm);
  const prelude = incident.draftPrelude?.(timing, formatDuration(incident.length));
  if (incident.takesTurns === true) {
    const { nodes, sites } = incident;
    // The first member is often a seed and the last one the newest, so those two come first.
    const victim = nodes.at(-(timing - 1) % nodes.length);
    return { incident, delay, prelude, victim, site: sites[(timing - 1) % sites.length], phase: "before" };
  }
  if (incident.hitCalls !== undefined) {
    const { sites } = incident;
    // The first call after an outage is the probe of a breaker, whatever its site.
    const site = prelude === undefined ? sites[(timing - 1) % sites.length] : undefined;
    return { incident, delay, prelude, site, phase: "after" };
  }
  const turn = (timing + 1) / 2;
  const moment = Number.isInteger(turn) ? chooseMoment(incident, turn, rhythm.work) : undefined;
  return { incident, delay, prelude, site: undefined, phase: "before", ...moment };
}

/**
 * A fault just after an effect leaves it unrecorded, so that it may be repeated. One just before it hits work that was acknowledged, so
 * that it may be lost. The most telling call gets both.
 *
 * @param turn  Counts the timings that wait for a call, from 1.
 */
function chooseMoment(
  { sites, strikesBefore = false }: Incident,
  turn: number,
  work: readonly RegularWork[],
): Pick<Aim, "site" | "phase"> | undefined {
  const [first, second] = sites;
  if (first === undefined) return undefined;
  const spread = sites[Math.floor(findPhase(turn) * sites.length)] ?? first;
  const site = [first, findSlowestSite(sites, work), first, second?.isChecked && second][turn - 1] ?? spread;
  const isAfter = turn === 1 ? !strikesBefore : turn === 3 ? strikesBefore : turn % 2 === 0;
  return { site, phase: isAfter || site.mayWait === true ? "after" : "before" };
}

/** The work is in the order of what says most, so a job's write wins over the read with which it begins. */
function findSlowestSite(sites: readonly Site[], work: readonly RegularWork[]): Site | undefined {
  const findSite = ({ operation }: RegularWork): Site | undefined =>
    sites.find(({ name }) => name.endsWith(` ${operation}`));
  const own = work.filter((kind) => findSite(kind) !== undefined);
  const slowest = own.find(({ gapMax }) => 2 * gapMax > findGapMax(own));
  return slowest && findSite(slowest);
}
