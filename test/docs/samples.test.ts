import { existsSync, readdirSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import type { RunResult } from "../../src/results/result.ts";
import { readText } from "../read-text.mjs";

const SAMPLES = "reports/samples";
const names = readdirSync(SAMPLES);
const FAILING = [
  "stalled",
  "restarted",
  "one-worker",
  "lock-twice",
  "lost-writes",
  "promoted-at-once",
  "etcd-lost-write",
  "sentinel-async",
  "postgres-repeatable-read",
];

const gallery = readText("docs/showcase/gallery.md");

// Made by `npm run samples`; whether they are the newest is for people to say, since every change of a program moves them.
describe.each(names)("the sample report %s", (name) => {
  const folder = `${SAMPLES}/${name}`;
  const result = JSON.parse(readText(`${folder}/result.json`)) as RunResult;

  it("is a run of the scenario and the seed that the gallery names, and ends as it should", () => {
    const [outcome, exitCode] = FAILING.includes(name) ? ["violated", 1] : ["holds", 0];
    expect(result).toMatchObject({ scenarioName: name, seed: "7", outcome, exitCode });
    const path = result.source?.path ?? "";
    expect(existsSync(path)).toBe(true);
    expect(gallery).toContain(`faultline run ${path} --seed 7`);
  });

  it("has the page and the overview of that very run", () => {
    const page = readText(`${folder}/timeline.html`);
    expect(page.replaceAll(" ", "")).toContain(result.digest);
    expect(readText(`${folder}/overview.svg`)).toContain("<svg");
  });

  it("has a picture, 1400 px wide, that a page can carry", () => {
    const picture = readFileSync(`${folder}/timeline.png`);
    expect(picture.readUInt32BE(16)).toBe(1_400);
    expect(picture.length).toBeLessThan(400_000);
  });
});

describe("the gallery", () => {
  it("shows every sample, and only what is there", () => {
    const shown = [...gallery.matchAll(/\]\(\.\.\/\.\.\/(reports\/samples\/[^)]+)\)/g)].map(([, path]) => path ?? "");
    expect(shown.filter((path) => !existsSync(path))).toEqual([]);
    for (const name of names) expect(shown).toContain(`${SAMPLES}/${name}/timeline.png`);
  });

  it("begins with the run of the README's first command", () => {
    const command = /faultline (run .*)`/.exec(gallery)?.[1];
    expect(readText("README.md")).toContain("```sh\nnpm run demo\nnpm test\n```");
    expect(readText("package.json")).toContain(`"demo": "npm ci && node dist/cli/main.js ${command}"`);
  });
});
