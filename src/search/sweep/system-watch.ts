// Notes what one run of a sweep or a search has tested: what its faults have hit, and for a sweep its storm and the links of its system.
import type { RunNumber } from "../../examine/failure/failure.ts";
import type { Scenario } from "../../lab/scenario/model.ts";
import type { RunResult } from "../../results/result.ts";
import { countStorm } from "../../results/storms.ts";
import type { SystemLink } from "../../results/system.ts";
import { addFacts, findShape, listHits } from "../../suite/hits.ts";
import { ServiceWatch } from "../../suite/incidents/storms.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { RunStatistics } from "./statistics.ts";

interface WatchOptions {
  /** A sweep has no survey. A listener for each message slows a run down, so only the first seed of a scenario has one. */
  readonly readsLinks: boolean;
  /** For a sweep that draws storms: the ids of the faults that are not drawn. */
  readonly writtenFaults: ReadonlySet<string> | undefined;
}

export class SystemWatch {
  readonly listeners: TraceListener[] = [];
  readonly #scenario: Scenario;
  readonly #options: WatchOptions;
  readonly #receivers = new Map<string, Set<string>>();
  readonly #service = new ServiceWatch();

  constructor(scenario: Scenario, options: WatchOptions) {
    this.#scenario = scenario;
    this.#options = options;
    if (options.writtenFaults !== undefined) this.listeners.push(this.#service.createListener());
    if (options.readsLinks)
      this.listeners.push({
        triggers: ["sent"],
        on: (record) => {
          if (record.kind === "sent") this.#receivers.getOrInsertComputed(record.node, () => new Set()).add(record.to);
        },
      });
  }

  read({ faults, seed }: RunResult, place: RunNumber): Pick<RunStatistics, "hits" | "system" | "storms"> {
    const { readsLinks, writtenFaults } = this.#options;
    const traffic = [...this.#receivers].flatMap(([from, all]) => [...all].map((to): SystemLink => [from, to]));
    const isStorm = faults.some(({ id }) => writtenFaults?.has(id) === false);
    const storm = isStorm && this.#service.read(faults.filter(({ touched }) => touched > 0).length);
    return {
      hits: listHits(this.#scenario, faults),
      ...(readsLinks && { system: addFacts(findShape(this.#scenario, traffic), []) }),
      ...(storm && { storms: { ...countStorm(storm), first: [{ ...storm, place, seed }] } }),
    };
  }
}
