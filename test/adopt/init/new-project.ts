import { NEW_REPOSITORY } from "../../../src/adopt/init/repository-place.ts";
import { createExamples } from "../../../src/adopt/init/templates.ts";

/** Files that `faultline init` writes beside `package.json` in an empty folder. */
export const TEMPLATES = createExamples({
  runner: "vitest",
  hasTsconfig: false,
  preparation: ["npm install --no-audit --no-fund"],
  hasOnlyOurTests: true,
  place: NEW_REPOSITORY,
});
