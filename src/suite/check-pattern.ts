// It needs the list of all incidents, which a command without a table need not load.
import { findAcceptedPath } from "../lab/scenario/accepted-path.ts";
import { WRITTEN_ROW } from "../lab/scenario/suite-schema.ts";
import { readAccepted } from "./accepted-file.ts";
import { listPossibleNames } from "./incidents/choose-incidents.ts";
import { matchNames } from "./match-names.ts";
import { nameTest } from "./suite.ts";
import type { PlannedTest } from "./tests.ts";

/** Refuses a pattern before any run, if it matches no row that the scenarios could have. @throws as {@link matchNames} does. */
export function checkPattern(planned: readonly PlannedTest[], grep: string | undefined): void {
  if (planned.length === 0) return;
  matchNames(planned, grep, ({ kind, loaded }) => {
    const { name } = loaded.scenario;
    if (kind !== "suite") return [name];
    const accepted = readAccepted(findAcceptedPath(loaded))?.keys() ?? [];
    const rows = [WRITTEN_ROW, ...accepted, ...listPossibleNames(loaded)];
    return [name, ...rows.flatMap((row) => [row, nameTest(name, row)])];
  });
}
