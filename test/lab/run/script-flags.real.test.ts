import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";
import { listScriptFlags } from "../../../src/lab/run/script-flags.ts";
import { testFolder } from "../../e2e/run-cli.ts";

const folder = testFolder();

it("runs a TypeScript script in a folder without packages", () => {
  // Node.js cannot run an enum without the loader.
  const script = folder.write("script.ts", "enum Answer { Yes = 42 }\nconsole.log(Answer.Yes + '');\n");
  const options = { cwd: folder.path, encoding: "utf8" } as const;
  const { stdout, stderr } = spawnSync(process.execPath, [...listScriptFlags(script), script], options);
  expect(stdout, stderr).toBe("42\n");
});

it("adds nothing for a built script", () => {
  expect(listScriptFlags("worker.js")).toEqual([]);
});
