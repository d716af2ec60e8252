/** An ES module that ends by itself, with what it prints. Both the simulator and real Node.js run these. */
export interface ExitCase {
  readonly name: string;
  readonly source: string;
  readonly prints: readonly string[];
  readonly code?: number;
}

/** An unreferenced timer that prints only if something keeps the process alive for too long. */
const LATE = `setTimeout(() => console.log("too late"), 3000).unref();`;

export const EXIT_CASES: readonly ExitCase[] = [
  {
    name: "exitCode, beforeExit and exit",
    source: `process.exitCode = 3;
      let rounds = 0;
      process.on("beforeExit", (code) => { console.log("before", code); if (++rounds < 2) setImmediate(() => console.log("more")); });
      process.on("exit", (code) => { console.log("exit", code); process.exitCode = 4; setImmediate(() => console.log("never")); });`,
    prints: ["before 3", "more", "before 3", "exit 3"],
    code: 4,
  },
  {
    name: "a top-level await that never settles",
    source: `console.log("waits"); await new Promise(() => {});`,
    prints: ["waits"],
    code: 13,
  },
  {
    name: "timers: referenced, unreferenced, cleared and refreshed",
    source: `import { setTimeout as sleep } from "node:timers/promises"; ${LATE}
      setInterval(() => {}, 1).unref(); clearTimeout(setTimeout(() => {}, 9000)); AbortSignal.timeout(9000);
      sleep(9000, 0, { ref: false }); process.on("SIGTERM", () => {});
      await sleep(1);
      let runs = 0;
      const timer = setTimeout(() => { console.log(++runs); if (runs < 2) timer.refresh(); }, 2).unref().ref();`,
    prints: ["1", "2"],
  },
  {
    name: "pending files, look-ups and thread pool jobs",
    source: `import fs from "node:fs"; import dns from "node:dns/promises"; import crypto from "node:crypto"; import zlib from "node:zlib";
      import { promisify } from "node:util"; import { pipeline } from "node:stream/promises"; ${LATE}
      await fs.promises.writeFile("a", "x".repeat(200000));
      await pipeline(fs.createReadStream("a"), zlib.createGzip(), fs.createWriteStream("b"));
      await dns.lookup("localhost");
      await promisify(crypto.pbkdf2)("a", "b", 1, 8, "sha256"); await promisify(crypto.randomBytes)(4);
      await crypto.subtle.digest("SHA-256", new Uint8Array(1)); await new Blob(["a"]).text(); await import("node:os");
      fs.readFile("b", (error, bytes) => console.log(zlib.gunzipSync(bytes).length));`,
    prints: ["200000"],
  },
  {
    name: "a closed server waits for its last request",
    source: `import http from "node:http"; ${LATE}
      const server = http.createServer((_, response) => {
        server.close(() => console.log("closed"));
        setTimeout(() => response.setHeader("connection", "close").end("done"), 5).unref();
      }).listen(0, "127.0.0.1", () => http.get({ host: "127.0.0.1", port: server.address().port }, (answer) => answer.resume()));`,
    prints: ["closed"],
  },
  {
    name: "idle keep-alive connections of fetch and http do not count",
    source: `import http from "node:http"; import { once } from "node:events"; ${LATE}
      const server = http.createServer((_, response) => setTimeout(() => response.end("hi"), 2).unref());
      server.keepAliveTimeout = 60000;
      await once(server.on("connection", (socket) => socket.unref()).listen(0, "127.0.0.1").unref(), "listening");
      const url = "http://127.0.0.1:" + server.address().port;
      for (let i = 0; i < 2; i++) console.log(await (await fetch(url)).text());
      console.log((await fetch(url)).status);
      http.get(url, (answer) => answer.on("data", (text) => console.log(String(text))));`,
    prints: ["hi", "hi", "200", "hi"],
  },
  {
    name: "a reading socket counts until the peer's FIN, and its timeout does not",
    source: `import net from "node:net"; ${LATE}
      const server = net.createServer((socket) => { socket.unref(); setTimeout(() => socket.end("bye"), 5).unref(); }).unref();
      server.listen(0, "127.0.0.1", () => net.connect({ port: server.address().port, host: "127.0.0.1", allowHalfOpen: true })
        .setTimeout(9000).on("data", (text) => console.log(String(text))).on("end", () => console.log("end")));`,
    prints: ["bye", "end"],
  },
  {
    name: "a bound UDP socket counts until it is closed",
    source: `import dgram from "node:dgram"; ${LATE}
      const socket = dgram.createSocket("udp4").bind(0, "127.0.0.1");
      setTimeout(() => socket.close(() => console.log("closed")), 5).unref();`,
    prints: ["closed"],
  },
];
