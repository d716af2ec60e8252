// Calls that could show the host, and what is new in Node.js 26.
const crypto = require("crypto");
const events = require("events");
const fs = require("fs");
const path = require("path");
const perf = require("perf_hooks");
const { PassThrough } = require("stream");
const { sleep, t, isServer } = require("./lib.cjs");
const { subtle } = crypto.webcrypto;
const block = (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
const hex = (bytes) => Buffer.from(bytes).toString("hex");
const load = (name, text) => {
  const file = path.resolve("data", name);
  fs.writeFileSync(file, text);
  return file;
};
(async () => {
  if (isServer) return;
  fs.mkdirSync("data/watched", { recursive: true });
  load("package.json", "{}");
  await t("callback of diffieHellman", async () => {
    const pair = crypto.generateKeyPairSync("x25519");
    const secret = await require("util").promisify(crypto.diffieHellman)(pair);
    return secret.equals(crypto.diffieHellman(pair));
  });
  await t("recordDelta", async () => {
    const gaps = perf.createHistogram();
    gaps.recordDelta();
    await sleep(1_100);
    gaps.recordDelta();
    return [gaps.count, Math.floor(gaps.max / 1e9)];
  });
  await t("a blocked loop", async () => {
    using monitor = perf.monitorEventLoopDelay();
    monitor.enable();
    const before = performance.eventLoopUtilization();
    await sleep(100);
    block(1_100);
    await sleep(100);
    const { utilization } = performance.eventLoopUtilization(before);
    return [Math.floor(monitor.max / 1e9), monitor.count > 10, utilization > 0.7 && utilization < 0.95];
  });
  await t("locales without data", () => [
    Temporal.Instant.from("2020-01-01T23:30:00Z").toLocaleString("en-GB"),
    new Date(0).toLocaleString("default", { month: "long" }),
    (1234.5).toLocaleString([]),
    (1234.5).toLocaleString(["xx", "de"]),
  ]);
  await t("storage", () => {
    const before = sessionStorage.length;
    sessionStorage.setItem("a", 1);
    sessionStorage.b = 2;
    return [
      typeof localStorage,
      before,
      Object.fromEntries(Object.entries(sessionStorage)),
      sessionStorage.getItem("c"),
    ];
  });
  await t("crlfDelay", async () => {
    const input = new PassThrough();
    const lines = [];
    require("readline")
      .createInterface({ input })
      .on("line", (line) => lines.push(line));
    for (const [text, ms] of Object.entries({ "a\r": 300, "\nb\r": 10, "\nc\n": 10 })) {
      input.write(text);
      await sleep(ms);
    }
    return lines;
  });
  await t("textStream", () => Array.fromAsync(new Blob(["ä", "b"]).textStream()).then((parts) => parts.join("")));
  await t("once of a BroadcastChannel", async () => {
    const receiver = new BroadcastChannel("a");
    new BroadcastChannel("a").postMessage(7);
    return (await events.once(receiver, "message"))[0].data;
  });
  await t("a worker", async () => {
    const { Worker } = require("worker_threads");
    await using worker = new Worker("setInterval(() => {}, 1000)", { eval: true, name: "w" });
    await events.once(worker, "online");
    return [
      worker.threadName,
      Object.keys(await worker.cpuUsage()),
      "used_heap_size" in (await worker.getHeapStatistics()),
    ];
  });
  await t("bundled certificates", () => require("tls").getCACertificates("bundled").length > 50);
  const file = load("three.txt", "abc");
  await t("readFile into a buffer", () => {
    const buffer = Buffer.alloc(4, ".");
    return [String(fs.readFileSync(file, { buffer })), String(buffer)];
  });
  await t("readFile into a small buffer", () => fs.readFileSync(file, { buffer: Buffer.alloc(2) }));
  await t("rmdir with recursive", () => fs.rmdirSync("data/watched", { recursive: true }));
  await t("new fields of stats", () => {
    const stats = fs.statSync(file);
    return [stats.mtimeInstant.epochMilliseconds === Math.floor(stats.mtimeMs), fs.statfsSync(file).frsize];
  });
  await t("watch with ignore", async () => {
    const names = new Set();
    fs.watch("data/missing", { throwIfNoEntry: false }).close();
    const watcher = fs.watch("data/watched", { ignore: ["*.log", /^b/] }, (_, name) => names.add(name));
    for (const name of ["a.log", "b.txt", "c.txt"]) load(`watched/${name}`, "");
    await sleep(100);
    watcher.close();
    return [...names];
  });
  await t("findPackageJSON", () => path.relative(__dirname, require("module").findPackageJSON(".", __filename)));
  await t("names of a CommonJS module", async () => Object.keys(await import(load("one.cjs", "exports.a = 1;"))));
  await t(
    "main of an imported module",
    async () => (await import(load("m.mjs", "export default import.meta.main;"))).default,
  );
  await t(
    "TypeScript with import.meta",
    async () => (await import(load("meta.ts", "export const a: string = typeof import.meta.url;"))).a,
  );
  await t("TypeScript with await", async () => {
    const text = `import { setTimeout } from "node:timers/promises"; export const a: number = await setTimeout(1, 7);`;
    return (await import(load("await.ts", text))).a;
  });
  await t("an unused import", async () => {
    load("effect.mjs", "globalThis.hasRun = true; export const unused = 1;");
    await import(
      load("user.mts", `import { unused } from "${path.resolve("data/effect.mjs")}"\nexport const a: number = 1;`)
    );
    return globalThis.hasRun;
  });
  const data = Buffer.from("data");
  const secret = (algorithm, uses) => subtle.importKey("raw-secret", Buffer.alloc(32, 1), algorithm, true, uses);
  const hmac = { name: "HMAC", hash: "SHA-256" };
  await t("SHA3-256", () => subtle.digest("SHA3-256", data).then(hex));
  await t("an unknown digest", () => subtle.digest("MD5", data).catch(({ name }) => name));
  await t("hmac in lower case", async () => hex(await subtle.sign("hmac", await secret(hmac, ["sign"]), data)));
  await t("sign with a key to verify", async () =>
    subtle.sign("HMAC", await secret(hmac, ["verify"]), data).catch(String),
  );
  await t("a JWK", async () => subtle.exportKey("jwk", await secret(hmac, ["sign"])));
  await t("ChaCha20-Poly1305", async () => {
    const algorithm = { name: "ChaCha20-Poly1305", iv: Buffer.alloc(12) };
    const key = await secret(algorithm.name, ["encrypt", "decrypt"]);
    const sealed = await subtle.encrypt(algorithm, key, data);
    return [hex(sealed), hex(await subtle.decrypt(algorithm, key, sealed))];
  });
  process.exit(0);
})();
