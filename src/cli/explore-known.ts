// The failures that `explore` does not report again: those of accepted rows, and of open cases that extend the scenario.
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { byCodeUnit } from "../data/plain.ts";
import { findAcceptedPath } from "../lab/scenario/accepted-path.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { CORPUS_FOLDER } from "../search/findings/corpus.ts";
import { listAllKnownFailures } from "../suite/known-failures.ts";
import { readAccepted } from "../suite/accepted-file.ts";
import type { SweepOptions } from "../search/sweep/sweep.ts";
import { eachFile } from "./scenario-files.ts";

/** @param others  The scenarios that the command has loaded, among which may be further cases. */
export async function readKnown(
  scenarios: readonly LoadedScenario[],
  others: readonly LoadedScenario[],
): Promise<SweepOptions["accepted"]> {
  const cases = [...others];
  // `corpus` reports what is wrong with that folder.
  if (existsSync(CORPUS_FOLDER))
    await eachFile([CORPUS_FOLDER], { onLoaded: (_, loaded) => cases.push(...loaded), onError: () => undefined }).catch(
      () => undefined,
    );
  return scenarios.map((loaded) => {
    const accepted = readAccepted(findAcceptedPath(loaded));
    const ofCases = cases.flatMap(({ input: { found } }) => {
      const isOwn = found?.scenario !== undefined && resolve(found.scenario) === resolve(loaded.source?.path ?? "");
      return isOwn && found.fixedBy === undefined ? (found.failures ?? []) : [];
    });
    // A case does not say which release has named its failures.
    const all = [...listAllKnownFailures(accepted), ...ofCases.map((id) => ({ id, isRough: true }))];
    const known = [...new Map(all.map((own) => [own.id, own])).values()].sort((a, b) => byCodeUnit(a.id, b.id));
    return { known: loaded.input.strict === true ? [] : known, lengths: accepted ?? new Map() };
  });
}
