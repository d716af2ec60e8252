// The faults before and after a dense storm: members that miss the first start of their cluster, and members that return late.
import { lasting, type Draft } from "../../lab/pack/incident.ts";
import { endsWithWorkloads, HEALING_MAX } from "../../lab/scenario/timeline.ts";
import { countMinority } from "../../sim/faults/targets.ts";
import { findStores } from "../../model/storage.ts";
import { formatDuration, MS } from "../../text/units.ts";
import type { Micros } from "../../trace/record.ts";
import { countVoters } from "../budget.ts";
import { formatMs, type Draw } from "../draw.ts";
import { pick, shuffle } from "../pick.ts";
import { drawSpread } from "./scale.ts";

const CHANCES_PPM = { lateStart: 150_000, emptyMajority: 250_000 };

/** A fault at 0 s would be a part of the scenario, which its baseline and its shrunk file keep. */
const AT_BOOT = { since: "start", at: "1ms" };

/** @returns the time by which the rest of the storm begins later. */
export function addOpening(draw: Draw, pace: Micros): Micros {
  const { permit, survey, rng, list, to } = draw;
  const peers = survey?.cluster?.role === "under-test" ? survey.cluster.peers : [];
  const random = rng.open("storm/opening");
  const permitted = shuffle(
    random,
    peers.filter((node) => permit.mayHit({ kind: "crash" }, node)),
  );
  if (permit.limitsStorms || permitted.length < 3) return 0;
  const isWhole = permitted.length === peers.length && random.chance(CHANCES_PPM.emptyMajority);
  const length = isWhole ? addEmptyMajority(draw, permitted, pace) : undefined;
  if (length !== undefined || to !== undefined || !random.chance(CHANCES_PPM.lateStart)) return length ?? 0;
  const absence = drawSpread(random, pace, 4 * pace);
  list.addFree({ kind: "crash", node: permitted[0] as string, ...AT_BOOT, for: formatMs(absence) });
  return absence;
}

/**
 * A late start that overlaps a lost disk. n1 and n2 write without n3, and n2 loses its disk. Then n2 and n3 start, and cannot reach n1.
 * They are a majority that knows nothing, and must not take the cluster for new. Independent faults almost never line up like that.
 */
function addEmptyMajority(draw: Draw, peers: readonly string[], pace: Micros): Micros | undefined {
  const { permit, list, rng, from, to = Infinity } = draw;
  const { slowest } = draw.scale;
  const empty = peers.slice(0, 1 + countMinority(peers.length));
  const [wiped = "", ...late] = empty;
  const isPermitted = ["wipe", "partition"].every((kind) => peers.every((node) => permit.mayHit({ kind }, node)));
  if (!isPermitted || permit.isOff("mixed") || draw.survey?.storage?.[wiped] !== "disk") return undefined;
  const random = rng.open("storm/empty-majority");
  const wipeAt = Math.ceil(from / MS) * MS + drawSpread(random, slowest / 2, slowest);
  const startAt = wipeAt + drawSpread(random, pace / 4, pace);
  const healAt = startAt + drawSpread(random, slowest / 2, 2 * slowest);
  // The next fault may take the only copy, so the empty members first get the time to fetch it.
  const end = healAt + slowest;
  if (end >= to || empty.length > (list.budget?.downMax ?? Infinity)) return undefined;
  const groups = [empty, peers.slice(empty.length)];
  for (const fault of [
    lasting("crash", { nodes: late }, MS, startAt),
    lasting("wipe", { node: wiped }, wipeAt, startAt),
    lasting("partition", { shape: "split", groups }, wipeAt, healAt),
  ])
    list.addFree({ ...fault, since: "start" });
  return Math.ceil((end - from) / MS) * MS;
}

/**
 * Keeps a random minority away for the first half of the recovery, while the others, which have a quorum, must recover without it. Some
 * seeds keep no node away, so all recover at once. Each node away is isolated, deaf, mute, without power, or paused.
 *
 * @see TigerBeetle's simulator, "liveness mode".
 */
export function addStragglers({ template: { scenario }, rng, list }: Draw, healFrom: Micros): void {
  const { duration, plan } = scenario;
  const half = Math.floor(Math.min(HEALING_MAX, duration - healFrom) / 2 / MS) * MS;
  const minority = countMinority(countVoters(scenario));
  const isWanted = plan?.stragglers ?? plan?.window === undefined;
  if (!isWanted || half < 2 * MS || minority === 0 || endsWithWorkloads(scenario)) return;
  const random = rng.open("plan/stragglers");
  const anyMinority = minority === 1 ? ["minority"] : ["minority", "random(1)"];
  const target = pick(random, plan?.targets?.includes("random(1)") === false ? plan.targets : anyMinority);
  // A store must not lose its memory.
  const forgetful = findStores(scenario).length > 0 ? "any-follower" : target;
  const ways: Draft[] = [
    { kind: "partition", shape: "split", groups: [[target], ["rest"]] },
    ...["isolate", "deaf", "mute"].map((shape) => ({ kind: "partition", shape, nodes: [target] })),
  ];
  if ((list.budget?.downMax ?? minority) >= minority)
    ways.push({ kind: "crash", nodes: [forgetful] }, { kind: "pause", nodes: [target] });
  const way = pick(random, [...ways, undefined]);
  // Faults that end when the recovery starts have ended by then.
  if (way !== undefined)
    list.addFree({ ...way, at: formatDuration(healFrom + MS), until: formatDuration(healFrom + half) });
}
