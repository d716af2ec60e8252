import { tmpdir } from "node:os";
import { NEW_REPOSITORY } from "../../../src/adopt/init/repository-place.ts";
import { createExamples } from "../../../src/adopt/init/templates.ts";
import { planWorkflowSetup } from "../../../src/adopt/init/workflow-setup.ts";

/** Files that `faultline init` writes beside `package.json` in an empty folder. */
export const TEMPLATES = createExamples({
  runner: "vitest",
  hasTsconfig: false,
  manager: "npm",
  preparation: [...planWorkflowSetup(tmpdir(), [], NEW_REPOSITORY).steps, "npm install --no-audit --no-fund"],
  hasOnlyOurTests: true,
  place: NEW_REPOSITORY,
});
