import { availableParallelism } from "node:os";
import { defineConfig, type TestProjectInlineConfiguration } from "vitest/config";
import { builtModules } from "./test/built-modules.ts";

type ProjectConfig = NonNullable<TestProjectInlineConfiguration["test"]>;

// The name of a test file decides its project. `npm test` runs the files that have none of these endings.

/** Runs whole scenarios or searches in the test's own process, and takes more than about a second. */
const SLOW = ["test/**/*.slow.test.ts"];
/** Starts processes, browsers or real servers. */
const REAL = ["test/**/*.real.test.ts"];
/** Uses the sockets and clocks of this machine, and mostly waits. It has real deadlines, so no other project runs beside it. */
const LIVE = ["test/**/*.live.test.ts"];
/** Judges real time, so nothing may run beside it. */
const TIMED = ["test/**/*.timed.test.ts"];

/** How long a test may take where processes and browsers take part, ms: a bound on hangs, not on slowness. */
const HANG_MS = 180_000;

const shared: ProjectConfig = {
  // Its entries keep the choice of `builtModules`, so a later run would mix sources and built modules.
  fsModuleCache: false,
  setupFiles: [".ci/measure-cpu.mjs", "test/setup.ts"],
  // Tests read what is printed, and the variable CI would colour it.
  env: { NO_COLOR: "1" },
  // Processes, not worker threads: the drain calls process._tickCallback and the escape traps patch the globals of the process.
  pool: "forks",
  // Bounds on hangs: a busy machine takes several times as long as a quiet one.
  testTimeout: 60_000,
  hookTimeout: 60_000,
};

function project(test: ProjectConfig): TestProjectInlineConfiguration {
  return { plugins: builtModules(import.meta.dirname), test: { ...shared, ...test } };
}

const patient: ProjectConfig = { testTimeout: HANG_MS, hookTimeout: HANG_MS };

export default defineConfig({
  test: {
    // Vitest's own choice leaves one of two processors idle.
    maxWorkers: Math.max(2, availableParallelism() - 1),
    globalSetup: ["test/run-folder.ts"],
    projects: [
      // These two use one process for many files, which loads the package once and keeps V8's optimised code.
      project({
        name: "unit",
        include: ["test/**/*.test.ts"],
        exclude: [...SLOW, ...REAL, ...LIVE, ...TIMED],
        isolate: false,
        sequence: { groupOrder: 0 },
      }),
      project({ ...patient, name: "slow", include: SLOW, isolate: false, sequence: { groupOrder: 1 } }),
      project({
        ...patient,
        name: "real",
        include: REAL,
        // They also wait for servers, browsers and the registry.
        maxWorkers: Math.max(3, availableParallelism() - 1),
        // Browsers and processes of a busy machine: what fails twice in a row fails.
        retry: 1,
        sequence: { groupOrder: 2 },
      }),
      project({
        ...patient,
        name: "live",
        include: LIVE,
        // They wait more than they work.
        maxWorkers: 3,
        // A lease of a second is over on a machine that hung for one: what fails three times in a row fails.
        retry: 2,
        sequence: { groupOrder: 3 },
      }),
      // One file at a time, when all others are through.
      project({ ...patient, name: "timed", include: TIMED, fileParallelism: false, sequence: { groupOrder: 4 } }),
    ],
  },
});
