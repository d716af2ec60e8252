/** Programs that print the same on a simulated node and under `node`. The first file is the entry. */
export const RUNTIME_CASES: readonly {
  name: string;
  files: Record<string, string>;
  env?: Record<string, string>;
  prints: string[];
}[] = [
  {
    name: "a worker has its own modules, globals and variables, and ends when it is idle",
    files: {
      "main.js": `
        const { Worker, isMainThread, threadId } = require("node:worker_threads");
        require("./count.js").value = globalThis.mark = Array.prototype.mark = "main";
        const worker = new Worker("./worker.mjs", { workerData: new Map([["a", 1]]), argv: [7], env: { X: 1 } });
        worker.on("online", () => console.log("online", isMainThread, threadId, worker.threadId));
        worker.on("message", (message) => console.log(...message, globalThis.mark, process.env.X));
        worker.on("exit", (code) => console.log("exit", code, worker.threadId));`,
      "worker.mjs": `
        import { isMainThread, parentPort, threadId, workerData } from "node:worker_threads";
        import { readFile } from "node:fs/promises";
        import count from "./count.js";
        globalThis.own = "worker";
        await readFile("count.js");
        await new Promise((resolve) => setTimeout(resolve, 5));
        parentPort.postMessage([isMainThread, threadId, workerData.get("a"), process.argv[2], process.env.X]);
        parentPort.postMessage([count.value, typeof mark, [].mark, own]);`,
      "count.js": "exports.value = 0;",
    },
    prints: [
      "online true 0 1",
      "false 1 1 7 1 main undefined",
      "0 undefined undefined worker main undefined",
      "exit 0 -1",
    ],
  },
  {
    name: "an error, an exit and terminate end only the worker",
    files: {
      "main.js": `
        const { Worker } = require("node:worker_threads");
        const run = (code, then) => new Promise((resolve) => {
          const worker = new Worker(code, { eval: true });
          worker.on("error", (error) => console.log("error", error.message)).on("message", () => then(worker));
          worker.on("exit", (exitCode) => resolve(console.log("exit", exitCode)));
        });
        (async () => {
          await run('setTimeout(() => { throw new Error("late"); }, 1)');
          await run('Promise.reject(new Error("rejected"))');
          await run('setInterval(() => {}, 1); process.exit(3)');
          await run('setInterval(() => {}, 1); require("worker_threads").parentPort.postMessage(0)', (one) => one.terminate());
          new Worker("setInterval(() => {}, 1)", { eval: true }).unref();
          process.on("exit", () => console.log("main ends"));
        })();`,
    },
    prints: ["error late", "exit 1", "error rejected", "exit 1", "exit 3", "exit 1", "main ends"],
  },
  {
    name: "ports and buffers are transferred, and a worker's output can be read",
    files: {
      "main.js": `
        const { Worker, isMainThread, parentPort, receiveMessageOnPort } = require("node:worker_threads");
        if (isMainThread) {
          const { port1, port2 } = new MessageChannel();
          const buffer = new Uint8Array([1, 2]).buffer;
          port1.postMessage("early");
          const worker = new Worker(__filename, { stdout: true });
          worker.postMessage({ nested: [port2], buffer }, [port2, buffer]);
          console.log(buffer.byteLength);
          port1.onmessage = ({ data }) => console.log(data);
          port1.on("close", () => worker.stdout.on("data", (text) => console.log("read", String(text).trim())));
        } else parentPort.once("message", ({ nested: [port], buffer }) => {
          port.postMessage(receiveMessageOnPort(port).message + " " + new Uint8Array(buffer));
          port.close();
          console.log("printed");
        });`,
    },
    prints: ["0", "early 1,2", "read printed"],
  },
  {
    name: "threads share memory, and wait for each other",
    files: {
      "main.js": `
        const { Worker, isMainThread, workerData } = require("node:worker_threads");
        if (isMainThread) {
          const cells = new Int32Array(new SharedArrayBuffer(8));
          new Worker(__filename, { workerData: cells });
          console.log(Atomics.wait(cells, 0, 0), cells[0]);
          const keepAlive = setInterval(() => {}, 100);
          Atomics.waitAsync(cells, 1, 0).value.then((result) => (console.log(result, cells[1]), clearInterval(keepAlive)));
        } else {
          const put = (index) => (Atomics.store(workerData, index, 5), Atomics.notify(workerData, index));
          setTimeout(async () => (await null, put(0), setTimeout(put, 200, 1)), 200);
        }`,
    },
    prints: ["ok 5", "ok 5"],
  },
  {
    name: "a broadcast reaches the other channels of its name, also in a worker",
    files: {
      "main.js": `
        const { Worker, isMainThread } = require("node:worker_threads");
        const room = new BroadcastChannel("room");
        if (isMainThread) {
          new BroadcastChannel("other").unref().onmessage = () => console.log("wrong");
          room.addEventListener("message", ({ data }) => (console.log(data), room.postMessage("back"), room.close()));
          new Worker(__filename).on("exit", () => console.log("done"));
        } else {
          room.onmessage = () => room.close();
          room.postMessage({ from: "worker" });
        }`,
    },
    prints: ["{ from: 'worker' }", "done"],
  },
  {
    name: "cluster workers share a port, die alone and disconnect",
    files: {
      "main.js": `
        const cluster = require("node:cluster");
        const { once } = require("node:events");
        const http = require("node:http");
        if (cluster.isPrimary) (async () => {
          const ports = [];
          for (const NAME of ["a", "b"]) ports.push((await once(cluster.fork({ NAME }), "listening"))[0].port);
          const get = () => new Promise((resolve) =>
            http.get({ host: "127.0.0.1", port: ports[0], agent: false }, (response) => resolve(response.resume().headers.name)));
          console.log(ports[0] === ports[1], [await get(), await get()].sort());
          const [a, b] = Object.values(cluster.workers);
          b.send({ at: new Date(0) });
          console.log((await once(cluster, "message"))[1]);
          process.kill(a.process.pid);
          console.log(await once(a, "exit"), a.exitedAfterDisconnect, Object.keys(cluster.workers), await get(), await get());
          cluster.disconnect();
          console.log(await once(b, "exit"), b.exitedAfterDisconnect);
        })();
        else {
          http.createServer((request, response) => response.setHeader("name", process.env.NAME).end()).listen(0, "127.0.0.1");
          process.on("message", ({ at }) => process.send([typeof at, cluster.worker.id, process.pid !== process.ppid]));
        }`,
    },
    prints: ["true [ 'a', 'b' ]", "[ 'string', 2, true ]", "[ null, 'SIGTERM' ] false [ '2' ] b b", "[ 0, null ] true"],
  },
  {
    name: "a context of vm has its own globals, and gains none",
    files: {
      "main.js": `
        const vm = require("node:vm");
        const context = vm.createContext({ given: 2 });
        vm.runInContext("var own = given * 2; later = Promise.resolve(new Date(0).getUTCFullYear())", context);
        console.log(Object.keys(context).sort(), context.own, vm.runInContext("[]", context) instanceof Array);
        console.log(vm.runInNewContext("Date === Given", { Date, Given: Date }), vm.runInNewContext("typeof process"));
        context.later.then(console.log);`,
    },
    prints: ["[ 'given', 'later', 'own' ] 4 false", "true undefined", "1970"],
  },
  {
    name: "a program that does not exist fails with ENOENT",
    files: {
      "main.js": `
        const { execFile, execFileSync, spawn, spawnSync } = require("node:child_process");
        const name = "no-such-program";
        try { execFileSync(name, ["-v"]); } catch (error) { console.log(error.message, error.status); }
        console.log(spawnSync(name).error.code);
        const child = spawn(name, ["a"]);
        child.stdout.on("data", console.log);
        child.on("error", (error) => console.log(error.message, error.spawnargs, child.pid));
        child.on("close", (code) => require("node:util").promisify(execFile)(name).catch((error) => console.log(code, error.code)));`,
    },
    prints: [
      "spawnSync no-such-program ENOENT null",
      "ENOENT",
      "spawn no-such-program ENOENT [ 'a' ] undefined",
      "-2 ENOENT",
    ],
  },
  {
    name: "fork of child_process has a channel, its own variables, and signals",
    files: {
      "main.js": `
        const { fork } = require("node:child_process");
        const { once } = require("node:events");
        (async () => {
          const echo = fork("./echo.mjs", ["word"], { env: { A: "a" } });
          echo.send({ n: 1 });
          console.log(JSON.stringify((await once(echo, "message"))[0]));
          echo.disconnect();
          console.log(await once(echo, "exit"), echo.connected);
          for (const args of [[], ["handles"]]) {
            const child = fork("./wait.js", args);
            await once(child, "message");
            process.kill(child.pid);
            console.log(await once(child, "exit"));
          }
        })();`,
      "echo.mjs": `
        await new Promise((resolve) => setTimeout(resolve, 20));
        process.on("message", (got) => process.send([got, process.argv[2], process.env.A]));`,
      "wait.js": `
        setInterval(() => {}, 1000);
        if (process.argv[2]) process.on("SIGTERM", () => process.exit(7));
        process.send("up");`,
    },
    prints: ['[{"n":1},"word","a"]', "[ 0, null ] false", "[ null, 'SIGTERM' ]", "[ 7, null ]"],
  },
  {
    name: "a spawned Node.js has pipes, preloads, an exit code and a timeout",
    files: {
      "main.js": `
        const { exec, execFile, spawn } = require("node:child_process");
        const { once } = require("node:events");
        const { promisify } = require("node:util");
        const node = process.execPath;
        (async () => {
          const cat = spawn(node, ["-e", "process.stdin.pipe(process.stdout)"]);
          let text = "";
          cat.stdout.on("data", (chunk) => (text += chunk));
          cat.stdin.end("h\\u00e9");
          console.log(await once(cat, "close"), text === "h\\u00e9");
          console.log((await promisify(exec)(node + " -r ./first.js args.js 'a b' c")).stdout.trim());
          await promisify(execFile)(node, ["-e", "console.error('no'); process.exitCode = 3"]).catch(
            ({ code, stderr }) => console.log(code, stderr.trim()),
          );
          console.log(await once(spawn(node, ["-e", "setInterval(() => {}, 1000)"], { timeout: 200 }), "close"));
        })();`,
      "first.js": `globalThis.first = true;`,
      "args.js": `console.log(first, process.argv.slice(2), typeof process.send);`,
    },
    prints: ["[ 0, null ] true", "true [ 'a b', 'c' ] undefined", "3 no", "[ null, 'SIGTERM' ]"],
  },
  {
    name: "a child inherits the variables of its parent, and no others",
    files: {
      "main.js": `
        const { exec, execFile, fork } = require("node:child_process");
        const { once } = require("node:events");
        const { promisify } = require("node:util");
        process.env.SHOP = "north";
        delete process.env.PATH;
        (async () => {
          await once(fork("./show.js"), "close");
          console.log((await promisify(execFile)(process.execPath, ["show.js"])).stdout.trim());
          console.log((await promisify(exec)(process.execPath + " show.js")).stdout.trim());
        })();`,
      "show.js": `console.log(process.env.SHOP, process.env.PATH);`,
    },
    prints: ["north undefined", "north undefined", "north undefined"],
  },
  {
    name: "the members of process are its own, so a copy of it works",
    files: {
      "main.js": `
        const copy = {};
        for (const key of Object.keys(process)) copy[key] = process[key];
        console.log(typeof copy.cwd(), typeof copy.env, copy.platform === process.platform, typeof copy.hrtime.bigint());`,
    },
    prints: ["string object true bigint"],
  },
  {
    name: "NODE_OPTIONS preloads with --require, then with --import",
    env: { NODE_OPTIONS: '--import=./second.mjs --max-old-space-size=512 -r "./first one.js"' },
    files: {
      "main.js": `process.loadEnvFile(); console.log(order.join(), require.main === module, process.env.FROM_FILE);`,
      "first one.js": `globalThis.order = ["required"];`,
      "second.mjs": `await new Promise((resolve) => setTimeout(resolve, 5)); order.push("imported");`,
      ".env": "FROM_FILE=yes",
    },
    prints: ["required,imported true yes"],
  },
  {
    name: "http2 has streams, trailers, pings, timeouts and errors",
    files: {
      "main.mjs": `
        import { once } from "node:events";
        import http2 from "node:http2";
        const server = http2.createServer((request, response) => {
          if (request.url === "/silent") return;
          response.addTrailers({ peer: request.socket.remoteAddress });
          request.pipe(response);
        });
        await once(server.listen(0, "127.0.0.1"), "listening");
        const url = "http://127.0.0.1:" + server.address().port;
        const session = http2.connect(url);
        console.log(session.connecting);
        const echo = session.request({ ":method": "POST" }).end(Buffer.alloc(300000));
        const [[headers], [trailers], chunks] = await Promise.all([once(echo, "response"), once(echo, "trailers"), echo.toArray()]);
        console.log(Math.abs(Date.parse(headers.date) - Date.now()) < 60000, trailers.peer, Buffer.concat(chunks).length);
        await new Promise((resolve) => session.ping(resolve));
        const silent = session.request({ ":path": "/silent" });
        silent.setTimeout(20, () => silent.close(http2.constants.NGHTTP2_CANCEL));
        await once(silent, "close");
        console.log(silent.rstCode);
        session.close();
        await new Promise((resolve) => server.close(resolve));
        http2.connect(url).on("connect", () => console.log("wrong")).on("error", (error) => console.log(error.code));`,
    },
    prints: ["true", "true 127.0.0.1 300000", "8", "ECONNREFUSED"],
  },
];
