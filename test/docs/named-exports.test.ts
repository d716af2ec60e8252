import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";

it("whatever the pages name of the code can be imported", () => {
  const source = readdirSync("src", { recursive: true, encoding: "utf8" }).filter((file) => file.endsWith(".ts"));
  const text = source.map((file) => readFileSync(join("src", file), "utf8")).join("\n");
  const declared = new Set(
    [...text.matchAll(/^export (?:abstract )?(?:class|function|interface|type) (\w+)/gm)].map(second),
  );
  // `api.slow.test.ts` checks that the index has each export.
  const importable = new Set([...readFileSync("docs/reference/api.md", "utf8").matchAll(/`(\w+)`/g)].map(second));
  // The pages on the design name what is internal.
  const pages = readdirSync("docs", { recursive: true, encoding: "utf8" }).filter(
    (file) => file.endsWith(".md") && !/(architecture|decisions|api)\.md$/.test(file),
  );
  const named = pages.flatMap((file) => {
    const prose = readFileSync(join("docs", file), "utf8").replace(/```[^]*?```/g, "");
    // Names of types and of their guards. Other words are settings too.
    const names = [...prose.matchAll(/`([A-Z]\w*[a-z][A-Z]\w*|is[A-Z]\w+)/g)].map(second);
    return names.filter((name) => declared.has(name));
  });
  expect(named.length).toBeGreaterThan(10);
  expect([...new Set(named)].filter((name) => !importable.has(name))).toEqual([]);
});

const second = ([, name = ""]: RegExpExecArray): string => name;
