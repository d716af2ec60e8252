// A doc comment cannot take its default from the code, so this test compares the two.
import { globSync } from "node:fs";
import { dirname } from "node:path/posix";
import { expect, it } from "vitest";
import { readText } from "../read-text.mjs";

const NUMBER = String.raw`\d(?:[\d_]|,(?=\d{3}))*(?:\.\d+)?`;
/** A comment with "Default 1,000.", and the option that follows it. */
const STATED = new RegExp(
  String.raw`[Dd]efault:? (${NUMBER})(?: ms)?[.;,](?!\d)(?:(?!\*/)[^])*\*/\s+readonly (\w+)`,
  "g",
);
/** `ttlMs = 5_000`, `ttlMs ?? TTL_MS`, `ttlMs: 5_000` or `ttlMs: ttl = 5_000`. */
const GIVEN = new RegExp(
  String.raw`(\w+)(?:: \w+ =|:| =| \?\?) (?:(${NUMBER})(?: \* (${NUMBER}))?|([A-Z][A-Z_]+))\b`,
  "g",
);
/** Options that the code passes on under another name. */
const PASSED_AS: Readonly<Record<string, string>> = { syncIntervalMs: "intervalMs" };

const toNumber = (text: string): number => Number(text.replace(/[_,]/g, ""));
const sources = globSync("src/{components,ports,live,programs}/**/*.ts").map((path) => ({
  path,
  text: readText(path),
}));
const given = sources.flatMap(({ path, text }) =>
  [...text.matchAll(GIVEN)].map(([, name, literal = "0", factor = "1", constant]) => ({
    path,
    name,
    constant,
    value: toNumber(literal) * toNumber(factor),
  })),
);

/** The numbers that the code gives a name: in the folder of this file, or else wherever it is passed on to. */
function findValues(path: string, name: string): number[] {
  const all = given.filter((one) => one.name === name);
  const near = all.filter((one) => dirname(one.path) === dirname(path));
  return (near.length > 0 ? near : all).flatMap((one) =>
    one.constant === undefined ? one.value : findValues(one.path, one.constant),
  );
}

it("each number that the comment of an option calls its default is that of the code", () => {
  const stated = sources.flatMap(({ path, text }) =>
    [...text.matchAll(STATED)].map(([, number = "", name = ""]) => ({ path, name, value: toNumber(number) })),
  );
  expect(stated.length).toBeGreaterThan(60);
  // A default of 0 is mostly the absence of a value.
  const wrong = stated.filter(
    ({ path, name, value }) => value !== 0 && !findValues(path, PASSED_AS[name] ?? name).includes(value),
  );
  expect(wrong.map(({ path, name, value }) => `${path}: ${name} ${value}`)).toEqual([]);
});
