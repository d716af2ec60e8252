// Measures the scale of time for a scenario's storms. One run cuts one member off, which leaves the others a quorum to act with. It
// then cuts all off from each other, so that every failure detector fires, and notes when a member first does something new.
// No leader is assumed, and the clients' own timeouts play no part.
import type { Steering } from "../lab/run/extension.ts";
import type { LoadedScenario, ScenarioInput } from "../lab/scenario/model.ts";
import { checkScenario } from "../lab/scenario/validate.ts";
import { withoutPlan, withoutWrittenFaults } from "../plans/generate-plan.ts";
import { listStartOrder } from "../lab/scenario/start-order.ts";
import { SURVEY_SEED, type Scale, type Survey } from "../survey/survey.ts";
import { formatDuration, SECOND } from "../text/units.ts";
import type { Micros } from "../trace/record.ts";
import { maskNumbers } from "./failure/failure.ts";
import { ONE_SIMULATION } from "./run-spec.ts";
import { RunCache } from "./runs/run-cache.ts";
import { startRun } from "./runs/runs.ts";

/** The time in which the members show their usual steps, before the cut. */
const CALM: Micros = 3 * SECOND;
/** Redis Sentinel waits for 30 s, and a Kafka consumer's session is 45 s. */
const CUT: Micros = 48 * SECOND;
/** The first cut, of one member. A session that is longer still ends in the second one. */
const FIRST_CUT: Micros = 24 * SECOND;
/** What comes sooner after a fault answers a closed connection, or was under way before it. */
export const REACTION_MIN: Micros = 100_000;
/** For a system that shows neither a reaction nor a timer. */
const UNKNOWN: Scale = { quickest: SECOND, slowest: 5 * SECOND };
/** A longer timer is more likely the period of a job than a lease or a timeout. */
const TIMER_MAX: Micros = 60 * SECOND;

/** These keys would end the load of the probe, its cut or the run at other times. */
const KEYS_OF_THE_END = ["finally", "expect", "promises", "incidents", "explore"];

const REACTIONS = { sharedAs: "reactions" };

interface Cut {
  readonly members: readonly string[];
  readonly cutAt: Micros;
}

const measured = new WeakMap<Survey, Promise<Survey>>();

/** Adds the scale to a survey, once. */
export function measureScale(loaded: LoadedScenario, survey: Survey): Promise<Survey> {
  return measured.getOrInsertComputed(survey, async () => ({
    ...survey,
    scale: survey.scale ?? chooseScale(await listReactions(loaded, survey), survey),
  }));
}

/** A session that ends in silence shows no step, but its timer or its lock is known. */
function chooseScale(reactions: readonly Micros[], { ownDurations = [], nodes }: Survey): Scale {
  const waits = [...ownDurations, ...nodes.map(({ lockMs = 0 }) => lockMs * 1_000)].filter((time) => time <= TIMER_MAX);
  const quickest = roundToStep(reactions[0] ?? UNKNOWN.quickest);
  return { quickest, slowest: roundToStep(Math.max(quickest, UNKNOWN.slowest, ...reactions, ...waits)) };
}

/** To 1, 1.5, 2, 3, 5 or 7 times a power of ten, so that a slightly different run gives the same storms. */
function roundToStep(time: Micros): Micros {
  for (let unit = REACTION_MIN; ; unit *= 10) {
    const step = [1, 1.5, 2, 3, 5, 7].find((factor) => factor * unit >= time);
    if (step !== undefined) return step * unit;
  }
}

/** @returns the times from the cut to each new kind of step, in their order. */
async function listReactions(loaded: LoadedScenario, { window, nodes, service }: Survey): Promise<Micros[]> {
  const members = nodes.flatMap(({ id, isOneOff }) => (isOneOff ? [] : id));
  const cutAt = Math.ceil(window[0] / SECOND) * SECOND + CALM;
  const probe = members.length < 2 ? undefined : createProbe(loaded, { members, cutAt });
  if (probe === undefined) return [];
  const cache = new RunCache({ catalog: loaded.scenario.catalog, files: service?.files, signal: undefined });
  return (await cache.get(REACTIONS, JSON.stringify(probe.input), () => runProbe(probe, { members, cutAt }))).value;
}

/** `problem` is the error that has ended the run early. */
async function runProbe(
  probe: LoadedScenario,
  { members, cutAt }: Cut,
): Promise<{ readonly value: Micros[]; readonly problem: string | undefined }> {
  let reactions: Micros[] = [];
  const connect = ({ cluster, faults }: Steering): void => {
    const seen = new Set<string>();
    reactions = [];
    faults.observe(({ type, from, to, kind, operation }) => {
      if (!members.includes(from) || !members.includes(to)) return;
      const step = `${from} ${maskNumbers(type === "print" ? operation : kind)}`;
      const sinceFirst = cluster.kernel.now - cutAt;
      const elapsed = sinceFirst < FIRST_CUT ? sinceFirst : sinceFirst - FIRST_CUT;
      // What is new after the cut follows from the healing.
      if (!seen.has(step) && elapsed >= REACTION_MIN && elapsed < CUT) reactions.push(elapsed);
      seen.add(step);
    });
  };
  const extensions = [() => ({ addsFaults: true, connect })];
  const options = { ...ONE_SIMULATION, seed: SURVEY_SEED, strict: false, extensions };
  const { result } = await startRun(probe, { ...options, purpose: "reaction probe" });
  return { value: reactions.sort((a, b) => a - b), problem: result.error?.code };
}

/** Its clients stop soon after the cut, since the members' reactions need no load. */
function createProbe(loaded: LoadedScenario, { members, cutAt }: Cut): LoadedScenario | undefined {
  const { input, scenario } = withoutPlan(withoutWrittenFaults(loaded));
  const rest = Object.fromEntries(Object.entries(input).filter(([key]) => !KEYS_OF_THE_END.includes(key)));
  const groups = members.map((id) => [id]);
  const [allAt, healedAt] = [cutAt + FIRST_CUT, cutAt + FIRST_CUT + CUT].map(formatDuration);
  const cut = { kind: "partition", shape: "split", until: healedAt, optional: true };
  const cuts = [
    { ...cut, id: "one", groups: [members.slice(0, -1), members.slice(-1)], at: formatDuration(cutAt) },
    { ...cut, id: "all", groups, at: allAt },
  ];
  const workload = input.workload?.map((entry) =>
    entry.run === undefined ? { ...entry, until: formatDuration(CALM + SECOND) } : entry,
  );
  const probe = {
    ...rest,
    ...(workload && { workload }),
    faults: [...listStartOrder(input), ...cuts],
    duration: formatDuration(cutAt + FIRST_CUT + CUT + SECOND),
  } as ScenarioInput;
  return checkScenario(probe, scenario.catalog).loaded;
}
