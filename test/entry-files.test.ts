// Each top folder and each pack has one file that introduces it. The scenarios in those comments must work.
import { existsSync, globSync, readdirSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { createCatalog } from "../src/catalog/catalog.ts";
import { checkScenario } from "../src/lab/scenario/validate.ts";
import { runScenario } from "../src/examine/examine.ts";
import { readText } from "./read-text.mjs";

const listFolders = (path: string): string[] =>
  readdirSync(path, { withFileTypes: true }).flatMap((entry) => (entry.isDirectory() ? `${path}/${entry.name}` : []));

/** The map names the entry file of each top folder, and of each pack that has no `pack.ts`. */
const named = [...readText("docs/internals/architecture.md").matchAll(/\]\(\.\.\/\.\.\/(src\/[^)]+)\) \|/g)];
const GROUPS = ["src/packs", "src/packs/component-rules", "src/packs/stores"];
/** The pack `ha` lists these folders of rules, and introduces them. */
const isPartOfHa = (path: string): boolean =>
  path.startsWith("src/packs/component-rules/") && !existsSync(`${path}/pack.ts`);
const folders = ["src", ...GROUPS]
  .flatMap(listFolders)
  .filter((path) => path !== "src/pack-api" && !GROUPS.includes(path) && !isPartOfHa(path));
const entries = folders.map((folder) => {
  const pack = `${folder}/pack.ts`;
  const file = existsSync(pack) ? pack : named.find(([, path]) => path!.startsWith(`${folder}/`))?.[1];
  const text = file === undefined ? "" : readText(file).replace(/^#!.*\n/, "");
  const opening = /^(?:(?:\/\/|\/\*\*| \*).*\n)*/.exec(text)![0].replace(/^(?:\/\/|\/\*\*| \*\/?) ?/gm, "");
  return { folder, opening };
});

const sources = globSync("src/**/*.ts").map((path) => path.replaceAll("\\", "/"));

it.each(entries)(
  "$folder has an entry file that opens with a sentence, and names only files that exist",
  ({ opening }) => {
    expect(opening).toMatch(/^\s*[A-Z`](?:\S*\s+){4,}\S+[.:]\s/);
    const files = [...opening.matchAll(/`(?:\.\.?\/)*([\w/-]+\.ts)`/g)].map(([, file]) => file!);
    expect(files.filter((file) => !sources.some((path) => `/${path}`.endsWith(`/${file}`)))).toEqual([]);
  },
);

describe("a scenario in an entry file", () => {
  const scenarios = entries.flatMap(({ folder, opening }) => {
    const text = /^ {2,}nodes:.*\n(?: {2,}.*\n)*/m.exec(opening)?.[0];
    return text === undefined ? [] : { folder, text, input: { name: "example", ...(parse(text) as object) } };
  });
  /** The others need files of the reader's, or a server that is installed. */
  const isSelfContained = (text: string): boolean =>
    !/\.\/|command:|program: (postgres|mysql|mariadb|mongodb|redis-se)/.test(text);

  it.each(scenarios.filter(({ text }) => isSelfContained(text)))("of $folder holds", async ({ input }) => {
    const { result } = await runScenario(input as never, { seed: "1" });
    expect(result.outcome).toBe("holds");
  });

  it.each(scenarios.filter(({ text }) => !isSelfContained(text)))("of $folder is valid", ({ input }) => {
    const { problems } = checkScenario(input, createCatalog(), "file");
    expect(problems.filter(({ code }) => code !== "SCENARIO_RUN_FILE")).toEqual([]);
  });
});
