import { availableParallelism } from "node:os";
import { defineConfig, type TestProjectInlineConfiguration } from "vitest/config";
import { builtModules } from "./test/built-modules.ts";

type ProjectConfig = NonNullable<TestProjectInlineConfiguration["test"]>;

// Not part of `npm test`: what is slower, and able to fail for reasons that are not ours.

/** Processes, browsers, and long runs. */
const REAL = [
  // Test runs within tests.
  "test/docs/testing-page.test.ts",
  // The action and its shell script, each call a process.
  "test/docs/ci.test.ts",
  // Every command, on a service with PostgreSQL.
  "test/lab/secrets/upload.test.ts",
  // Every command of the pages, each a process.
  "test/docs/commands.test.ts",
  // Both tutorials, from the packed package.
  "test/docs/tutorials.test.ts",
  // Programs of the pages, compiled and run.
  "test/docs/{components,database,receipts}.test.ts",
  "test/e2e/browser*.test.ts",
  "test/e2e/cli-fleet.test.ts",
  // The compiler and the linter, over what the pages and the rules of the house say.
  "test/docs/snippets.test.ts",
  "test/lint-bans.test.ts",
  // Whole incidents, each played several times.
  "test/lab/run/replicated-incidents.test.ts",
  "test/lab/run/faulty-disks.test.ts",
  // Dozens of services under faults.
  "test/lab/calls/causes.test.ts",
  // Each case is a search for pairs.
  "test/lab/serial/{serializable,*.real}.test.ts",
  // A hundred nodes.
  "test/system/programs/large-group.test.ts",
  // Long searches, and pages of whole incidents.
  "test/system/raft/{raft-chaos,log-compaction}.test.ts",
  "test/lab/report/{build-diff,write-report,service-page}.test.ts",
  "test/history/search.test.ts",
  "test/lab/search/own-faults.test.ts",
  "test/system/circuit-breaker/breaker-model.test.ts",
  "test/system/lock/{forgetful-server,one-server-model}.test.ts",
  "test/sim/tcp/transfer.test.ts",
  "test/system/receipts/sync-property.test.ts",
  // Files that never end, each watched until it is refused.
  "test/lab/scenario/load-module.test.ts",
  "test/lab/run/spinning.test.ts",
  "test/sim/kernel/endless-promises.test.ts",
  // Pictures, each in a DOM of its own.
  "test/lab/report/{svg-overview,overview-thread}.test.ts",
  // Programs of a desktop.
  "test/e2e/cli-open.test.ts",
  // Sweeps of everyday programs.
  "test/e2e/examples.test.ts",
  // Programs of which each is run by node itself too.
  "test/e2e/hosted-as-node.test.ts",
  "test/e2e/hosted-heap.test.ts",
  "test/e2e/redis-clients.test.ts",
  "test/e2e/web-packages.test.ts",
  "test/e2e/runtime-packages.test.ts",
  // Real servers.
  "test/packs/*/*.real.test.ts",
  "test/lab/{origins,explain}/*.real.test.ts",
  "test/cli/record/*.real.test.ts",
  // Runs compared with runs in other processes.
  "test/e2e/cli-corpus.test.ts",
  "test/e2e/closed-runs.test.ts",
  "test/e2e/code-cache.test.ts",
  "test/e2e/cli-doctor.test.ts",
  // A process for each choice of runs, for each thing that is said of them, and for each way to be wrong.
  "test/e2e/cli-usage.test.ts",
  "test/e2e/start-up.test.ts",
  "test/e2e/cli-example.test.ts",
  "test/e2e/entry-points.test.ts",
  "test/e2e/cli-selection.test.ts",
  "test/e2e/cli-several.test.ts",
  "test/e2e/cli-own-faults.test.ts",
  "test/e2e/cli-run.test.ts",
  "test/e2e/cli-explore.test.ts",
  // Workers that are killed, disks that are full.
  "test/e2e/cli-sweep.test.ts",
  "test/e2e/cli-hardship.test.ts",
  "test/e2e/cli-memory.test.ts",
  "test/e2e/cli-watch.test.ts",
  "test/e2e/init-install.test.ts",
  "test/e2e/compose-schema.test.ts",
  "test/e2e/regress.test.ts",
  // Every module of the runtime: some change their process for good.
  "test/sim/node/patches/api-surface.test.ts",
  // Every command's help.
  "test/releases/surface.test.ts",
  // Programs of an earlier release, some on a real PostgreSQL.
  "test/releases/commands.test.ts",
];

/** The ports, and programs on them, on this very machine: heartbeats, leases and sockets that live by the clock, and mostly wait. */
const LIVE = [
  "test/contract/*.live.test.ts",
  "test/contract/live-cluster.test.ts",
  "test/integrations/bullmq/*.live.test.ts",
  "test/releases/*.live.test.ts",
  // The runtime's own sockets on this machine's loopback, compared with simulated ones.
  "test/differential/*.test.ts",
];

/** Time is judged: nothing runs beside them. */
const TIMED = ["test/e2e/browser-budgets.test.ts"];

/** How long a test may take where processes and browsers take part, ms: a bound on hangs, not on slowness. */
const HANG_MS = 180_000;

const shared: ProjectConfig = {
  setupFiles: ["test/setup.ts"],
  // Processes, not worker threads: the drain calls process._tickCallback and the escape traps patch the globals of the process.
  pool: "forks",
  // Bounds on hangs: a busy machine takes several times as long as a quiet one.
  testTimeout: 60_000,
  hookTimeout: 60_000,
};

export default defineConfig({
  test: {
    // Vitest's own choice leaves one of two processors idle.
    maxWorkers: Math.max(2, availableParallelism() - 1),
    projects: [
      // One process for many files: loading the sources anew for each of 170 files took a third of the time.
      {
        plugins: builtModules(import.meta.dirname),
        test: {
          ...shared,
          name: "unit",
          include: ["test/**/*.test.ts"],
          exclude: [...REAL, ...LIVE, ...TIMED],
          isolate: false,
          sequence: { groupOrder: 0 },
        },
      },
      {
        plugins: builtModules(import.meta.dirname),
        test: {
          ...shared,
          name: "real",
          include: REAL,
          exclude: TIMED,
          // Browsers and processes of a busy machine: what fails twice in a row fails.
          retry: 1,
          testTimeout: HANG_MS,
          hookTimeout: HANG_MS,
          sequence: { groupOrder: 1 },
        },
      },
      {
        plugins: builtModules(import.meta.dirname),
        test: {
          ...shared,
          name: "live",
          include: LIVE,
          // They wait more than they work.
          maxWorkers: 3,
          // A lease of a second is over on a machine that stood still for one: what fails three times in a row fails.
          retry: 2,
          testTimeout: HANG_MS,
          hookTimeout: HANG_MS,
          sequence: { groupOrder: 2 },
        },
      },
      // One file at a time, when all others are through.
      {
        plugins: builtModules(import.meta.dirname),
        test: {
          ...shared,
          name: "timed",
          include: TIMED,
          fileParallelism: false,
          testTimeout: HANG_MS,
          hookTimeout: HANG_MS,
          sequence: { groupOrder: 3 },
        },
      },
    ],
  },
});
