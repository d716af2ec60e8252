// Programs read the JSON that Faultline writes, so no field of an earlier release may disappear from the same output of today.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { faultline, testFolder } from "../e2e/run-cli.ts";

const folder = testFolder();
const here = import.meta.dirname;

/** Their keys are data of the run, such as the names of files and nodes. */
const DATA = new Set(["scenario", "files", "excerpts", "roles", "facts", "value", "config", "spec"]);

/** The fields of a value, as paths. `which` says whether a field counts if every item of a list has it, or if any does. */
function listFields(value: unknown, which: "every" | "any", path = ""): string[] {
  if (typeof value !== "object" || value === null) return [];
  if (!Array.isArray(value))
    return Object.entries(value).flatMap(([key, inner]) => [
      `${path}.${key}`,
      ...(DATA.has(key) ? [] : listFields(inner, which, `${path}.${key}`)),
    ]);
  const ofItems = value.map((item) => listFields(item, which, `${path}[]`));
  const all = [...new Set(ofItems.flat())];
  return which === "any" ? all : all.filter((field) => ofItems.every((fields) => fields.includes(field)));
}

/** A list that is empty today cannot show the fields of its items. */
function listLostFields(then: unknown, now: unknown): string[] {
  const today = listFields(now, "any");
  const hasItems = (field: string) => today.some((one) => one.startsWith(field.slice(0, field.lastIndexOf("[]") + 1)));
  return listFields(then, "every").filter((field) => !today.includes(field) && hasItems(field));
}

const readJson = (...path: string[]) => JSON.parse(readFileSync(join(...path), "utf8")) as Record<string, unknown>;

/** Each stored run whose scenario is among the files of its release. */
const RUNS = readdirSync(here, { withFileTypes: true })
  .filter((entry) => entry.isDirectory())
  .flatMap(({ name: release }) => {
    const files = readdirSync(join(here, release), { recursive: true, encoding: "utf8" });
    return readdirSync(join(here, release, "runs")).flatMap((run) => {
      const stored = readJson(here, release, "runs", run, "result.json");
      const name = (stored["source"] as { path: string } | undefined)?.path.split("/").at(-1);
      const file = files.find((one) => one.split("/").at(-1) === name && !one.startsWith("runs"));
      return file === undefined ? [] : [{ release, run, stored, file: join(here, release, file) }];
    });
  });

it("has runs of every release to compare", () => {
  expect(new Set(RUNS.map(({ release }) => release)).size).toBe(6);
});

it.each(RUNS)("the result of $run still has every field that $release wrote", ({ stored, file }) => {
  const seed = String(stored["seed"]);
  faultline(folder.path, ["run", file, "--seed", seed]);
  const today = readJson(folder.path, "reports", `${String(stored["scenarioName"])}-${seed}`, "result.json");
  // Only a search knows from which file it shrank a finding.
  expect(listLostFields(stored, { shrunkFrom: "", ...today })).toEqual([]);
});

it("notices a field that is gone, at any depth", () => {
  const then = { explanation: { title: "x" }, faults: [{ id: "a", kind: "b" }], errors: [{ node: "n" }] };
  expect(listLostFields(then, { faults: [{ id: "a" }], errors: [] })).toEqual([
    ".explanation",
    ".explanation.title",
    ".faults[].kind",
  ]);
});
