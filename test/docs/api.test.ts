// Every value that the package exports has a signature and a description in the reference. `api.slow.test.ts` checks that the pages are current.
import { beforeAll, describe, expect, it, vi } from "vitest";
import { listEntryPoints } from "../../scripts/reference/entry-points.mjs";
import { readText } from "../read-text.mjs";

const FOLDER = "docs/reference/api";
const FILLERS = new Set("a an the of for to is it its this that and or with".split(" "));

function listWords(text: string): string[] {
  return (
    text
      .replace(/([a-z])([A-Z])/g, "$1 $2")
      .toLowerCase()
      .match(/[a-z]+/g) ?? []
  );
}

/** The blocks under a name's heading, on this page or on the one that it links to. */
function findBlocks(page: string, name: string): string[] {
  const text = readText(`${FOLDER}/${page}`);
  const own = text.split(`\n### \`${name}\`\n\n`)[1];
  if (own !== undefined) return own.split("\n\n#")[0]!.split("\n\n");
  const home = new RegExp(`\\[\`${name}\`\\]\\(([\\w-]+\\.md)#`).exec(text.split("\n## Also exported\n")[1] ?? "")?.[1];
  return home === undefined ? [] : findBlocks(home, name);
}

/** True if a signature is followed by a sentence with at least three words that the name lacks. */
function isDescribed(name: string, blocks: readonly string[]): boolean {
  const start = blocks.findIndex((block) => !/^`[^`]*`$|^`` .* ``$/.test(block));
  const sentence = blocks[start] ?? "";
  if (start < 1 || /^(- |Returns: |Throws: |`\w+`: )/.test(sentence)) return false;
  const known = new Set([...FILLERS, ...listWords(name)]);
  return listWords(sentence.replace(/\]\([^)]*\)/g, "")).filter((word) => !known.has(word)).length >= 3;
}

describe("the API reference", () => {
  // `faultline/jest` refuses to load without the global of Jest.
  beforeAll(() => {
    vi.stubGlobal("test", () => undefined);
    return () => vi.unstubAllGlobals();
  });

  it.each(listEntryPoints(process.cwd()))("describes every value of $name", async ({ source, page }) => {
    const names = Object.keys((await import(/* @vite-ignore */ `../../${source}`)) as object);
    expect(names).not.toEqual([]);
    expect(names.filter((name) => !isDescribed(name, findBlocks(page, name)))).toEqual([]);
  });

  it.each([
    [[]],
    [["`parseMark(text): Mark`"]],
    [["`parseMark(text): Mark`", "Parses a mark."]],
    [["`parseMark(text): Mark`", "Throws: an error for any other text."]],
  ])("does not count %j as a description", (blocks) => {
    expect(isDescribed("parseMark", blocks)).toBe(false);
  });

  it("lists every code of ScriptError", () => {
    const codes = readText("src/runner/script/script-error.ts").match(/SCRIPT_\w+/g) ?? [];
    expect(readText("docs/reference/api.md").match(/SCRIPT_\w+/g)).toEqual(codes);
  });
});
