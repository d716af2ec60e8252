import { mkdir } from "node:fs/promises";
import { dirname } from "node:path";
import "../catalog/all-packs.ts";
import { writeWhole } from "../report/write-whole.ts";
import { ScenarioError } from "../lab/scenario/problems.ts";
import type { FlagsOf, SCHEMA } from "./flags.ts";
import { stdout } from "../output/console/output.ts";
import { runUsedFiles } from "../runner/files/load-file.ts";
import { scenarioJsonSchema } from "../catalog/json-schema.ts";
import { findCatalog } from "../catalog/catalog.ts";

/** Writes the JSON Schema of scenario files, with the kinds of faults that the files define. */
export async function run({ files, out }: FlagsOf<typeof SCHEMA>): Promise<number> {
  const missing = await runUsedFiles({ use: files });
  if (missing.length > 0) throw new ScenarioError(missing);
  const text = `${JSON.stringify(scenarioJsonSchema(findCatalog({ use: files })), undefined, "\t")}\n`;
  if (out === undefined) {
    stdout.write(text);
    return 0;
  }
  await mkdir(dirname(out), { recursive: true });
  await writeWhole(out, text);
  return 0;
}
