// `api.slow.test.ts` checks the doc comments, and that the index is current.
import { beforeAll, describe, expect, it, vi } from "vitest";
import { listEntryPoints } from "../../scripts/reference/entry-points.mjs";
import { readText } from "../read-text.mjs";

describe("the index of the API", () => {
  const index = readText("docs/reference/api.md");

  // `faultline/jest` refuses to load without the global of Jest.
  beforeAll(() => {
    vi.stubGlobal("test", () => undefined);
    return () => vi.unstubAllGlobals();
  });

  it.each(listEntryPoints(process.cwd()))("lists every value of $name", async ({ name: entry, source }) => {
    const names = Object.keys((await import(/* @vite-ignore */ `../../${source}`)) as object);
    // `faultline/components` leaves a component's names to the section of that component.
    const heading = entry === "faultline/components" ? `\`${entry}` : `\`${entry}\``;
    const sections = index.split("\n## ").filter((section) => section.startsWith(heading));
    expect(names).not.toEqual([]);
    expect(names.filter((name) => !sections.join().includes(`\`${name}\``))).toEqual([]);
  });

  it("lists every code of ScriptError", () => {
    const codes = readText("src/runner/script/script-error.ts").match(/SCRIPT_\w+/g) ?? [];
    expect(index.match(/SCRIPT_\w+/g)).toEqual(codes);
  });
});
