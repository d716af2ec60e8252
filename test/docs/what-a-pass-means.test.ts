import { expect, it } from "vitest";
import { parse } from "yaml";
import { createCatalog } from "../../src/catalog/catalog.ts";
import { checkScenario } from "../../src/lab/scenario/validate.ts";
import { readText } from "../read-text.mjs";

const SERVICE = {
  name: "service",
  nodes: [
    { name: "api", run: "./api.js", count: 2, observe: { "role=leader": "^leading" } },
    { name: "db", program: "postgres" },
    { name: "pay", program: "http-stub" },
  ],
  workload: [{ kind: "http", target: "http://api", steps: [{ request: "POST /orders" }] }],
};

const rows = readText("docs/reference/what-a-pass-means.md")
  .split("## Each kind of bug")[1]!
  .split("\n")
  .filter((line) => line.startsWith("|"))
  .map((line) => line.split("|").map((cell) => cell.trim()));

it.each([...new Set(rows.flatMap((cells) => /^`(.*)`$/.exec(cells[3]!)?.[1] ?? []))])("a scenario takes %s", (line) => {
  const { problems } = checkScenario({ ...SERVICE, ...(parse(line) as object) }, createCatalog(), "file");
  expect(problems.filter(({ code }) => code !== "SCENARIO_RUN_FILE")).toEqual([]);
});

it("the table names only rules that exist", () => {
  const names = rows.flatMap((cells) => cells[2]!.replace(/, (in|with) .*/, "").match(/`[^`]+`/g) ?? []);
  const reference = readText("docs/reference/checks.md");
  expect(names).toContain("`work-resumes`");
  expect(names.filter((name) => !reference.includes(`#### ${name}`))).toEqual([]);
});
