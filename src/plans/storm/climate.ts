// The *climate* is the faults that last for a whole storm or episode, and take nothing away. It makes messages overtake each other, and widens
// each gap between a write and its sync, which most bugs of a protocol need.
import type { Plain } from "../../data/plain.ts";
import type { Draft } from "../../lab/pack/incident.ts";
import type { RngStream } from "../../sim/kernel/rng.ts";
import type { MarkedPoint, Scale } from "../../survey/survey.ts";
import type { Micros } from "../../trace/record.ts";
import { formatMs, listLinks, type Draw } from "../draw.ts";
import type { FaultRef } from "../fault-list.ts";
import { pick } from "../pick.ts";
import { drawSpread } from "./scale.ts";
import { SECOND } from "../../text/units.ts";

/** Shares of the pace. Clients time out after a few seconds whatever the pace, so they count from `PACE_MAX` at most. */
const SHARES = { jitter: [0, 0.03, 0.15, 0.5], sync: [0, 0.02, 0.08] };
const PACE_MAX: Micros = SECOND;
/** One call of `rarely` in so many is true. */
const RARITIES = [1, 4, 20, 100];

const CHANCES_PPM = {
  /** A storm aims at a fault point, or takes a rare path. Each point is chosen by itself. */
  point: 500_000,
  tornWrites: 500_000,
  /** Each of loss and duplicates. TCP would hide both. */
  datagramNoise: 330_000,
};

/** The fault points and the rare paths that are on. Each has a stream, so that a new one leaves the choice of the others as it is. */
export function choosePoints({ survey, rng }: Draw): MarkedPoint[] {
  return survey?.points?.filter(({ kind, name }) => rng.open(`storm/${kind}/${name}`).chance(CHANCES_PPM.point)) ?? [];
}

/** @param times  The fields that start each of its faults, and perhaps end them. */
export function addClimate(
  draw: Draw,
  {
    random,
    pace,
    times,
  }: { readonly random: RngStream; readonly pace: Micros; readonly times: Readonly<Record<string, Plain>> },
): FaultRef[] {
  const { list, permit, survey } = draw;
  const faults: Draft[] = choosePoints(draw).flatMap(({ kind, name }) =>
    kind === "rarely" ? { kind: "rare-path", name, oneIn: pick(draw.rng.open(`storm/rarity/${name}`), RARITIES) } : [],
  );
  if (!permit.limitsStorms && !permit.isOff("mixed")) {
    const [jitter = 0, sync = 0] = Object.values(SHARES).map(
      (shares) => pick(random, shares) * Math.min(pace, PACE_MAX),
    );
    const members = permit.listNodes({ kind: "jitter" });
    const links = listLinks(members, members);
    const listWriters = (kind: string): string[] =>
      permit.listNodes({ kind }).filter((node) => (survey?.storage?.[node] ?? "disk") === "disk");
    const isNoisy = (): boolean => survey?.cluster?.hasDatagrams === true && random.chance(CHANCES_PPM.datagramNoise);
    if (jitter > 0) faults.push({ kind: "jitter", links, upTo: formatMs(jitter) });
    if (sync > 0) faults.push({ kind: "disk-slow", nodes: listWriters("disk-slow"), syncBy: formatMs(sync) });
    if (survey !== undefined && random.chance(CHANCES_PPM.tornWrites))
      faults.push({ kind: "disk-torn-write", nodes: listWriters("disk-torn-write") });
    if (isNoisy()) faults.push({ kind: "duplicate", links, rate: pick(random, ["30%", "100%"]) });
    if (isNoisy()) faults.push({ kind: "loss", links, rate: "10%" });
  }
  return faults.map((fault) => list.addFree({ ...fault, ...times })).filter(({ isKept }) => isKept);
}

/** A lease on the wall clock then outlasts the cut of its holder. */
export function drawClockBack(random: RngStream, { slowest }: Scale): Draft {
  return { kind: "skew", offset: `-${formatMs(drawSpread(random, 2 * slowest, 4 * slowest))}` };
}
