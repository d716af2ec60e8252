import { describe, expect, it } from "vitest";
import { project } from "./project.ts";

const { run } = project({
  // Confirms each note, and keeps the notes in memory.
  "notes.mjs": `
    import { createServer } from "node:http";
    let notes = 0;
    createServer((request, response) => {
      if (request.url !== "/slow") return response.end(String(request.method === "POST" ? ++notes : notes));
      response.write("a");
      setTimeout(() => response.end("b"), 5_000);
    }).listen(80);`,
  "writer.mjs": `
    import { setTimeout as sleep } from "node:timers/promises";
    const { WAIT = 0, TIDY = 0 } = process.env;
    const ask = (host, method) => fetch("http://" + host, { method, signal: AbortSignal.timeout(300) }).then((r) => r.text());
    let last = "store1";
    for (let n = 0; n < 8; n++, await sleep(500)) await ask("store1", "POST").catch(() => ask((last = "store2"), "POST"));
    await sleep(Number(WAIT));
    const stored = Number(await ask(last, "GET"));
    if (TIDY) await sleep(Number(TIDY));
    if (stored < 8) throw new Error("only " + stored + " of 8 writes survived");`,
  // Its loops outlast the start of each fault. Endless ones would keep the baseline run going until its time limit.
  "quitter.mjs": `
    import { setTimeout as sleep } from "node:timers/promises";
    const ask = (path) => fetch("http://" + path).then((response) => response.text());
    const repeat = async (path) => { for (let n = 0; n < 50; n++) await ask(path).then(() => sleep(40)); };
    const ways = {
      body: () => ask("store1/slow"),
      concurrent: () => Promise.all([repeat("store1"), repeat("store2")]),
      race: () => Promise.all([
        repeat("store2"),
        sleep(500).then(() => Promise.race([ask("store1"), sleep(300).then(() => Promise.reject(new Error("slow")))])),
      ]),
      late: () => repeat("store1").catch(() => sleep(40_000).then(() => Promise.reject(new Error("a bug of its own")))),
    };
    await ways[process.env.HOW]();`,
  "proxy.mjs": `
    import { createServer, get } from "node:http";
    createServer((request, response) => {
      const begun = Date.now();
      get("http://store1/", { agent: false }, (answer) => answer.resume().on("end", () => setTimeout(() => response.end(), Date.now() - begun > 1_000 ? Number(process.env.SLOW ?? 0) : 0)))
        .on("error", () => response.writeHead(503).end());
    }).listen(80);`,
  // Fails at once while its one connection is being opened.
  "pool.mjs": `
    import { createServer, get } from "node:http";
    let isBusy = false;
    createServer((request, response) => {
      if (isBusy) return response.writeHead(503).end();
      isBusy = true;
      get("http://store1/", { agent: false }, (answer) => answer.resume().on("end", () => { isBusy = false; response.end(); }));
    }).listen(80);`,
  "speaks-first.mjs": `
    import { createServer } from "node:net";
    createServer((socket) => socket.on("error", () => {}).end("hello")).listen(80);`,
  "listens.mjs": `
    import { createServer } from "node:http";
    import { connect } from "node:net";
    createServer((request, response) => connect(80, "db").once("data", () => response.end())).listen(80);`,
});

const STORES = "{ name: store, run: ./notes.mjs, count: 2 }";
const KILL = "{ kind: kill, node: store1, at: 2.2s, for: 10s }";
/** A machine without power does not even refuse a connection. */
const CRASH = "{ kind: crash, node: store1, at: 2.2s, for: 10s }";
const runScript = (file: string, env: string, fault: string) =>
  run(`nodes: [${STORES}]\nworkload: [{ run: ./${file}, after: store, env: { ${env} } }]\nfaults: [${fault}]`);

describe("a script that throws", () => {
  it.each([
    ["during the fault", "", KILL],
    ["a while after its last success", "TIDY: 100", KILL],
    ["a minute later", "WAIT: 60000", KILL],
    ["after a connection that never opened", "", CRASH],
    ["long after a connection that never opened", "WAIT: 60000, TIDY: 100", CRASH.replace("10s", "100s")],
  ])("reports lost data %s, because its last call succeeded", async (_, env, fault) => {
    const { result, findings } = await runScript("writer.mjs", env, fault);
    expect(findings).toMatch(/^The script of c1 .*only \d of 8 writes survived/);
    expect(result.exitCode).toBe(1);
  });

  it.each([
    ["a body that was cut", "HOW: body", KILL],
    ["a broken call, while other calls succeed", "HOW: concurrent", KILL],
    ["its own time limit, while other calls succeed", "HOW: race", CRASH],
  ])("has given up after %s", async (_, env, late) => {
    const fault = late.replace("2.2s", "300ms");
    expect((await runScript("quitter.mjs", env, fault)).findings).toMatch(/^a script gave up/);
  });

  it("has no excuse in a call that broke more than 30 s earlier", async () => {
    const fault = "{ kind: kill, node: store1, at: 300ms, for: 1s }";
    expect((await runScript("quitter.mjs", "HOW: late", fault)).result.exitCode).toBe(1);
  });
});

describe("the time that TCP waits before it tries again", () => {
  const runCut = (
    file: string,
    { env = "", step = "expect: [200, 503]", until = "3s", checks = "[requests-end]", length = "32s" },
  ) =>
    run(`
      nodes: [{ name: store, run: ./notes.mjs, count: 2 }, { name: api, run: ./${file}, after: store, env: { ${env} } }]
      workload: [{ kind: http, target: "http://api", after: api, clients: 1, rate: 1/s, until: ${until}, steps: [{ request: GET /, ${step} }] }]
      faults: [{ kind: partition, shape: isolate, node: store1, at: 1500ms, for: ${length} }]
      checks: ${checks}
      duration: 130s`);

  it("does not count against a handler", async () => {
    // The SYN at 2 s + 35 s is still lost, and the next one comes over 30 s after the partition.
    expect((await runCut("proxy.mjs", { length: "36s" })).result.exitCode).toBe(0);
  });

  it("is followed by the usual bound, and a late answer is called late", async () => {
    const { findings } = await runCut("proxy.mjs", { env: "SLOW: 31000", step: "timeout: 1s" });
    // The first SYN after the partition is the one at 2 s + 35 s, and the handler then takes 31 s.
    expect(findings).toMatch(/was answered late: at 68\.\d+ s, more than 30s after TCP had tried again/);
  });

  it("does not count against the recovery of a service, or the excuse of its clients", async () => {
    const options = { step: "timeout: 1s, expect: 200", until: "70s", checks: "[{ recovers: { bound: 5s } }]" };
    const { result, findings } = await runCut("pool.mjs", options);
    expect(findings).toBe("");
    expect(result.exitCode).toBe(0);
  });
});

describe("a wait for a server that speaks first", () => {
  const runPause = () =>
    run(`
      nodes: [{ name: db, run: ./speaks-first.mjs }, { name: api, run: ./listens.mjs, after: db }]
      workload: [{ kind: http, target: "http://api", rate: 1/s, until: 10s, steps: [{ request: GET /, timeout: 2s, expect: 200 }] }]
      faults: [{ kind: pause, node: db, at: 2.5s, for: 4s }]`);

  it("is excused by a pause of that server", async () => {
    expect((await runPause()).findings).toBe("");
  });
});
