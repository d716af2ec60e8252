import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { KernelError } from "../../../../src/sim/kernel/kernel-error.ts";
import { HostedWorld, programFiles } from "./hosted-world.ts";

async function failure(text: string): Promise<KernelError> {
  const world = new HostedWorld(join(programFiles({ "main.js": text }), "main.js"));
  return world.run(10).then(
    () => Promise.reject(new Error("The run went on.")),
    (error: unknown) => error as KernelError,
  );
}

describe("what a simulated machine cannot do", () => {
  it.each([
    [`require("child_process").spawn("ls")`, "node:child_process.spawn", "on another node"],
    [`new (require("worker_threads").Worker)("./x.js")`, "new node:worker_threads.Worker", "one thread"],
    [`require("cluster").fork()`, "node:cluster.fork", "`count`"],
    [`process.dlopen({ exports: {} }, "x.node")`, "process.dlopen", "WebAssembly"],
    [`require("node:repl").start()`, "node:repl.start", "do not support it"],
  ])("%s ends the run with its name, place and a way out", async (call, api, wayOut) => {
    const { message, facts } = await failure(`const first = 1;\n${call};`);
    expect(message).toBe(`Node "n1" called ${api} at 0 µs.`);
    expect(facts["stack"]).toContain(wayOut);
    expect(facts["stack"]).toMatch(/main\.js:2:\d+/);
  });

  it("loads no native add-on, which a package may do without", async () => {
    const folder = programFiles({
      "main.js": `
        try { require("./fast.node"); } catch (error) { console.log(error.code, error.message); }
        require("./fast.node");
      `,
      "fast.node": "",
    });
    const world = await new HostedWorld(join(folder, "main.js")).run(10);
    expect(world.printed).toEqual([expect.stringMatching(/ERR_DLOPEN_FAILED .*fast\.node is a native add-on/)]);
    expect(world.cluster.errors[0]?.error.stack).toContain("main.js:3:9");
  });
});
