import type { StateSource } from "./check-states.ts";
import type { Scenario } from "./model.ts";
import { wantedDevices } from "./nodes.ts";
import { observedStates } from "./observe-schema.ts";

/** The states that each entry of a scenario is known to record. */
export function stateSources(scenario: Scenario): StateSource[] {
  const { programs, workloads, devices = [] } = scenario.catalog.names;
  const list = scenario.nodeList;
  return [
    ...list.groups.map(({ spec: { program, run, command, observe = {} }, ids }) => {
      if (run !== undefined || command !== undefined)
        return { program, ids, states: observedStates(observe), isOpen: true };
      const { states, isOpen = false } = programs.get(program) ?? {};
      return { program, ids, states, isOpen };
    }),
    ...list.workloads.map(({ spec: { kind, run }, ids }) => ({
      program: kind,
      ids,
      states: run === undefined ? workloads.get(kind)?.states : {},
    })),
    ...wantedDevices(scenario, devices).map(({ id, program }) => ({
      program: program.name,
      ids: [id],
      states: program.states,
    })),
  ];
}
