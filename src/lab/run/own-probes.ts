// The events that a scenario lists under `sometimes`.
import type { TraceRecord } from "../../trace/record.ts";
import { isLink, StateTable, type StateEntry } from "../../trace/state-table.ts";
import type { Probe } from "../pack/probe.ts";
import type { Scenario } from "../scenario/model.ts";
import type { WrittenProbe } from "../scenario/sometimes-schema.ts";
import type { StateProbe } from "../scenario/sometimes.ts";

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
