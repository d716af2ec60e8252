// How `run` and `corpus` are reported. Each part is loaded when it is needed, so that a small run starts quickly.
import { maskRun } from "../catalog/find-secrets.ts";
import type { ReportedTest } from "./reporter.ts";
import type { CommandFormats } from "./reporters.ts";

export function maskTest(test: ReportedTest): ReportedTest {
  return test.kind === "suite" ? { ...test, sample: maskRun({ result: test.sample }).result } : maskRun(test);
}

export const RUN_FORMATS: CommandFormats<ReportedTest> = {
  async open(name, { isStdoutTaken, page }) {
    switch (name) {
      case "default":
      case "verbose": {
        const { StoryReporter } = await import("./console/story.ts");
        return new StoryReporter({ endsWithTally: !isStdoutTaken, page, isVerbose: name === "verbose" });
      }
      case "dot":
        return new (await import("./console/dot.ts")).DotReporter();
      case "json":
        return new (await import("./json.ts")).JsonReporter();
      case "jsonl":
        return new (await import("./json.ts")).JsonlReporter();
      case "csv":
        throw new RangeError("Only a sweep has the reporter csv.");
    }
  },

  mask: maskTest,

  async toTests(test) {
    if (test.kind === "suite") return { tests: [(await import("./results/from-suite.ts")).fromSuite(test)] };
    return { tests: [(await import("./results/from-run.ts")).fromRun(test)] };
  },
};
