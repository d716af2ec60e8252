import { globSync } from "node:fs";
import { expect, it } from "vitest";
import { formatHelp, formatVerbHelp } from "../../src/cli/help.ts";
import { VERBS } from "../../src/cli/verbs.ts";
import { readText } from "../read-text.mjs";

/** Words that users must not meet, each with the one term for the same thing. */
const REPLACED: readonly (readonly [old: RegExp, term: string])[] = [
  [/virtual\s+(time|clock|second)/, "simulated time"],
  [/processor\s+(time|second|minute)/, "CPU time"],
  [/named\s+servers?|servers?\s+with\s+threads/, "real server"],
  [/excus/, "tolerated"],
  [/rules?\s+(holds?|held|(is|are|was|were)\s+broken)\b|(breaks?|broke)\s+(a|the|no|its)\s+rule\b/, "passes, fails"],
  [/survey|discovery/, "baseline"],
  [/(?<!call\s)sites?\s+(for|of|and)\s+(a\s+)?faults?|fault\s+sites?|\d\s+(more\s+)?sites\b/, "injection point"],
  [/episode/, "group of faults"],
  [/strikes?\b|struck|striking/, "inject"],
  [/harsh/, "severe"],
  [/own\s+interfaces/, "ports"],
  [/probers?\b/, "probe"],
  [/(all|each)\s+processor/, "CPU core"],
  [/recorded\s+events?/, "event"],
];

/** Keys, JSON fields and file names are public, and keep their words. */
function withoutNames(text: string): string {
  return text.replace(/```\w*\n/g, "").replace(/`[^`\n]*`|\]\([^)]*\)/g, "");
}

function findOldTerms(text: string): string[] {
  const prose = withoutNames(text);
  return REPLACED.flatMap(([old, term]) =>
    [...prose.matchAll(new RegExp(`\\b(?:${old.source}).{0,30}`, "gi"))].map(([found]) => `"${found}": say ${term}`),
  );
}

it("finds an old term in prose, and not in a name", () => {
  expect(findOldTerms("It takes 2 s of virtual\ntime")).toEqual(['"virtual\ntime": say simulated time']);
  expect(findOldTerms("The field `survey` of [a run](survey.md)")).toEqual([]);
});

it("has one term for each thing in the help and in the JSON Schema", () => {
  const help = [formatHelp(), ...VERBS.map((verb) => formatVerbHelp(verb, 100))];
  const descriptions = readText("schema/scenario.json").match(/"description": ".*/g) ?? [];
  expect(descriptions.length).toBeGreaterThan(100);
  expect(findOldTerms([...help, ...descriptions].join("\n"))).toEqual([]);
});

it("has one term for each thing in the manual", () => {
  const found = globSync(["README.md", "docs/**/*.md"]).flatMap((path) =>
    findOldTerms(readText(path)).map((use) => `${path}: ${use}`),
  );
  expect(found).toEqual([]);
});
