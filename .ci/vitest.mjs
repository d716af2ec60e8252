// `node .ci/vitest.mjs BATCH` runs the tests in the JSON file BATCH. Vitest's command line takes only one pattern for all files.
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { BaseSequencer, createVitest } from "vitest/node";

const { project, isAlone, files } = JSON.parse(readFileSync(process.argv[2], "utf8"));

class GivenOrder extends BaseSequencer {
  async sort(specifications) {
    return specifications;
  }
}

// As Vitest's command line does.
process.env.TEST = process.env.VITEST = "true";
process.env.NODE_ENV ??= "test";

const vitest = await createVitest({
  watch: false,
  project: [project],
  reporters: ["default", "./.ci/reporter.mjs"],
  sequence: { sequencer: GivenOrder },
  ...(isAlone ? { maxWorkers: 1 } : {}),
});
await vitest.standalone();
const specifications = files.map(({ file, pattern }) =>
  vitest.getProjectByName(project).createSpecification(resolve(file), { testNamePattern: new RegExp(pattern) }),
);
await vitest.runTestSpecifications(specifications);
await vitest.exit();
