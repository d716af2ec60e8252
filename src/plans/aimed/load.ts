// The runs of a search that need no fault: the scenario as it is, clients that collide, and timers that fire after the clients have stopped.
import type { SearchFamily } from "../../sim/faults/actions.ts";
import type { Survey } from "../../survey/survey.ts";
import type { Draw, Drawn, Subject } from "../draw.ts";
import { buildDeck, cycle, deal, pick } from "../pick.ts";
import { findLateWindow, listCollisions, withEvenLatency, type SearchedScenario } from "../variations.ts";
import { drawMix } from "./aimed.ts";
import { Aimer } from "./aimer.ts";
import type { ScenarioInput } from "../../lab/scenario/model.ts";

const LATE_FAULTS = 4;

function toSearched({ template, survey }: Subject): SearchedScenario {
  return { template, survey: survey as Survey };
}

/** The ways in which the clients of a search may collide. */
export function listPermittedCollisions(subject: Subject): ScenarioInput[] {
  return !subject.isSearch || subject.permit.isOff("collisions") ? [] : listCollisions(toSearched(subject));
}

export function listLoadFamilies(subject: Subject): SearchFamily[] {
  const collisions = listPermittedCollisions(subject);
  const canClientsCollide = collisions.some((input) => input !== subject.template.input);
  const families: SearchFamily[] = canClientsCollide ? ["collisions"] : ["no-faults"];
  if (collisions.length > 0 && !canClientsCollide) families.push("collisions");
  if (findLateWindow(toSearched(subject)) !== undefined) families.push("timers");
  return [...new Set([...families, "no-faults" as const])].filter((family) => !subject.permit.isOff(family));
}

export function drawLoad(draw: Draw): Drawn {
  const weights: Partial<Record<SearchFamily, number>> = { collisions: 5, timers: 2 };
  const deck = buildDeck(
    listLoadFamilies(draw),
    (one) => weights[one] ?? 1,
    (one) => (one === "no-faults" ? 0.5 : 0),
  );
  const { item: family, turn } = deal(deck, draw.turn);
  const aimer = new Aimer(draw);
  if (family === "timers") return { ...drawLateTimers(draw, aimer, turn), family };
  if (family === "no-faults") return { ...aimer.finish(), family };
  const collisions = listPermittedCollisions(draw);
  const { workload } = cycle(collisions, turn);
  const isEven = Math.floor(turn / collisions.length) % 2 === 0;
  const vary = (input: ScenarioInput): ScenarioInput => {
    const colliding = { ...input, ...(workload && { workload }) };
    return isEven ? withEvenLatency(colliding) : colliding;
  };
  return { ...aimer.finish(), family, vary };
}

/** Every second run hits the calls that the timers make. The others have even latencies, so that replicas stay in step. */
function drawLateTimers(draw: Draw, aimer: Aimer, turn: number): Drawn {
  const window = findLateWindow(toSearched(draw)) as readonly [number, number];
  if (turn % 2 === 0) return { ...aimer.finish(), window, vary: withEvenLatency };
  const { random, space } = aimer;
  const targets = drawMix(aimer)
    .flatMap((family) => space.listTargets(family))
    .filter(
      ({ site, action }) => site.isOfClient !== true && action.target !== "callee" && action.phase !== "answered",
    );
  const delay = window[0] - aimer.window[0];
  for (let i = 0; i < LATE_FAULTS && targets.length > 0; i++) {
    const target = pick(random, targets);
    const pattern = i % 2 === 0 ? `${target.pattern.split(" ", 1).join()} unusual` : target.pattern;
    aimer.shoot({ ...target, pattern }, { delay, nth: random.integer(1, 3) });
  }
  return { ...aimer.finish(), window };
}
