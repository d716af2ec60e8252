import { existsSync, readFileSync } from "node:fs";
import { dirname, join, normalize } from "node:path/posix";
import { describe, expect, it } from "vitest";
import { PACKAGED_PAGES } from "./packaged-pages.ts";
import { pages } from "./snippets.ts";
import { globFiles } from "../../src/runner/files/glob-files.ts";

const find = (...patterns: string[]): string[] => globFiles(patterns);
const textOf = (page: string): string => PACKAGED_PAGES[page] ?? readFileSync(page, "utf8");
const proseOf = (page: string): string => textOf(page).replace(/^```[\s\S]*?^```$/gm, "");

/** The anchors that GitHub gives the headings of a page. */
function anchorsOf(page: string): string[] {
  const seen = new Map<string, number>();
  return [...proseOf(page).matchAll(/^#+ (.*)$/gm)].map(([, heading = ""]) => {
    const text = heading.replace(/\[([^\]]*)\]\([^)]*\)/g, "$1").toLowerCase();
    const anchor = text.replace(/[^\p{L}\p{N} _-]/gu, "").replaceAll(" ", "-");
    const earlier = seen.get(anchor) ?? 0;
    seen.set(anchor, earlier + 1);
    return earlier === 0 ? anchor : `${anchor}-${earlier}`;
  });
}

/** Targets of a page's links into the repository, as paths from its root. */
function linksOf(page: string): string[] {
  return [...proseOf(page).matchAll(/\]\(([^)\s]+)\)/g)]
    .map(([, target = ""]) => target)
    .filter((target) => !/^(https?|mailto):/.test(target))
    .map((target) => (target.startsWith("#") ? `${page}${target}` : normalize(join(dirname(page), target))));
}

function isDead(target: string): boolean {
  const [path = "", anchor] = target.split("#");
  const exists = path in PACKAGED_PAGES || existsSync(path);
  return !exists || (anchor !== undefined && path.endsWith(".md") && !anchorsOf(path).includes(anchor));
}

describe("links", () => {
  const committed = find("*.md", "docs/**/*.md", "examples/**/*.md", "scenarios/**/*.md");
  it.each([...committed, ...Object.keys(PACKAGED_PAGES)])("of %s are alive", (page) => {
    expect(linksOf(page).filter(isDead)).toEqual([]);
  });

  it("are dead without their file or their heading", () => {
    const targets = ["docs/none.md", "docs/reference/cli.md#none", "docs/reference/cli.md#exit-codes"];
    expect(targets.map(isDead)).toEqual([true, true, false]);
  });

  it("of the index lead to every page", () => {
    const listed = ["docs/README.md", "docs/reference/api.md"].flatMap(linksOf);
    expect(pages().filter((page) => !page.endsWith("README.md") && !listed.includes(page))).toEqual([]);
  });
});

it("every page that a message, a comment or a scenario names exists", () => {
  const files = find(
    "src/**/*.ts",
    "action.yml",
    "Dockerfile",
    "{examples,scenarios,reports/samples}/**/*.{ts,js,mjs,yaml,yml}",
  );
  const named = files.flatMap((file) =>
    [
      ...readFileSync(file, "utf8").matchAll(
        /(?<![\w/.])(?:node_modules\/faultline\/)?((?:docs|dist\/reference)\/[\w/-]+\.md(?:#[\w-]+)?)/g,
      ),
    ].map(([, target = ""]) => ({ file, target })),
  );
  expect(named.map(({ file }) => file)).toContain("src/adopt/init/init.ts");
  expect(named.filter(({ target }) => isDead(target))).toEqual([]);
});
