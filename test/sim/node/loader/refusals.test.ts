import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { KernelError } from "../../../../src/sim/kernel/kernel-error.ts";
import { HostedWorld, output, programFiles } from "./hosted-world.ts";

async function failure(text: string, files = {}, env = {}): Promise<KernelError> {
  const world = new HostedWorld(join(programFiles({ "main.js": text, ...files }), "main.js"), { program: { env } });
  return world.run(10).then(
    () => Promise.reject(new Error("The run went on.")),
    (error: unknown) => error as KernelError,
  );
}

describe("what a simulated machine cannot do", () => {
  it.each([
    [`require("async_hooks").createHook({})`, "node:async_hooks.createHook", "AsyncLocalStorage"],
    [
      `try { new (require("worker_threads").Worker)("./x.js", { stdin: true }) } catch {}`,
      "new Worker with stdin",
      "postMessage",
    ],
    [`process.binding("fs").open("/")`, 'process.binding("fs").open', "newer version"],
    [
      `new (require("worker_threads").Worker)("", { eval: true }); Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)`,
      "Atomics.wait",
      "waitAsync",
    ],
    [`new (require("tls").TLSSocket)(new (require("net").Socket)())`, "new node:tls.TLSSocket", "tls.connect"],
    [`import("data:text/javascript,0").catch(() => {})`, "import of a data: URL", "into a file"],
    [`require("perf_hooks").timerify(() => {})`, "node:perf_hooks.timerify", "performance.now"],
    [`new (require("fs").Utf8Stream)({ fd: 1, periodicFlush: 1 })`, "new node:fs.Utf8Stream", "setInterval"],
    [`require("zlib").ZipEntry.createSync("a", Buffer.alloc(1))`, "node:zlib.ZipEntry.createSync", "ZIP"],
    [`new (require("zlib").ZipBuffer)()`, "new node:zlib.ZipBuffer", "ZIP"],
    [`require("dns").setServers(["127.0.0.1:53"])`, "node:dns.setServers with a server of the scenario", "names"],
    [`crypto.subtle.deriveBits("Argon2id").catch(() => {})`, "crypto.subtle.deriveBits with Argon2id", "synchronous"],
    [
      `require("crypto").generateKeyPairSync("ed25519").privateKey.export({ cipher: "aes-256-cbc" })`,
      "node:crypto.KeyObject.export",
      "salt",
    ],
    [`require("fs").writeFileSync("/tmp/a.wasm", ""); import("/tmp/a.wasm")`, "import of a .wasm file", "instantiate"],
    [
      `require("fs").writeFileSync("/tmp/a.mjs", 'import source a from "./a.wasm"'); import("/tmp/a.mjs")`,
      "import source",
      "compile",
    ],
    [`process.dlopen({ exports: {} }, "x.node")`, "process.dlopen", "WebAssembly"],
    [`require("node:repl").start()`, "node:repl.start", "do not support it"],
  ])("%s ends the run with its name, place and a way out", async (call, api, wayOut) => {
    const { message, facts } = await failure(`const first = 1;\n${call};`);
    expect(message).toBe(`Node "n1" called ${api} at 0 µs.`);
    expect(facts["stack"]).toContain(wayOut);
    expect(facts["stack"]).toMatch(/main\.js:2:\d+/);
  });

  it("names a notification that a blocked worker would miss", async () => {
    const source = `
      const cells = new Int32Array(new SharedArrayBuffer(4));
      const wait = 'Atomics.wait(require("worker_threads").workerData, 0, 0, 1000)';
      new (require("worker_threads").Worker)(wait, { eval: true, workerData: cells });
      setTimeout(() => Atomics.notify(cells, 0), 5);`;
    expect((await failure(source)).facts["api"]).toBe("Atomics.notify for a blocked worker");
  });

  it("names an option of NODE_OPTIONS that it would not apply", async () => {
    const { message } = await failure("", {}, { NODE_OPTIONS: "--no-warnings --unhandled-rejections=warn" });
    expect(message).toContain("node --unhandled-rejections");
  });
});

describe("a native add-on", () => {
  const PACKAGES = {
    "node_modules/plain/index.js": `const addon = require("./a.node"); addon.init(); exports.hash = () => addon.hash();`,
    "node_modules/plain/a.node": "",
    "node_modules/wrapped/index.js": `
      try { module.exports = require("./b.node"); } catch (cause) { throw new Error("No binding.", { cause }); }`,
    "node_modules/wrapped/b.node": "",
    "node_modules/checked/index.js": `const addon = require("./c.node");
      exports.hash = (size) => { require("assert")(size <= addon.BYTES_MAX); return addon.hash(size); };`,
    "node_modules/checked/c.node": "",
    "node_modules/early/index.js": `exports.key = require("checked").hash(32);`,
  };

  it("fails to load where the program has a fallback", async () => {
    const source = `try { require("plain"); } catch (error) { console.log(error.code); }`;
    expect(await output({ "main.js": source, ...PACKAGES })).toEqual(["ERR_DLOPEN_FAILED"]);
  });

  it.each([
    [
      "a framework's try, which is no fallback",
      `try { console.log(typeof require("./routes.js").hash); } catch {}`,
      "function",
    ],
    [
      "a try that is about that file",
      `try { const fast = require("./routes.js"); } catch { console.log("slow"); }`,
      "slow",
    ],
  ])("is loaded by a file of the project under %s", async (_name, source, printed) => {
    const files = { "main.js": source, "routes.js": `module.exports = require("plain");` };
    expect(await output({ ...files, ...PACKAGES })).toEqual([printed]);
  });

  it("is no obstacle while it is only loaded", async () => {
    const source = `import { hash } from "plain"; import wrapped from "wrapped"; console.log(typeof hash, typeof wrapped.Database);`;
    expect(await output({ "main.mjs": source, ...PACKAGES })).toEqual(["function function"]);
  });

  it.each([
    [`require("plain").hash()`, "native add-on plain.hash"],
    [`const { Database } = require("wrapped"); try { new Database(); } catch {}`, "native add-on wrapped.Database"],
    [`try { require("wrapped"); } finally {}`, "native add-on wrapped"],
    [`require("checked").hash(32)`, "native add-on checked"],
    [`require("early")`, "native add-on checked"],
  ])("ends the run when it is needed: %s", async (source, api) => {
    expect((await failure(source, PACKAGES)).facts["api"]).toBe(api);
  });

  it("is not blamed for another error", async () => {
    const files = {
      "main.js": `require("./db.js")`,
      "db.js": `try { require("plain"); } catch {} throw new Error("own");`,
    };
    await expect(output({ ...files, ...PACKAGES })).rejects.toThrow("own");
  });
});
