// The first row of every table. Each of its timings is a storm, which the table plays like an incident whose faults are listed.
//
// The row has a verdict and no costs. Its `length` and `lengthMax` are the scale of its storms, which the accepted results so store.
import type { RunHooks } from "../../lab/run/extension.ts";
import type { Draft } from "../../lab/pack/incident.ts";
import { STORM_ROW } from "../../lab/scenario/suite-schema.ts";
import { measureDisruption } from "../../plans/settling.ts";
import { BUILT_IN_SCALE } from "../../plans/storm/scale.ts";
import type { StormFacts } from "../../runner/failures/incident-outcome.ts";
import { hasProjectNodes } from "../../survey/fault-permissions.ts";
import type { Micros } from "../../trace/record.ts";
import type { IncidentBase } from "./incident-base.ts";
import type { Incident } from "./incident.ts";

const SECOND: Micros = 1_000_000;

export function createStormIncident({ survey }: IncidentBase): Incident {
  const { quickest, slowest } = survey.scale ?? BUILT_IN_SCALE;
  return {
    id: STORM_ROW,
    name: STORM_ROW,
    target: "",
    describe: () => "storms of many faults",
    nodes: [],
    sites: [],
    length: quickest,
    lengthMax: slowest,
    draftFaults: () => [],
    isStorm: true,
  };
}

export interface DrawnStorm {
  /** Its `length` is that of the longest outage. */
  readonly incident: Incident;
  readonly drafts: readonly Draft[];
  readonly window: readonly [Micros, Micros];
}

export async function drawTiming(
  { template: { scenario }, survey }: IncidentBase,
  incident: Incident,
  { seed, start }: { readonly seed: string; readonly start: Micros },
): Promise<DrawnStorm> {
  // fast-check is loaded only for random faults.
  const { drawStorm, findBudget } = await import("../../plans/storm/storm.ts");
  const own = hasProjectNodes(scenario) ? survey : undefined;
  const scale = { quickest: incident.length, slowest: incident.lengthMax ?? incident.length };
  const from = Math.ceil(start / SECOND) * SECOND;
  const storm = drawStorm(scenario, {
    seed,
    survey: own,
    scale,
    from,
    to: undefined,
    budget: findBudget(scenario, own),
  });
  const faults = storm.faults.flatMap(({ drafts }) => drafts);
  const { outage: length } = measureDisruption(faults, scenario.catalog);
  return { incident: { ...incident, length }, drafts: [...storm.climate, ...faults], window: [from, storm.to] };
}

/** Measures whether a storm has left room for progress. A second counts as served if an operation of a client succeeded in it. */
export class ServiceWatch {
  readonly #window: readonly [Micros, Micros];
  readonly #served = new Set<number>();
  /** The seconds in which an operation was under way. */
  readonly #wanted = new Set<number>();

  constructor(window: readonly [Micros, Micros]) {
    this.#window = window;
  }

  readonly extension = (): RunHooks => ({
    connect: ({ cluster: { trace } }) => {
      const [from, to] = this.#window;
      let open = 0;
      let lastSecond = 0;
      this.#served.clear();
      this.#wanted.clear();
      trace.listen({
        triggers: ["invoke", "complete"],
        on: (record) => {
          const second = Math.floor(record.time / SECOND);
          const isInside = (one: number): boolean => from <= one * SECOND && one * SECOND < to;
          if (open > 0) for (let one = lastSecond; one <= second; one++) if (isInside(one)) this.#wanted.add(one);
          if (record.kind === "complete" && record.outcome === "ok" && isInside(second)) this.#served.add(second);
          open += record.kind === "invoke" ? 1 : -1;
          lastSecond = second;
        },
      });
    },
  });

  read(faults: number): StormFacts {
    const { size } = this.#wanted;
    return { faults, ...(size > 0 && { servedPercent: Math.round((100 * this.#served.size) / size) }) };
  }
}
