import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { RELEASES } from "./releases.ts";
import { surfaceOf } from "./surface.mjs";

const now = surfaceOf(".");

it.each(RELEASES)("nothing that %s exports, takes or prints has disappeared", (release) => {
  const then = JSON.parse(readFileSync(join(import.meta.dirname, release, "surface.json"), "utf8")) as unknown;
  expect(missing(then, now)).toEqual([]);
});

it("whatever the pages name of the code can be imported", () => {
  const source = readdirSync("src", { recursive: true, encoding: "utf8" }).filter((file) => file.endsWith(".ts"));
  const text = source.map((file) => readFileSync(join("src", file), "utf8")).join("\n");
  const declared = new Set(
    [...text.matchAll(/^export (?:abstract )?(?:class|function|interface|type) (\w+)/gm)].map(second),
  );
  const importable = new Set(Object.values((now as { exports: Record<string, string[]> }).exports).flat());
  // The map of the house names what is inside, and the pages of the API name members and the types in signatures.
  const pages = readdirSync("docs", { recursive: true, encoding: "utf8" }).filter(
    (file) => file.endsWith(".md") && !/(architecture|decisions)\.md$|\bapi[\\/]/.test(file),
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

/** Names of lists that another has not, each with its place. */
function missing(then: unknown, now: unknown, place = ""): string[] {
  if (Array.isArray(then)) {
    const names = new Set(Array.isArray(now) ? now : []);
    return then.filter((name) => !names.has(name)).map((name) => `${place} ${String(name)}`);
  }
  return Object.entries(then as Record<string, unknown>).flatMap(([key, value]) =>
    missing(value, (now as Record<string, unknown> | undefined)?.[key], `${place} ${key}`),
  );
}
