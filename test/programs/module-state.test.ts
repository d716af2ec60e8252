import { globSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";

/** Variables, and collections that start empty. */
const STATE =
  /^(?:export )?(?:let (\w+)|const (\w+)(?::[^=]+)? = (?:new (?!Text|RegExp)[\w.]+(?:<.*>)?\(\);|\[\];|\{\};))/gm;

it("production code keeps no process-wide cache", () => {
  const found = globSync("src/{components,ports,live,programs}/**/*.ts", {
    exclude: ["src/programs/{lua,redis}/**"],
  }).flatMap((file) =>
    [...readFileSync(file, "utf8").matchAll(STATE)].map(([, variable, constant]) => `${file} ${variable ?? constant}`),
  );
  expect(found.sort()).toEqual([
    // Belong to each pool, and end with it.
    "src/components/lock/postgres/backend-budget.ts budgets",
    "src/components/lock/postgres/pools.ts watchedPools",
    // Belongs to each election, and ends with it.
    "src/components/split-brain/start-watch.ts unfenced",
    // The folders and files that this process owns.
    "src/live/data-dir.ts taken",
    // The source text of another process.
    "src/live/process-watchdog.ts rest",
    "src/live/process-watchdog.ts timer",
    "src/live/process-watchdog.ts until",
    "src/live/sqlite-owner.ts open",
    // Belongs to each class, and ends with it.
    "src/ports/content.ts hidingClasses",
    // Belongs to each transport, and ends with it.
    "src/programs/rpc/rpc.ts NAMES",
  ]);
});
