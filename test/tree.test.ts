// A reader must find the tests of a file, and every path that a comment or a page for contributors names.
import { posix } from "node:path";
import { describe, expect, it } from "vitest";
import { readText } from "./read-text.mjs";
import { globFiles } from "../src/runner/files/glob-files.ts";

/** The folders of `test` that mirror no folder of `src`, and why. */
const SPANNING: Readonly<Record<string, string>> = {
  clusters: "Small clusters with planted bugs, which the search must find and the explanation must tell.",
  contract: "One suite for each port, which runs against its simulated and its real adapter.",
  costs: "Scores the metrics and their comparison against generated programs with known costs.",
  "database-storms": "Storms on the replicated database, with and without the fix of its founding.",
  differential: "Runs the same program in the simulator and on the real system.",
  docs: "Runs the commands and programs of the manual.",
  e2e: "Uses the built package from outside: its command line, its entry points and its pages.",
  fixtures: "Locked sets of npm packages that tests in several folders install.",
  golden: "The digests of whole runs.",
  mutants: "Bugs that are planted in any folder of `src`, and the runs that must catch them.",
  platforms: "Compares whole runs between operating systems and processors.",
  "receipts-live": "The receipt scenarios on real processes, without the simulator.",
  regress: "Runs every scenario of the repository at fixed seeds.",
  releases: "The stored data and the programs of earlier releases.",
  services: "Generated services, on which the verdicts of whole runs are scored.",
  soak: "Many seeds of many scenarios.",
  stores: "Small stores with one mistake each, which need the disks, the rules and the shrinker together.",
  verdicts: "Properties that the verdicts of all rules must have.",
};

const FILES = globFiles([
  "{src,test,scripts,bench,native,docs,examples,scenarios,schema,vendor,.ci}/**/{*,.*}",
  "{*,.*}",
]).filter((file) => !/^test\/releases\/0\.[^/]*\/[^/]*\//.test(file));

/** The files, and all folders above them. */
function listPaths(files: readonly string[]): Set<string> {
  const paths = new Set(files);
  for (const path of paths) paths.add(posix.dirname(path));
  return paths;
}

/** A folder without tests, inside one that is in order, holds the programs and scenarios of tests. */
function findStrayFolders(files: readonly string[]): string[] {
  const paths = listPaths(files);
  const folders = files.flatMap((file) => {
    const [, top, below] = /^test\/([^/]+)(.*)\/[^/]+$/.exec(file) ?? [];
    if (top === undefined || top in SPANNING) return [];
    return file.endsWith(".test.ts") ? `${top}${below}` : top;
  });
  return [...new Set(folders)].filter((folder) => !paths.has(`src/${folder}`));
}

describe("the folders of test/", () => {
  it("mirror those of src/, or are listed with a reason", () => {
    expect(findStrayFolders(FILES)).toEqual([]);
  });

  it("are listed only if they exist and mirror nothing", () => {
    const paths = listPaths(FILES);
    expect(Object.keys(SPANNING).filter((name) => !paths.has(`test/${name}`) || paths.has(`src/${name}`))).toEqual([]);
  });

  it.each([
    ["test/misc/helper.ts", ["misc"]],
    ["test/suite/misc/x.test.ts", ["suite/misc"]],
    ["test/suite/programs/x.mjs", []],
    ["test/e2e/misc/x.test.ts", []],
  ])("would be judged at %s", (file, stray) => {
    expect(findStrayFolders(["src/suite/suite.ts", file])).toEqual(stray);
  });
});

const PATHS = listPaths(FILES);
/** A comment may leave out the first folders of a path. */
const ENDINGS = new Set(
  [...PATHS].flatMap((path) => path.split("/").map((_, start, parts) => parts.slice(start).join("/"))),
);
const TOP_FOLDERS = new Set([...PATHS].flatMap((path) => /^(?:src\/)?([^/.]+)\/[^/]+$/.exec(path)?.[1] ?? []));
/** Names that look like our paths, but are examples from a user's project or from another package. */
const FOREIGN = new Set(["faultline.config.ts", "data/orders.json", "a.js/index.ts"]);

/** A built module stands for its source. */
const isThere = (path: string): boolean => ENDINGS.has(path) || ENDINGS.has(path.replace(/\.js$/, ".ts"));

/** The paths that a text names and that do not exist: TypeScript files, and whatever starts with one of our top folders. */
function findGonePaths(file: string, text: string): string[] {
  const quoted = [...text.matchAll(/`([\w.-]+(?:\/[\w.-]+)*)\/?`/g)].map(([, path]) => path!);
  const bare = text.match(/(?<![\w`/.-])(?:src|test|scripts|bench|docs)(?:\/[\w.-]+)+\.(?:ts|mjs|md)\b/g) ?? [];
  return [...quoted, ...bare]
    .filter((path) => /^[\w./-]*\w\.tsx?$/.test(path) || (path.includes("/") && TOP_FOLDERS.has(path.split("/")[0]!)))
    .filter((path) => !isThere(path) && !PATHS.has(posix.join(posix.dirname(file), path)) && !FOREIGN.has(path))
    .map((path) => `${file}: ${path}`);
}

const readComments = (text: string): string => (text.match(/^\s*(?:\/\/|\/?\*).*| \/\/ .*/gm) ?? []).join("\n");

describe("the paths", () => {
  it("that comments name exist", () => {
    const sources = FILES.filter((file) => /^(src|test|scripts|bench|native)\/.*\.(tsx?|mjs|[ch])$/.test(file));
    // Earlier releases stay as they were written, and this file has wrong paths on purpose.
    const current = sources.filter((file) => !file.startsWith("test/releases/0.") && file !== "test/tree.test.ts");
    expect(current.flatMap((file) => findGonePaths(file, readComments(readText(file))))).toEqual([]);
  });

  it("that the pages for contributors name exist", () => {
    const pages = FILES.filter((file) => /^(CONTRIBUTING|docs\/internals\/.*)\.md$/.test(file));
    const withoutBlanks = (page: string): string => readText(page).replaceAll(/`[^`\n]*\bNAME\b[^`\n]*`/g, "");
    expect(pages.flatMap((page) => findGonePaths(page, withoutBlanks(page)))).toEqual([]);
  });

  it.each(["// See `search/suite`.", " * In `run/long-run.ts`.", "/** `gone.ts` */", "f(); // bench/x.mjs"])(
    "would be missed in %s",
    (code) => expect(findGonePaths("src/suite/x.ts", readComments(code))).toHaveLength(1),
  );
});
