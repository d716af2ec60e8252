import type { TraceListener } from "../../trace/listeners.ts";
import type { TraceRecord } from "../../trace/record.ts";
import { onRecord, type Probe } from "../../lab/pack/probe.ts";
import { observedPatterns } from "../../lab/run/observed.ts";
import type { Scenario } from "../../lab/scenario/model.ts";
import type { WrittenProbe } from "../../lab/scenario/sometimes-schema.ts";
import type { StateProbe } from "../../lab/scenario/sometimes.ts";
import { isLink, StateTable, type StateEntry } from "../../trace/state-table.ts";
import { isFinalId } from "../../lab/scenario/nodes.ts";
import { isCleanExit, isProcessRecord } from "../../trace/process-ends.ts";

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

/** Events that the scenario itself requests under `sometimes`, in its order. */
export function ownProbes(scenario: Scenario): Probe[] {
  return scenario.sometimes.map((entry) => {
    if (typeof entry !== "string") return writtenProbe(entry);
    const code = scenario.catalog.code.probe.get(entry) as StateProbe | undefined;
    if (code === undefined) throw new Error(`Unknown probe "${entry}".`);
    const ids = [...scenario.nodeList.memberIds, ...scenario.nodeList.clientIds];
    return { name: entry, triggers: ["state"], watch: () => watchCode(code, ids) };
  });
}

/** Lines that the patterns of `observe` wait for. */
export function lineProbes(scenario: Scenario): Probe[] {
  return observedPatterns(scenario).map((pattern) => ({
    name: `a line that matches ${pattern.name}`,
    triggers: [pattern.trigger],
    watch: () => (record) => record.kind === "state" && pattern.gives(record),
  }));
}

function writtenProbe(written: WrittenProbe): Probe {
  const { name, node, state, point, complete } = written;
  const isThere = (record: TraceRecord): boolean => node === undefined || record.node === node;
  if (complete !== undefined) return { name, triggers: [`complete:${complete}`], watch: () => isThere };
  if (point !== undefined) {
    const wanted = Object.entries(written.fields ?? {});
    const happens = (record: TraceRecord): boolean =>
      record.kind === "point" &&
      isThere(record) &&
      wanted.every(([key, values]) => [values].flat().includes(String(record.fields[key])));
    return { name, triggers: [`point:${point}`], watch: () => happens };
  }
  const wanted = Object.entries(state ?? {}).map(([key, values]): Wanted => ({ key, values: [values].flat() }));
  return {
    name,
    triggers: ["state:process", ...wanted.flatMap(({ key }) => [`state:${key}`, `state:${key}>*`])],
    watch() {
      const table = new StateTable();
      return (record) => {
        if (record.kind !== "state" || !isThere(record)) return false;
        table.on(record);
        return wanted.every((one) => holds(table.of(record.node), one));
      };
    },
  };
}

interface Wanted {
  readonly key: string;
  readonly values: readonly string[];
}

/** A component that has a name claims its states with it: `breaker>ofd`; `breaker` means any of them. */
function holds(states: ReadonlyMap<string, StateEntry>, { key, values }: Wanted): boolean {
  for (const [name, { value }] of states)
    if ((name === key || name.startsWith(`${key}>`)) && values.includes(value)) return true;
  return false;
}

function watchCode({ happens }: StateProbe, ids: readonly string[]): ReturnType<Probe["watch"]> {
  const table = new StateTable();
  return (record) => {
    if (record.kind !== "state" || isLink(record.key, record)) return false;
    table.on(record);
    return happens(table.snapshot(ids));
  };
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
