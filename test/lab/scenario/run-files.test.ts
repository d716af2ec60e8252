import { join, resolve } from "node:path";
import { describe, expect, it } from "vitest";
import { withRunFor, withRunFrom } from "../../../src/lab/scenario/run-files.ts";

const scenario = (run: string, cwd?: string): object => ({
  name: "one",
  nodes: [{ program: "redis" }, { run, ...(cwd === undefined ? {} : { cwd }) }],
});

describe("the file that nodes run", () => {
  it.each([
    ["./worker.js", "./scenarios/worker.js"],
    ["../dist/worker.js", "./dist/worker.js"],
    ["../../worker.js", "../worker.js"],
    [resolve("worker.js"), resolve("worker.js")],
  ])("is named from the scenario's folder in a file, and from the working directory in data: %s", (inFile, inData) => {
    expect(withRunFrom("scenarios", scenario(inFile, "."))).toEqual(scenario(inData, "./scenarios"));
    expect(withRunFor("scenarios", scenario(inData), new Map())).toEqual(scenario(inFile));
    const elsewhere = join("reports", "shrunk");
    expect(withRunFrom(elsewhere, withRunFor(elsewhere, scenario(inData), new Map()))).toEqual(scenario(inData));
  });

  it("leaves alone what is no scenario, and what is not right in one", () => {
    for (const odd of [undefined, null, 1, "text", { nodes: 3 }, { nodes: [null, 4, { run: 5 }, { run: "" }] }])
      expect(withRunFrom("a", odd)).toEqual(odd);
  });
});
