import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { readShardFile } from "../../src/cli/shard-file.ts";
import { testFolder } from "../e2e/run-cli.ts";

const folder = testFolder();

it("refuses the shard of another version, whose commit it could not compare", () => {
  const file = join(folder.path, "shard-1-of-2.json");
  writeFileSync(file, JSON.stringify({ kind: "shard", version: "0.11.0" }));
  expect(() => readShardFile(file)).toThrow(/MERGE_VERSION[^]*got 0\.11\.0/);
});
