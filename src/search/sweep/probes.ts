import type { TraceListener } from "../../trace/listeners.ts";
import type { TraceRecord } from "../../trace/record.ts";
import { onRecord, type Probe } from "../../lab/pack/probe.ts";
import { observedPatterns } from "../../lab/run/observed.ts";
import type { Scenario } from "../../lab/scenario/model.ts";
import { isFinalId } from "../../lab/scenario/nodes.ts";
import { isCleanExit, isProcessRecord } from "../../trace/process-ends.ts";
import { ownProbes } from "../../lab/run/own-probes.ts";

/**
 * Events that every sweep looks for, beside those of the packs. Only those count that the programs can record, see {@link ProbeSet.happened}.
 */
const PROBES: readonly Probe[] = [
  onRecord("an operation's outcome stayed unknown", ["complete:info"], () => true),
  onRecord("an operation was refused", ["complete:fail"], () => true),
  onRecord("a node went down", ["state:process"], isOutage),
];

/** The end of a script or of a final check is no outage. */
function isOutage(record: TraceRecord): boolean {
  return isProcessRecord(record) && record.value === "down" && !isCleanExit(record) && !isFinalId(record.node);
}

/** Lines that the patterns of `observe` wait for. */
export function lineProbes(scenario: Scenario): Probe[] {
  return observedPatterns(scenario).map((pattern) => ({
    name: `a line that matches ${pattern.name}`,
    triggers: [pattern.trigger],
    watch: () => (record) => record.kind === "state" && pattern.gives(record),
  }));
}

/** The probes of one run. */
export class ProbeSet {
  readonly listeners: readonly TraceListener[];
  readonly #seen = new Map<string, boolean>();
  readonly #own: ReadonlySet<string>;

  /** A scenario's own probes, and those of the lines that it should print, are asked of every run. They hide others of their names. */
  constructor(scenario: Scenario) {
    const own = ownProbes(scenario);
    const lines = lineProbes(scenario);
    this.#own = new Set(own.map(({ name }) => name));
    for (const { name } of [...own, ...lines]) this.#seen.set(name, false);
    const usual = [...scenario.catalog.packs.flatMap(({ probes = [] }) => probes), ...PROBES];
    this.listeners = [...own, ...lines, ...usual.filter(({ name }) => !this.#own.has(name))].map((probe) => {
      const happens = probe.watch();
      return {
        triggers: probe.triggers,
        on: (record) => {
          if (this.#seen.get(probe.name) === true) return;
          const happened = happens(record);
          if (happened !== undefined) this.#seen.set(probe.name, happened);
        },
      };
    });
  }

  /** Each probe whose records there were, and whether it happened: a program without a breaker is not asked about one. */
  happened(): Readonly<Record<string, boolean>> {
    return Object.fromEntries([...this.#seen].filter(([name]) => !this.#own.has(name)));
  }

  /** Each probe of the scenario, and whether it happened. */
  ownHappened(): Readonly<Record<string, boolean>> {
    return Object.fromEntries([...this.#seen].filter(([name]) => this.#own.has(name)));
  }
}
