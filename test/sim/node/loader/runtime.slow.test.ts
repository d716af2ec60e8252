import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { HostedWorld, output, programFiles } from "./hosted-world.ts";
import { RUNTIME_CASES } from "./runtime-cases.ts";

async function run(files: Record<string, string>, options: ConstructorParameters<typeof HostedWorld>[1] = {}) {
  const world = await new HostedWorld(join(programFiles(files), Object.keys(files)[0] ?? ""), options).run(5_000);
  for (const { error } of world.cluster.errors) throw error;
  const ends = world.records("state").filter(({ key, value }) => key === "process" && value === "down");
  const points = world.records("point").filter(({ name }) => !name.startsWith("std"));
  return {
    digest: world.digest,
    prints: world.printed.map((line) => line.replace(/^\S+ \S+ /, "")),
    codes: ends.map(({ fields }) => fields["code"]),
    points: points.map(({ name, fields }) => [name, ...Object.values(fields)].join(" ")),
  };
}

const HTTP2 = RUNTIME_CASES.find(({ name }) => name.startsWith("http2"))?.files ?? {};

describe("a hosted program", () => {
  it.each(RUNTIME_CASES)("$name", async ({ files, env = {}, prints }) => {
    const first = await run(files, { program: { env } });
    expect(first).toMatchObject({ prints, codes: [0] });
    expect((await run(files, { program: { env } })).digest).toBe(first.digest);
  });

  it("has the node's clock and randomness in a context of vm", async () => {
    const source = `
      const read = "[Date.now(), new Date().getHours(), Math.random(), (1234.5).toLocaleString()].join()";
      setTimeout(() => console.log(require("node:vm").runInNewContext(read, {}, { timeout: 1 })), 7);`;
    const { prints } = await run({ "main.js": source });
    expect(prints).toEqual([expect.stringMatching(/^1767225600007,0,0\.\d+,1,234\.5$/)]);
    expect((await run({ "main.js": source })).prints).toEqual(prints);
  });

  it("gets constant answers about the runtime", async () => {
    const source = `
      const { executionAsyncId } = require("node:async_hooks");
      const { Socket } = process.binding("tcp_wrap");
      console.log(process.binding("util").isDate(new Date()), typeof Socket, process._getActiveHandles(), executionAsyncId());
      console.log(require("node:inspector").url(), process.getBuiltinModule("cluster") === require("cluster"));`;
    expect(await output({ "main.js": source })).toEqual(["true function [] 0", "undefined true"]);
  });

  it("lists the methods of the HTTP parser, as a package below restify does while it loads", async () => {
    const source = `
      const { HTTPParser } = process.binding("http_parser");
      console.log(HTTPParser.methods.includes("GET"), HTTPParser.kOnHeaders | 0);`;
    expect(await output({ "main.js": source })).toEqual(["true 0"]);
  });

  it("prints without its colours", async () => {
    expect(await output({ "main.js": 'console.log("\\u001b[32mok\\u001b[39m")' })).toEqual(["ok"]);
  });

  it("records what the notes of a run name", async () => {
    const source = `
      const cluster = require("node:cluster");
      if (cluster.isWorker) throw new RangeError("no config");
      require("node:module").register("./hooks.mjs");
      for (const command of ["git status", "git log"]) require("node:child_process").exec(command, { timeout: 9 }, () => {});
      cluster.fork().on("exit", (code) => console.log(code));`;
    const { points, prints } = await run({ "main.js": source });
    expect(points).toEqual([
      "module.hooks",
      "spawn.failed git true",
      "spawn.failed git true",
      "cluster.uncaught RangeError: no config",
    ]);
    expect(prints).toEqual(["1"]);
  });

  it("stays responsive while a worker is busy, and gets its results at their time", async () => {
    const busy = `
      const { parentPort } = require("node:worker_threads");
      parentPort.once("message", () => process.exit(4));
      for (const end = Date.now() + 250; Date.now() < end; );
      console.log("spun");
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
      parentPort.postMessage("slept");`;
    const source = `
      const say = (what) => console.log(what, Math.floor(process.uptime() * 10));
      const worker = new (require("node:worker_threads").Worker)("./busy.js").on("message", say).on("exit", say);
      for (const ms of [100, 300]) setTimeout(() => (say("timer"), worker.postMessage(0)), ms);`;
    const { prints } = await run({ "main.js": source, "busy.js": busy });
    expect(prints).toEqual(["timer 1", "spun", "timer 3", "slept 3", "4 3"]);
  });

  it("loses the connections of a cluster worker that is killed", async () => {
    const source = `
      const cluster = require("node:cluster");
      const net = require("node:net");
      if (cluster.isWorker) net.createServer((socket) => setInterval(() => socket.write("."), 10)).listen(80);
      else {
        const worker = cluster.fork().on("listening", () =>
          net.connect(80).once("data", () => worker.kill("SIGKILL")).on("close", () => console.log("closed")));
      }`;
    expect(await run({ "main.js": source })).toMatchObject({ prints: ["closed"], codes: [0] });
  });

  it.each([
    [false, "function function"],
    [true, "object function"],
  ])("imports a namespace as the compiler does with esModuleInterop: %s", async (esModuleInterop, printed) => {
    const files = {
      "main.ts": `import * as a from "./a.js";\nimport * as b from "./b.js";\nconsole.log(typeof a, typeof (b as any).default);`,
      "a.js": "module.exports = () => 1;",
      "b.js": "module.exports = () => 2;",
      "tsconfig.json": JSON.stringify({ compilerOptions: { module: "CommonJS", esModuleInterop } }),
    };
    expect((await run(files)).prints).toEqual([printed]);
  });

  it("finds modules by the paths of tsconfig.json", async () => {
    const files = {
      "src/main.ts": `import { a } from "@/a"; import("./b.mts").then(({ b }) => console.log(a, b));`,
      "src/a.ts": "export const a: number = 1;",
      "src/b.mts": `export { b } from "lib";`,
      "src/lib/index.mts": "export const b: number = 2;",
      "tsconfig.json": '{ "extends": "./base.json", /* A comment. */ }',
      "base.json": '{ "compilerOptions": { "baseUrl": "src", "paths": { "@/*": ["none/*", "*"] } } }',
    };
    expect((await run(files, { program: { env: { NODE_OPTIONS: "--import tsx" } } })).prints).toEqual(["1 2"]);
  });
});

describe("http2", () => {
  it("has one digest, whatever else the real process does meanwhile", async () => {
    const quiet = await run(HTTP2);
    expect(quiet.points).toEqual(["http2.used"]);
    const other = setInterval(() => setImmediate(() => setTimeout(Math.random, 0)), 1);
    const busy = await Promise.all([run(HTTP2), run(HTTP2)]).finally(() => clearInterval(other));
    expect(busy.map(({ digest }) => digest)).toEqual([quiet.digest, quiet.digest]);
  });

  it("has that digest in both modes of draining", async () => {
    expect((await run(HTTP2, { kernel: { drain: "turn" } })).digest).toBe((await run(HTTP2)).digest);
  });

  it("carries all requests of fetch to an origin on one connection, with the same digest each time", async () => {
    const source = `
      let connections = 0;
      const server = require("node:http2").createSecureServer({}, (request, response) => request.pipe(response));
      server.on("secureConnection", () => connections++).listen(443, async () => {
        const post = async (body) => (await fetch("https://n1/", { method: "POST", body })).text();
        console.log((await Promise.all(["a", "b", "c"].map(post))).join(), connections);
        setTimeout(async () => console.log(await post("d"), connections), 5000);
      });`;
    const { prints, digest } = await run({ "main.js": source });
    expect(prints).toEqual(["a,b,c 1", "d 2"]);
    expect((await run({ "main.js": source })).digest).toBe(digest);
  });

  it("runs over TLS, beside HTTP/1.1, and closes an idle session on the node's clock", async () => {
    const source = `
      const http2 = require("node:http2");
      const server = http2.createSecureServer({ allowHTTP1: true }, (request, response) => response.end(request.httpVersion));
      server.setTimeout(3000).listen(443, async () => {
        require("node:https").get("https://n1/", (response) => response.on("data", (data) => console.log(String(data))));
        await require("node:timers/promises").setTimeout(1);
        const session = http2.connect("https://n1").on("close", () => console.log(Math.floor(process.uptime())));
        session.request().on("data", (data) => console.log(String(data), session.alpnProtocol));
      });`;
    expect((await run({ "main.js": source })).prints).toEqual(["1.1", "2.0 h2", "3"]);
  });

  it("lets a process exit with frames that are not sent yet", async () => {
    const source = `
      const http2 = require("node:http2");
      http2.createServer((request, response) => (response.end("x".repeat(99999)), process.exit(2)))
        .listen(80, () => http2.connect("http://n1").request());`;
    expect((await run({ "main.js": source })).codes).toEqual([2]);
  });

  it("passes an error of a callback in a real turn to the program", async () => {
    const source = `
      const http2 = require("node:http2");
      process.on("uncaughtException", ({ message }) => (console.log(message), process.exit(2)));
      http2.createServer().on("stream", (stream) => {
        stream.respond({}, { waitForTrailers: true });
        stream.on("wantTrailers", () => { throw new Error("thrown"); }).end("x");
      }).listen(80, () => http2.connect("http://n1").request());`;
    expect(await run({ "main.js": source })).toMatchObject({ prints: ["thrown"], codes: [2] });
  });
});
