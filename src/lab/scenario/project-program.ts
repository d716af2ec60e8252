// Tells the programs of the project from those of packs.
import type { Scenario } from "./model.ts";
import type { NodeGroup } from "./nodes.ts";

/** False for a program of a pack. */
export function isProjectProgram(scenario: Scenario, { run, command, program }: NodeGroup): boolean {
  return (run ?? command) !== undefined || scenario.catalog.code.program.has(program);
}
