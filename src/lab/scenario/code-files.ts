// A scenario that a test has built names code that only its process knows. To be saved, it must also name the files of that code.
import { relative } from "node:path";
import { findCodeFile, listCarried } from "./carried-code.ts";
import { findDefiningFile } from "./definitions.ts";
import type { Catalog, ScenarioInput } from "./model.ts";
import { asWritten } from "./run-files.ts";

/** The files that define a scenario's code and that Faultline has not loaded for it, relative to the working directory. */
export function listCodeFiles(input: ScenarioInput, { code }: Catalog): string[] {
  const text = JSON.stringify(input);
  const carried = listCarried(input);
  const needed = Object.entries(code).flatMap(([kind, byName]) =>
    [...byName]
      // A pack takes part without being named.
      .filter(([name]) => kind === "pack" || text.includes(JSON.stringify(name)))
      .map(([name, one]) => carried.find((own) => own.kind === kind && own.name === name)?.code ?? one),
  );
  const files = needed.flatMap((one) => findDefiningFile(one) ?? []);
  return [...new Set(files)].map((file) => asWritten(relative(".", file)));
}

/**
 * The scenario with all that a new process must load in its `use`.
 *
 * @param hasSource  True if it is stored with the code file that exported it.
 */
export function withCodeFiles(input: ScenarioInput, catalog: Catalog, hasSource: boolean): ScenarioInput {
  const exporter = hasSource ? undefined : findCodeFile(input);
  const added = [
    ...(exporter === undefined ? [] : [asWritten(relative(".", exporter))]),
    ...listCodeFiles(input, catalog),
  ];
  return added.length === 0 ? input : { ...input, use: [...new Set([...(input.use ?? []), ...added])] };
}
