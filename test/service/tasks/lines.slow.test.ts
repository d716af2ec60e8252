import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import ts from "typescript";
import { afterAll, describe, expect, it } from "vitest";
import { WorkerLoops } from "../../../src/service/tasks/worker-loops.ts";
import { CACHE, describeStep, explain, PAY } from "./explain.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-lines-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** Runs the first file. @returns each step with its task and stack. */
async function listSteps(files: Record<string, string>): Promise<string[]> {
  const root = mkdtempSync(join(folder, "project-"));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  }
  const { log } = await explain({ nodes: [CACHE, PAY, { name: "app", run: join(root, Object.keys(files)[0]!) }] });
  return [...log.calls, ...log.points].map((step) =>
    [
      describeStep(step),
      step.request?.name ?? "?",
      ...step.stack.map(({ file, line }) => `${basename(file)}:${line}`),
    ].join(" | "),
  );
}

const SOURCE = `interface Order {
  id: string;
}
async function charge({ id }: Order): Promise<void> {
  await null;
  await fetch("http://pay/charges/" + id, { method: "POST" });
}
async function main() {
  await charge({ id: "1" });
}
main();
`;
const CHARGE = "POST /charges/1 | start";

function compile(options: ts.CompilerOptions) {
  const compilerOptions = { target: ts.ScriptTarget.ES2022, ...options };
  return ts.transpileModule(SOURCE, { fileName: "app.ts", compilerOptions });
}

describe("lines of code", () => {
  it("are those of the caller, where a helper has wrapped the then of a lazy query", async () => {
    const steps = await listSteps({
      "app.cjs": `const run = require("./run.cjs");
(async () => {
  await run(require("lazy")("http://pay/charges/1"));
})();`,
      "run.cjs": `module.exports = (query) => {
  const { then } = query;
  query.then = function (resolve) { return then.call(this, resolve); };
  return query;
};`,
      "node_modules/lazy/index.js": `module.exports = (url) => ({ then: (done) => fetch(url, { method: "POST" }).then(done) });`,
    });
    expect(steps).toEqual([`${CHARGE} | app.cjs:3 | app.cjs:4`]);
  });

  it("pass through the queue of a copy of Bluebird", async () => {
    const steps = await listSteps({
      "app.js": 'const { charge } = require("sequelize");\ncharge(1);\ncharge(2);',
      "node_modules/sequelize/index.js": `const Bluebird = require("bluebird/js/release/bluebird.js").getNewLibraryCopy();
        exports.charge = (id) => new Bluebird()._then(() => fetch("http://pay/charges/" + id, { method: "POST" }));`,
      "node_modules/bluebird/js/release/bluebird.js": `const queue = [];
        setImmediate(() => queue.forEach((callback) => callback()));
        exports.getNewLibraryCopy = () => class { _then(callback) { queue.push(callback); } };`,
    });
    expect(steps.sort()).toEqual([`${CHARGE} | app.js:2`, "POST /charges/2 | start | app.js:3"]);
  });

  it("are known for query builders in Promise.all", async () => {
    const steps = await listSteps({
      "app.js": 'const { charge } = require("knex");\nPromise.all([charge(1), charge(2)]);',
      "node_modules/knex/index.js": `exports.charge = (id) => ({ then: (done) => fetch("http://pay/charges/" + id, { method: "POST" }).then(done) });`,
    });
    expect(steps.sort()).toEqual([`${CHARGE} | app.js:2`, "POST /charges/2 | start | app.js:2"]);
  });

  it("stay in place in a class with decorators", async () => {
    const source = `const Route = (_: unknown): any => () => {};
      class Payments {
        @Route("charge")
        charge(@Route("id") id: string) {
          return fetch("http://pay/charges/" + id, { method: "POST" });
        }
        @Route({
          // A comment.
          about: \`a\n\n\n\n\nb\`,
        })
        refund(@Route("at") at: Date) {}
      }
      new Payments().charge("1");`;
    expect(await listSteps({ "app.ts": source })).toEqual([`${CHARGE} | app.ts:5 | app.ts:18`]);
  });

  const mapped = compile({ sourceMap: true });
  it.each([
    ["TypeScript", { "app.ts": SOURCE }],
    ["an ES module with CRLF and a BOM", { "app.mts": `\uFEFF${SOURCE.replaceAll("\n", "\r\n")}` }],
    ["a source map", { "app.js": mapped.outputText, "app.js.map": mapped.sourceMapText!, "app.ts": SOURCE }],
    ["an inline source map", { "app.js": compile({ inlineSourceMap: true, inlineSources: true }).outputText }],
  ])("are those of the source, for %s", async (_name, files) => {
    expect((await listSteps(files)).map((text) => text.replaceAll(".mts", ".ts"))).toEqual([
      `${CHARGE} | app.ts:6 | app.ts:9`,
    ]);
  });

  it("are those of the running file if its source map is broken", async () => {
    expect(await listSteps({ "app.js": mapped.outputText, "app.js.map": "{" })).toEqual([
      expect.stringMatching(/^POST .* app\.js:\d \| app\.js:\d$/),
    ]);
  });

  it("leave out packages and generated code", async () => {
    const steps = await listSteps({
      "app.js": `\nrequire("./client.js")();`,
      "client.js": `// Code generated by a tool. DO NOT EDIT.\nmodule.exports = () => require("pay")();`,
      "node_modules/pay/index.js": `module.exports = () => fetch("http://pay/charges/1", { method: "POST" });`,
    });
    expect(steps).toEqual([`${CHARGE} | app.js:2`]);
  });

  const SHOP = `module.exports = async () => {\nawait null;\nawait require("knex")();\n};`;
  const KNEX = {
    "node_modules/knex/index.js": `module.exports = () => fetch("http://pay/charges/1", { method: "POST" });`,
  };

  it("are those of a package that the node runs, without its driver", async () => {
    const steps = await listSteps({ "node_modules/shop/index.js": `${SHOP}\nmodule.exports();`, ...KNEX });
    expect(steps).toEqual([`${CHARGE} | index.js:3`]);
  });

  it("are those of a package that handles the requests of the project", async () => {
    const steps = await listSteps({
      "app.js": `require("http").createServer(require("shop")).listen(80, () => fetch("http://app/"));`,
      "node_modules/shop/index.js": SHOP,
      ...KNEX,
    });
    expect(steps).toContain("POST /charges/1 | GET / | index.js:3");
  });

  it("are known for a library's call before the promises of its callers are linked", async () => {
    const steps = await listSteps({
      "app.js": `(async () => {\nawait null;\nawait require("pay")();\n})();`,
      "node_modules/pay/index.js": `const send = async () => (await null, fetch("http://pay/charges/1", { method: "POST" }));
        module.exports = async () => send();`,
    });
    expect(steps).toEqual([`${CHARGE} | app.js:3`]);
  });

  it("are known for a socket that the project writes itself, and not for an unknown driver", async () => {
    const steps = await listSteps({
      "app.js": `const socket = require("net").connect(6379, "cache");\nsocket.write("*2\\r\\n$3\\r\\nGET\\r\\n$1\\r\\na\\r\\n");\nrequire("driver")(socket);`,
      "node_modules/driver/index.js": `module.exports = (socket) => socket.write("*2\\r\\n$3\\r\\nGET\\r\\n$1\\r\\nb\\r\\n");`,
    });
    expect(steps).toEqual(["GET a | start | app.js:2", "GET b | ?"]);
  });

  it("are known for a line that a busy process or a worker thread prints", async () => {
    const steps = await listSteps({
      "app.js": `for (const end = Date.now() + 5; Date.now() < end; );\nconsole.log("busy");\nnew (require("worker_threads").Worker)(__dirname + "/thread.js");`,
      "thread.js": `\n\nfetch("http://pay/charges/1", { method: "POST" });`,
    });
    expect(steps).toEqual([`${CHARGE} | thread.js:3`, "stdout busy | start | app.js:2"]);
  });

  it("are unknown for the lines that a logger has collected", async () => {
    const steps = await listSteps({
      "app.js": `const log = require("log");\nlog("a");\nlog("b");`,
      "node_modules/log/index.js": `const lines = [];
        const flush = () => require("fs").write(1, lines[0] + "\\n", () => (lines.shift(), lines.length > 0 && flush()));
        module.exports = (line) => lines.push(line) === 1 && flush();`,
    });
    expect(steps).toEqual(["stdout a | start | app.js:2", "stdout b | ?"]);
  });
});

it.each([
  ["for (;;) await WORK();", true],
  ["while (!this.isStopped) { if (idle) continue; await WORK(); }", true],
  ["while (true) { if (isStopping) break; await WORK(); }", true],
  ["while ((job = await next()) !== null) await WORK();", true],
  ["for await (const job of jobs) await WORK();", true],
  ["for (const job of jobs) await WORK();", false],
  ["for (let i = 0; i < 3; i++) await WORK();", false],
  ["for (;;) try { return await WORK(); } catch {}", false],
  ["while (true) try { await WORK(); break; } catch {}", false],
  ["while (!(await lock())) await WORK();", false],
  ["for (;;) later(() => WORK());", false],
])("%s is a worker loop: %s", (loop, isWorker) => {
  const code = `async function run() { ${loop} }`;
  expect(new WorkerLoops(code).find(1, code.indexOf("WORK")) !== undefined).toBe(isWorker);
});
