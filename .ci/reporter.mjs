// A reporter for Vitest. It appends a line of JSON for each test file to the file that TEST_RESULTS names.
import { appendFileSync } from "node:fs";
import { relative } from "node:path";

const describeErrors = (errors = []) => errors.map((error) => error.stack ?? error.message).join("\n");

function describeTest(test) {
  const { state, errors } = test.result();
  const wall = (test.diagnostic()?.duration ?? 0) / 1_000;
  // A test that passed at a retry keeps the errors of its earlier attempts.
  return { name: test.fullName, state, wall, cpu: test.meta().cpu ?? 0, error: describeErrors(errors) };
}

export default class ResultReporter {
  // The tests that a test starts must not write to the same file.
  #path = process.env.TEST_RESULTS;

  constructor() {
    delete process.env.TEST_RESULTS;
  }

  onTestModuleEnd(module) {
    const { setupDuration, collectDuration, duration } = module.diagnostic();
    const result = {
      file: relative(".", module.moduleId),
      wall: (setupDuration + collectDuration + duration) / 1_000,
      cpu: module.meta().cpu ?? 0,
      // Errors of the import and of hooks.
      error: describeErrors([module, ...module.children.allSuites()].flatMap((suite) => suite.errors())),
      tests: Array.from(module.children.allTests(), describeTest),
    };
    appendFileSync(this.#path, `${JSON.stringify(result)}\n`);
  }
}
