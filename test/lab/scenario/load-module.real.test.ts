import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { loadModule } from "../../../src/lab/scenario/load-module.ts";
import { ScenarioError } from "../../../src/lab/scenario/problems.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-module-"));
afterAll(() => {
  rmSync(folder, { recursive: true });
});

let files = 0;

function load(text: string): ReturnType<typeof loadModule> {
  const path = join(folder, `file-${String(files++)}.ts`);
  writeFileSync(path, text);
  // Only a loop is worth a short limit: on a busy machine, to compile any file may take that long.
  const patienceMs = text.includes("for (;;)") ? 800 : undefined;
  return loadModule({ path, modules: {}, isNew: false, isKept: false, patienceMs });
}

/** What is said of a file, with the line. */
async function refusalOf(text: string): Promise<string> {
  const error: unknown = await load(text).catch((thrown: unknown) => thrown);
  if (!(error instanceof ScenarioError)) throw new Error("The file was taken.", { cause: error });
  return error.problems.map(({ line, message }) => `${String(line)}: ${message}`).join("\n");
}

describe("running a file of code", () => {
  it.each([
    ["waits for ever", "export default 1;\nawait new Promise(() => {});", /^2: The file awaits a promise/],
    ["never lets go", "export default 1;\nlet n = 0;\nfor (;;) n++;", /^3: The file has blocked the process for 0.8 s/],
    ["never lets go later", "process.nextTick(() => {\n  for (;;);\n});", /^2: The file has blocked the process/],
    [
      "has more loops waiting",
      "for (const _ of [1, 2, 3]) process.nextTick(() => {\n  for (;;);\n});",
      /^2: The file has blocked the process/,
    ],
    [
      "reaches its loop after the first look, as on a busy machine",
      "process.nextTick(Atomics.wait, new Int32Array(new SharedArrayBuffer(4)), 0, 0, 400);\nprocess.nextTick(() => {\n  for (;;);\n});",
      /^3: The file has blocked the process/,
    ],
    [
      "ends the process",
      "export default 1;\n\nprocess.exit(0);",
      /^3: The file called process.exit .* process.exit\(0\)/,
    ],
    ["ends it and goes on", "try {\n  process.exit();\n} catch {}", /^2: The file called process.exit/],
    [
      "rejects a promise",
      'let n = 1;\nvoid Promise.reject(new Error("later"));',
      /^2: The file did not handle a rejected promise: Error: later/,
    ],
    ["throws", 'export {};\nthrow new Error("now");', /^2: The file failed with an error: Error: now/],
    [
      "throws later",
      'setTimeout(() => {\n  throw new Error("a");\n});\nawait new Promise(() => {});',
      /^2: .* Error: a/,
    ],
    ["leaves a timer open", "let n = 0;\nsetInterval(() => n++, 1_000);", /^2: The file leaves a timer .* open/],
    [
      "leaves a server open",
      'import { createServer } from "node:net";\ncreateServer().listen(0);',
      /^2: .* a server open/,
    ],
  ])("refuses one that %s, with the line", async (_, text, expected) => {
    expect(await refusalOf(text)).toMatch(expected);
  });

  it("gives what a file exports, whatever it awaits and closes", async () => {
    const text = `import { createServer } from "node:net";
const server = createServer().listen(0);
await new Promise((resolve) => setTimeout(resolve, 5));
server.close();
setTimeout(() => undefined, 60_000).unref();
export default "good";`;
    expect(await load(text)).toMatchObject({ default: "good" });
  });

  it("leaves the process as it was", async () => {
    const before = [
      process.exit,
      ...process.listeners("unhandledRejection"),
      ...process.listeners("uncaughtException"),
    ];
    await refusalOf("process.exit();");
    await refusalOf("for (;;);");
    const after = [process.exit, ...process.listeners("unhandledRejection"), ...process.listeners("uncaughtException")];
    expect(after).toEqual(before);
    expect(process.hasUncaughtExceptionCaptureCallback()).toBe(false);
  });
});
