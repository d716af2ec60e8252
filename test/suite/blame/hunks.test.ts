// The parts of `run --base` that need no run: hunks, what they need, the bisection, and how a hunk is shown.
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { hunksHtml } from "../../../src/report/page/hunks-html.ts";
import { bisect } from "../../../src/suite/blame/bisect.ts";
import { HunkGraph } from "../../../src/suite/blame/hunk-graph.ts";
import { applyHunks, findPath, listHunks } from "../../../src/suite/blame/hunks.ts";
import { showHunk } from "../../../src/suite/blame/show-hunk.ts";
import { isCosmetic, keepOnlyRenames } from "../../../src/suite/blame/renames.ts";

type Files = Record<string, string>;

const diff = (old: Files, now: Files) =>
  listHunks(Object.keys({ ...old, ...now }), (side, path) => {
    const text = (side === "old" ? old : now)[path];
    return text === undefined ? undefined : Buffer.from(text);
  });

/** Each line is followed by one that never changes, so that it is a hunk of its own. */
const apart = (...lines: string[]) => lines.map((line, i) => `${line}\n// ${i}\n`).join("");

function listChanges(old: Files, now: Files) {
  const hunks = diff(old, now);
  return new HunkGraph(hunks).listChanges(hunks).map((change) =>
    change
      .map((hunk) => (hunk.type === "lines" ? `${findPath(hunk)}:${hunk.new.start / 2}` : findPath(hunk)))
      .sort()
      .join(" "),
  );
}

it("all hunks together give the new files", async () => {
  const text = fc.string({ unit: fc.constantFrom("a\n", "b\n", "c", "\n", "é\n") });
  const files = fc.dictionary(fc.constantFrom("a.js", "b.js", "c.sql"), text);
  await fc.assert(
    fc.property(files, files, (old, now) => {
      const patched = [...applyHunks(diff(old, now))].map(([path, bytes]) => [path, bytes?.toString()]);
      expect({ ...old, ...Object.fromEntries(patched) }).toEqual({ ...now });
    }),
  );
});

it("other line endings and a byte order mark are no change", () => {
  expect(diff({ "a.js": "a\nb\nc\n" }, { "a.js": "\uFEFFa\r\nB\r\nc\r\n" })).toMatchObject([
    { old: { lines: ["b\n"] } },
  ]);
});

describe("the changes of a diff", () => {
  it("put a declaration before its use", () => {
    const now = { "a.js": apart("wait(delay());", "function delay() {}") };
    expect(listChanges({ "a.js": apart("wait(1);", "") }, now)).toEqual(["a.js:1", "a.js:0"]);
  });

  it("keep a rename together across files, but not a variable of another scope", () => {
    const files = (name: string) => ({
      "a.js": apart(`export function ${name}() {}`, `list.map((${name}) => ${name});`),
      "b.js": apart(`import { ${name} } from "./a.js";`, `${name}();`),
    });
    expect(listChanges(files("save"), files("store"))).toEqual(["a.js:1", "a.js:0 b.js:0 b.js:1"]);
  });

  it("keep the two ends of a block together, but not what is between them", () => {
    const now = { "a.js": apart("try {", "wait(2);", "} catch {}") };
    expect(listChanges({ "a.js": apart("", "wait(1);", "") }, now)).toEqual(["a.js:1", "a.js:0 a.js:2"]);
  });

  it("keep a moved file with its imports, and apart from its edits", () => {
    const old = { "a.js": apart('import "./b.js";'), "b.js": apart('import "./c.js";', "wait(1);", "go();") };
    const now = { "a.js": apart('import "./x/b.js";'), "x/b.js": apart('import "../c.js";', "wait(2);", "go();") };
    expect(listChanges(old, now)).toEqual(["x/b.js:1", "a.js:0 x/b.js x/b.js:0"]);
  });

  it("keep a renamed column with its queries", () => {
    const files = (column: string) => ({
      "a.js": `query("SELECT ${column}");`,
      "db.sql": `CREATE TABLE t (${column} int);`,
    });
    expect(listChanges(files("price"), files("cents"))).toEqual(["a.js:0 db.sql:0"]);
  });

  it("call a pure rename cosmetic, but not one with another edit", () => {
    const hunks = diff(
      { "a.js": apart("const a = 1;", "wait(a, 1);") },
      { "a.js": apart("const b = 1;", "wait(b, 2);") },
    );
    expect(hunks.map(isCosmetic)).toEqual([true, false]);
    expect(keepOnlyRenames(hunks).get(hunks[1]!)?.new.lines).toEqual(["wait(b, 1);\n"]);
  });
});

it.each([
  ["a.ts", "@Module({\n  delay: 1,\n})\nclass App {}\n"],
  ["a.js", "query(`\n  LIMIT 1\n`);\n"],
])("an edit within a decorator or a template is not cosmetic: %s", (file, text) => {
  expect(diff({ [file]: text }, { [file]: text.replace("1", "2") }).map(isCosmetic)).toEqual([false]);
});

describe("the bisection", () => {
  const changes = Array.from({ length: 60 }, (_, i) => i);

  it("finds exactly the changes that are harmful together, in seven tests for each", async () => {
    await fc.assert(
      fc.property(fc.subarray(changes, { minLength: 1, maxLength: 3 }), async (harmful) => {
        let tests = 0;
        const found = await bisect(changes, async (chosen) => {
          tests++;
          return harmful.every((change) => chosen.includes(change)) ? "bad" : "good";
        });
        expect(found).toEqual(harmful);
        expect(tests).toBeLessThanOrEqual(7 * harmful.length);
      }),
    );
  });

  it("gets past versions that do not start", async () => {
    const found = await bisect(changes, async (chosen) => {
      if (chosen.includes(20) !== chosen.includes(40)) return "unknown";
      return chosen.includes(50) ? "bad" : "good";
    });
    expect(found).toEqual([50]);
  });
});

describe("a shown hunk", () => {
  const show = (file: string, line: string) =>
    showHunk(diff({ [file]: `${line}\n` }, { [file]: "x\n" })[0]!, { root: process.cwd(), mask: (text) => text });

  it.each([
    ["a.js", 'const password = "hunter2";'],
    ["a.js", 'const key = process.env.API_KEY ?? "hunter2";'],
    ["a.js", 'connect("postgres://shop:hunter2@db");'],
    ["a.js", 'new Client("hunter2Zk39QpLm81XwAb55Tr");'],
    ["a.yaml", "env: { API_TOKEN: hunter2 }"],
    ["a.env", "DB_PASSWORD=hunter2"],
  ])("masks the secret in %s: %s", (file, line) => {
    const { text } = show(file, line).lines[0]!;
    expect(text).toContain("•••");
    expect(text).not.toContain("hunter2");
  });

  it("stays text on a page", () => {
    expect(hunksHtml([show("a.js", "send('</code><img src=x>');")])).toContain("&lt;/code&gt;&lt;img src=x&gt;");
  });
});
