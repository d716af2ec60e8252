// Runs of different code are never joined.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { mergeSweeps } from "../../../src/search/sweep/merge.ts";
import type { SweepResult } from "../../../src/search/sweep/result.ts";
import { sweep } from "../../../src/search/sweep/sweep.ts";
import { project } from "../../lab/stack/project.ts";

const { load } = project({ "api.js": 'require("./rules.js"); setInterval(() => {}, 100);', "rules.js": "" });

async function prepare() {
  const loaded = await load("nodes: [{ name: api, run: ./api.js }]\nduration: 1s");
  const at = (name: string): string => join(loaded.source?.path ?? "", "..", name);
  const part = async (shard: string, code?: string) => ({
    file: shard,
    result: await sweep([loaded], { seeds: "1..2", shard, code: [code] }),
  });
  return { loaded, at, part };
}

it("refuses to merge shards whose nodes or scenarios ran different code, and merges those of earlier versions", async () => {
  const { part } = await prepare();
  const first = await part("1/2", "a");
  const second = await part("2/2", "a");
  expect(mergeSweeps([first, second]).tallies[0]?.runs).toBe(2);
  const edit = (change: (text: string) => string) => ({
    file: "edited",
    result: JSON.parse(change(JSON.stringify(second.result))) as SweepResult,
  });
  const other = edit((text) => text.replace(/(rules\.js":")\w/, "$1x"));
  expect(() => mergeSweeps([first, other])).toThrow(/ran other code than in 1\/2: \S*rules\.js differs/);
  const imported = await part("2/2", "b");
  expect(() => mergeSweeps([first, imported])).toThrow("a module that it imports differs");
  const old = edit((text) => text.replace(/"files":\{.*?\},|,"code":"a"/g, ""));
  expect(mergeSweeps([first, old]).tallies[0]?.runs).toBe(2);
});

it("refuses to resume after a file has changed, and resumes a journal that names no files", async () => {
  const { loaded, at } = await prepare();
  const options = { seeds: "1..2", journal: at("journal.jsonl"), resume: true };
  await sweep([loaded], options);
  await sweep([loaded], options);
  writeFileSync(at("rules.js"), "// changed");
  await expect(sweep([loaded], options)).rejects.toThrow(/has runs of other code: \S*rules\.js has changed/);
  writeFileSync(options.journal, readFileSync(options.journal, "utf8").replace(/"files":\{.*?\},/g, ""));
  expect((await sweep([loaded], options)).tallies[0]?.runs).toBe(2);
});
