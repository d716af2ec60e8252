// The first row of every table. Each of its timings is a storm, which the table plays like an incident whose faults are listed.
//
// The row has a verdict and no costs. Its `length` and `lengthMax` are the scale of its storms, which the accepted results so store.
import type { RunHooks } from "../../lab/run/extension.ts";
import type { Draft } from "../../lab/pack/incident.ts";
import { STORM_ROW } from "../../lab/scenario/suite-schema.ts";
import type { Subject } from "../../plans/draw.ts";
import { measureDisruption } from "../../plans/settling.ts";
import { BUILT_IN_SCALE } from "../../plans/storm/scale.ts";
import type { StormFacts } from "../../results/storms.ts";
import { hasProjectNodes } from "../../survey/fault-permissions.ts";
import type { Micros } from "../../trace/record.ts";
import type { IncidentBase } from "./incident-base.ts";
import type { Incident } from "./incident.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import { SECOND } from "../../text/units.ts";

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
  /** No fault but one of the first start begins earlier. */
  readonly from: Micros;
}

const subjects = new WeakMap<IncidentBase, Subject>();

export async function drawTiming(
  base: IncidentBase,
  incident: Incident,
  { seed, start }: { readonly seed: string; readonly start: Micros },
): Promise<DrawnStorm> {
  // fast-check is loaded only for random faults.
  const [{ drawFaults, openSubject }, { dealSeed }] = await Promise.all([
    import("../../plans/random-plan.ts"),
    import("../../plans/generators.ts"),
  ]);
  const { template } = base;
  const scale = { quickest: incident.length, slowest: incident.lengthMax ?? incident.length };
  const survey = hasProjectNodes(template.scenario) ? { ...base.survey, scale } : undefined;
  const subject = subjects.getOrInsertComputed(base, () => openSubject(template, { survey, isSearch: false }));
  const from = Math.ceil(start / SECOND) * SECOND;
  // All series of a table are the same one.
  const turn = { ...dealSeed(subject, seed), offset: 0 };
  const { list } = drawFaults(subject, turn, { seed, template, survey, from, to: undefined, isOpen: true });
  const { outage: length } = measureDisruption(list.counted, template.scenario.catalog);
  return { incident: { ...incident, length }, drafts: list.faults, from };
}

/** Measures whether a storm has left room for progress. A second counts as served if an operation of a client succeeded in it. */
export class ServiceWatch {
  #from: Micros | undefined;
  /** The last start or end of a fault. */
  #to: Micros = 0;
  readonly #served = new Set<number>();
  /** The seconds in which an operation was under way. */
  readonly #wanted = new Set<number>();

  /** @param from  Default: the start of the first fault. */
  constructor(from?: Micros) {
    this.#from = from;
  }

  readonly extension = (): RunHooks => ({
    connect: ({ cluster: { trace } }) => trace.listen(this.createListener()),
  });

  /** Forgets what an earlier listener has seen. */
  createListener(): TraceListener {
    let open = 0;
    let lastSecond = 0;
    this.#served.clear();
    this.#wanted.clear();
    const isInside = (second: number): boolean => (this.#from ?? Infinity) <= second * SECOND;
    return {
      triggers: ["invoke", "complete", "fault"],
      on: (record) => {
        if (record.kind === "fault") {
          this.#from ??= record.time;
          this.#to = record.time;
          return;
        }
        const second = Math.floor(record.time / SECOND);
        if (open > 0) for (let one = lastSecond; one <= second; one++) if (isInside(one)) this.#wanted.add(one);
        if (record.kind === "complete" && record.outcome === "ok" && isInside(second)) this.#served.add(second);
        open += record.kind === "invoke" ? 1 : -1;
        lastSecond = second;
      },
    };
  }

  read(faults: number): StormFacts {
    const count = (seconds: ReadonlySet<number>): number =>
      [...seconds].filter((one) => one * SECOND < this.#to).length;
    const wanted = count(this.#wanted);
    return { faults, ...(wanted > 0 && { servedPercent: Math.round((100 * count(this.#served)) / wanted) }) };
  }
}
