// The examples of docs/guides/tests.md, and the other forms of code that the page names.
import { spawn, spawnSync } from "node:child_process";
import { once, type EventEmitter } from "node:events";
import { mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { createRequire } from "node:module";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { testFolder } from "../e2e/run-cli.ts";
import { IS_SUPPORTED } from "../hosts/threaded/installed.ts";
import { installCopy } from "./installed-copy.ts";
import { snippetsOf } from "./snippets.ts";

/** The package has no types. */
type WebSocket = EventEmitter & { send(text: string): void; close(): void };
const WebSocket = createRequire(import.meta.url)("ws") as new (url: string) => WebSocket;

const folder = testFolder();
const snippets = snippetsOf("docs/guides/tests.md");
const env = { PATH: process.env["PATH"] ?? "", NO_COLOR: "1" };

beforeAll(() => {
  installCopy(folder.path);
  for (const name of ["vitest", "@vitest"])
    symlinkSync(resolve("node_modules", name), join(folder.path, "node_modules", name));
  folder.write("package.json", '{ "type": "module" }');
  for (const { file, text } of snippets) if (file !== undefined) folder.write(file, text);
});

describe("coverage", () => {
  /** The statements `"never"` and `"else"` do not run, and all others do. */
  const body = (type: string): string => `
function used(flag${type})${type} {
  if (flag) return basename("a/yes");
  return "never";
}
function unused()${type} {
  return "never";
}
const pick = (flag${type}) => { if (basename(flag)) { return "then"; } return "else"; };
`;
  const ESM = 'import { basename } from "node:path";';
  const START = 'setTimeout(() => pick(used("x")), 100);\n';
  const program = (
    name: string,
  ): string => `${ESM} import { defineProgram, defineScenario } from "faultline";${body(": string")}
const program = defineProgram("${name}", ({ observer }) => observer.state("word", pick(used("x"))));
export default defineScenario({ name: "${name}", nodes: [{ program }], duration: "1s" });`;
  const FILES: Readonly<Record<string, string>> = {
    "esm.mjs": `${ESM}${body("")}export let count = 0;\ncount++;\n${START}`,
    "common.cjs": `const { basename } = require("node:path");${body("")}${START}`,
    "esm.ts": `${ESM}${body(": string")}${START}`,
    "common.cts": `${ESM}${body(": string")}${START}`,
    "both.ts": `${ESM}${body(": string")}export { pick };\nif (process.env["IS_NODE"]) used("x");\n`,
    "imported.ts": program("imported"),
    "by-path.ts": program("by-path"),
  };

  interface FileCoverage {
    readonly statementMap: Record<string, { start: { line: number; column: number } }>;
    readonly s: Record<string, number>;
  }
  let coverage: Record<string, FileCoverage> = {};

  beforeAll(() => {
    mkdirSync(join(folder.path, "app"));
    for (const [name, text] of Object.entries(FILES)) folder.write(`app/${name}`, text);
    const nodes = Object.keys(FILES)
      .slice(0, 5)
      .map((name, i) => ({ name: `app${i}`, run: `app/${name}`, env: { IS_NODE: "1" } }));
    folder.write(
      "forms.spec.ts",
      `import { simTest } from "faultline/vitest";
       import { pick } from "./app/both.ts";
       import imported from "./app/imported.ts";
       pick("x");
       simTest("imported", imported);
       simTest("by path", "app/by-path.ts");
       simTest("files", ${JSON.stringify({ name: "files", nodes, duration: "1s" })});`,
    );
    const shown = snippets
      .find(({ text }) => text.includes("--coverage"))!
      .text.trim()
      .split(" ")
      .slice(2);
    const more = [
      "forms.spec.ts",
      "--root=.",
      "--coverage.include=app/*",
      "--coverage.reporter=json",
      "--maxWorkers=1",
    ];
    const args = [resolve("node_modules/vitest/vitest.mjs"), ...shown, ...more];
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: folder.path, encoding: "utf8", env });
    expect(status, stdout + stderr).toBe(0);
    coverage = JSON.parse(readFileSync(join(folder.path, "coverage/coverage-final.json"), "utf8")) as typeof coverage;
  }, 120_000);

  function listUncovered(file: string): string[] {
    const lines = readFileSync(join(folder.path, file), "utf8").split("\n");
    const { statementMap, s } = Object.entries(coverage).find(([path]) => path.endsWith(`/${file}`))![1];
    return Object.entries(statementMap)
      .filter(([id]) => s[id] === 0)
      .map(([, { start }]) => `${start.line}: ${lines[start.line - 1]!.slice(start.column).split(";")[0]!}`);
  }

  it("marks the line that the page names", () => {
    expect(listUncovered("ticker.mjs")).toEqual(['8: console.log("still here")']);
  });

  it.each(Object.keys(FILES))("marks the statements of %s that never ran", (name) => {
    expect(listUncovered(`app/${name}`)).toEqual(['4: return "never"', '7: return "never"', '9: return "else"']);
  });
});

describe("a breakpoint", () => {
  /** Longer than the limit of an event in these scenarios, which is 1.35 s. */
  const HOLD_MS = 2_000;
  const LIMITS = "limits: { cpuPerEvent: 1s }\n";
  const CLI = "node_modules/faultline/dist/cli/start.js";

  /** Runs a scenario, and holds its third breakpoint. @returns the value of `tick` at each breakpoint. */
  async function debug(flags: readonly string[], scenario: string): Promise<unknown[]> {
    const child = spawn(process.execPath, [...flags, CLI, "run", scenario, "--no-report"], { cwd: folder.path, env });
    onTestFinished(() => void child.kill("SIGKILL"));
    const exited = once(child, "exit");
    const ticks: unknown[] = [];
    let isLate = false;
    let socket: WebSocket | undefined;
    const send = (id: number, method: string, params = {}): void =>
      socket?.send(JSON.stringify({ id, method, params }));
    const onMessage = async (bytes: Buffer): Promise<void> => {
      const { id, method, params, result } = JSON.parse(bytes.toString()) as {
        id?: number;
        method?: string;
        params: { reason: string; callFrames: { callFrameId: string }[] };
        result: { result: { value?: unknown } };
      };
      if (method === "Debugger.paused")
        send(2, "Debugger.evaluateOnCallFrame", { callFrameId: params.callFrames[0]!.callFrameId, expression: "tick" });
      if (id === 3 && isLate) child.kill("SIGUSR2");
      if (id !== 2) return;
      if (result.result.value !== undefined && ticks.push(result.result.value) === 3) await sleep(HOLD_MS);
      send(1, "Debugger.resume");
    };
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      if (text.includes("Waiting for the debugger to disconnect")) socket?.close();
      if (text.includes("ready for a debugger")) isLate = child.kill("SIGUSR1");
      const [url] = /ws:\/\/127\.0\.0\.1\S+/.exec(text) ?? [];
      if (url === undefined || socket !== undefined) return;
      socket = new WebSocket(url).on("message", (bytes: Buffer) => void onMessage(bytes));
      socket.on("open", () => {
        send(3, "Debugger.enable");
        send(1, "Runtime.runIfWaitingForDebugger");
      });
    });
    child.stdout.resume();
    expect((await exited)[0]).toBe(0);
    return ticks;
  }

  it("can be held beyond the limit of an event, also beside a command", async () => {
    const command = ', { name: other, command: [sh, -c, "while sleep 1; do :; done"] }';
    const text = readFileSync(join(folder.path, "ticker.yaml"), "utf8").replace(
      "}]",
      `}${IS_SUPPORTED ? command : ""}]`,
    );
    folder.write("held.yaml", text + LIMITS);
    expect(await debug(["--inspect-brk=127.0.0.1:0"], "held.yaml")).toEqual([1, 2, 3, 4, 5]);
  });

  it("can be held by a debugger that is attached after the start", async () => {
    folder.write(
      "late.ts",
      `import { defineScenario } from "faultline";
       const alive = setInterval(() => {}, 1000);
       await new Promise((resolve) => {
         process.once("SIGUSR2", resolve);
         console.error("ready for a debugger");
       });
       clearInterval(alive);
       export default defineScenario({ name: "late", nodes: [{ run: "./ticker.mjs" }], limits: { cpuPerEvent: "1s" }, duration: "5s" });`,
    );
    expect(await debug(["--inspect-port=127.0.0.1:0"], "late.ts")).toEqual([1, 2, 3, 4, 5]);
  });
});
