import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { HostedWorld, programFiles } from "../sim/node/loader/hosted-world.ts";
import { FILE_SCRIPTS, PRELUDE } from "./file-scripts.ts";
import { PROCESS_SCRIPTS } from "./process-scripts.ts";

it.each(Object.entries({ ...FILE_SCRIPTS, ...PROCESS_SCRIPTS }))(
  "prints the same on a simulated machine: %s",
  async (_name, steps) => {
    const source = `${PRELUDE}\n(async () => {\n${steps.map((step) => `await say(() => (${step}));`).join("\n")}\n})();`;
    const folder = programFiles({ "main.cjs": source, "old/a.txt": "a", "old/sub/b.txt": "b" });
    // The simulation runs first: it must leave the real files as they are.
    const world = await new HostedWorld(join(folder, "main.cjs")).run(10_000);
    const { stdout } = await promisify(execFile)(process.execPath, ["main.cjs"], { cwd: folder });
    const label = (line: string, index: number): string => `${steps[index]?.slice(0, 60) ?? ""} => ${line}`;
    const simulated = world.printed.map((line) => line.replace(/^\S+ n1 /, "")).filter((line) => !line.startsWith("!"));
    expect(simulated).toHaveLength(steps.length);
    expect(simulated.map(label)).toEqual(stdout.trimEnd().split("\n").map(label));
  },
);
