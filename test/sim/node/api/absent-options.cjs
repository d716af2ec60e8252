// Calls each simulated API with `undefined` and `null` for each option, and for the options as a whole. It prints one line for each
// call, which must be the same under `node` and on a simulated node. Its argument is the name of a group of calls.
const childProcess = require("node:child_process");
const crypto = require("node:crypto");
const dgram = require("node:dgram");
const dns = require("node:dns");
const { once } = require("node:events");
const fs = require("node:fs");
const http = require("node:http");
const http2 = require("node:http2");
const https = require("node:https");
const net = require("node:net");
const { text } = require("node:stream/consumers");
const timers = require("node:timers/promises");
const tls = require("node:tls");
const { promisify } = require("node:util");
const vm = require("node:vm");
const { Worker } = require("node:worker_threads");
const zlib = require("node:zlib");

async function print(label, call) {
  try {
    console.log(`${label}: ${JSON.stringify(await call())}`);
  } catch (error) {
    console.log(`${label}: throws ${error.code ?? error.name}`);
  }
}

/** @param needed  Options without which the call has no meaning, such as the port of our server. */
async function vary(api, names, call, needed) {
  await print(`${api} as usual`, () => call({ ...needed }));
  for (const value of [undefined, null]) {
    if (needed === undefined) await print(`${api} with ${value}`, () => call(value));
    for (const name of names.split(/\s+/))
      await print(`${api} with ${name}=${value}`, () => call({ ...needed, [name]: value }));
  }
}

const HOST = "localhost";
const CONNECT = `host path family hints lookup localAddress localPort timeout signal noDelay keepAlive keepAliveInitialDelay
  autoSelectFamily autoSelectFamilyAttemptTimeout allowHalfOpen onread`;
const REQUEST = `${CONNECT} agent _defaultAgent createConnection auth headers method protocol socketPath setHost maxHeaderSize`;
/** A pre-shared key, with which real TLS needs no certificate. */
const PSK = Buffer.alloc(16);
const TLS_SERVER = { ciphers: "PSK+HIGH", pskCallback: () => PSK };
const TLS_CLIENT = {
  ciphers: "PSK+HIGH",
  pskCallback: () => ({ psk: PSK, identity: "test" }),
  rejectUnauthorized: false,
};

const listen = async (server) => (await once(server.listen(0, HOST), "listening")) && server.address().port;
const answer = (request, response) => response.end(request.method);
const readAnswer = async (request) => text((await once(request.end(), "response"))[0]);
const greet = (socket) => socket.end("hello");

async function sockets() {
  const port = await listen(net.createServer(greet));
  await vary("net.connect", CONNECT, (options) => text(net.connect(options)), { port });
  const open = async (server, options) => void (await once(server.listen(options), "listening"), server.close());
  const local = { port: 0, host: HOST };
  await vary("net.createServer", "allowHalfOpen pauseOnConnect noDelay keepAlive highWaterMark", (options) =>
    open(net.createServer(options), local),
  );
  await vary(
    "listen",
    "port path backlog exclusive ipv6Only signal fd",
    (options) => open(net.createServer(), options),
    local,
  );
  const secure = { ...TLS_CLIENT, port: await listen(tls.createServer(TLS_SERVER, greet)) };
  await vary(
    "tls.connect",
    `${CONNECT} socket servername ALPNProtocols session ca`,
    (options) => text(tls.connect(options)),
    secure,
  );
  const sendToSelf = async (options) => {
    const socket = dgram.createSocket(options).bind(0, "127.0.0.1");
    await once(socket, "listening");
    socket.send("hello", socket.address().port, "127.0.0.1");
    return String((await once(socket, "message"))[0]);
  };
  await vary("dgram", "type lookup reuseAddr recvBufferSize sendBufferSize signal", sendToSelf, { type: "udp4" });
  for (const [api, lookup] of [
    ["dns.lookup", promisify(dns.lookup)],
    ["dns.promises.lookup", dns.promises.lookup],
  ])
    await vary(api, "family hints all verbatim order", async (options) => Object.keys(await lookup(HOST, options)));
  await vary("dns.Resolver", "timeout tries", (options) => typeof new dns.Resolver(options));
}

async function requests() {
  const port = await listen(http.createServer(answer));
  const url = `http://${HOST}:${port}/`;
  await vary("http.request", REQUEST, (options) => readAnswer(http.request(options)), { port });
  await vary("http.get", REQUEST, (options) => readAnswer(http.get(url, options)));
  await vary("http.ClientRequest", "agent _defaultAgent", (options) =>
    readAnswer(new http.ClientRequest(url, options)),
  );
  await vary("http.Agent", "keepAlive keepAliveMsecs maxSockets scheduling timeout", (options) =>
    readAnswer(http.get(url, { agent: new http.Agent(options) })),
  );
  await vary(
    "http.createServer",
    "connectionsCheckingInterval headersTimeout requestTimeout keepAliveTimeout",
    async (options) => readAnswer(http.get({ port: await listen(http.createServer(options, answer)) })),
  );
  const secure = { ...TLS_CLIENT, port: await listen(https.createServer(TLS_SERVER, answer)) };
  await vary("https.request", `${REQUEST} servername`, (options) => readAnswer(https.request(options)), secure);
}

async function fetches() {
  const server = http.createServer(answer).on("upgrade", ({ headers }, socket) => {
    const accept = crypto.hash("sha1", `${headers["sec-websocket-key"]}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`, "base64");
    const protocol = headers["sec-websocket-protocol"];
    socket.write(`HTTP/1.1 101 OK\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: ${accept}\r\n`);
    socket.write(protocol === undefined ? "\r\n" : `Sec-WebSocket-Protocol: ${protocol}\r\n\r\n`);
  });
  const url = `http://${HOST}:${await listen(server)}/`;
  const read = async (...args) => (await fetch(...args)).text();
  const names = "dispatcher headers body signal redirect keepalive duplex cache credentials window";
  await vary("fetch", names, (options) => read(url, options));
  await vary("fetch of a Request", names, (options) => read(new Request(url, options)));
  await print("fetch with a Request as its options", () => read(url, new Request(url, { method: "PUT" })));
  await print("fetch with frozen options", () => read(url, Object.freeze({ method: "PUT", dispatcher: undefined })));
  await print("fetch with a number as its options", () => read(url, 7));
  const dispatcher = {
    dispatch() {
      throw new Error("own dispatcher");
    },
  };
  await vary("fetch of a Request with a dispatcher", "dispatcher", (options) =>
    read(new Request(url, { dispatcher }), options).catch(({ cause }) => cause.message),
  );
  if (typeof WebSocket === "undefined") return;
  const open = async (options) => {
    const socket = new WebSocket(url, options);
    const [event] = await Promise.race([once(socket, "open"), once(socket, "error")]);
    return [event.type, socket.protocol];
  };
  await vary("WebSocket", "dispatcher protocols headers", open);
  await print("WebSocket with a set of protocols", () => open(new Set(["chat"])));
}

async function sessions() {
  let respond = (stream) => stream.respond();
  const server = http2.createServer().on("stream", (stream) => {
    try {
      respond(stream);
    } catch (error) {
      stream.respond({ failure: error.code });
    }
    stream.end();
  });
  const url = `http://${HOST}:${await listen(server)}`;
  const ask = async (options) => {
    const session = http2.connect(url, options);
    await once(session, "connect");
    const [headers] = await once(session.request().resume(), "response");
    session.close();
    return headers.failure ?? Object.keys(headers);
  };
  await vary("http2.connect", `${CONNECT} createConnection protocol settings`, ask);
  const askWith = (...args) => {
    respond = (stream) => stream.respond(...args);
    return ask();
  };
  await vary("http2 respond", "sendDate endStream waitForTrailers", (options) => askWith({}, options));
  await vary("http2 headers", "date :status", askWith);
}

async function files() {
  let count = 0;
  const fresh = () => `file-${count++}`;
  const file = fresh();
  fs.writeFileSync(file, "hello");
  fs.mkdirSync("folder");
  const copy = (path = fresh()) => fs.copyFileSync(file, path) ?? path;
  const calls = {
    readFile: ["encoding flag signal", () => [file]],
    writeFile: ["encoding flag mode flush signal", () => [fresh(), "x"]],
    appendFile: ["encoding flag mode flush", () => [fresh(), "x"]],
    mkdir: ["recursive mode", () => [fresh()]],
    mkdtemp: ["encoding", () => ["temporary"]],
    readdir: ["encoding withFileTypes recursive", () => ["folder"]],
    opendir: ["encoding recursive", () => ["folder"]],
    realpath: ["encoding", () => [file]],
    stat: ["bigint throwIfNoEntry", () => [file]],
    rm: ["force recursive maxRetries retryDelay", () => [copy()]],
    cp: ["force recursive filter errorOnExist dereference mode", () => [file, fresh()]],
  };
  for (const [name, [names, createArgs]] of Object.entries(calls)) {
    await vary(`fs.${name}Sync`, names, (options) => typeof fs[`${name}Sync`](...createArgs(), options));
    await vary(
      `fs.promises.${name}`,
      names,
      async (options) => typeof (await fs.promises[name](...createArgs(), options)),
    );
  }
  const stream = "fs fd flags encoding mode autoClose emitClose start end highWaterMark signal";
  await vary("createReadStream", stream, (options) => text(fs.createReadStream(file, options)));
  await vary("createWriteStream", stream, (options) => once(fs.createWriteStream(fresh(), options).end("x"), "finish"));
  await vary("readSync", "offset length position", (options) =>
    fs.readSync(fs.openSync(file), Buffer.alloc(4), options),
  );
  await vary("watch", "persistent recursive encoding signal", (options) => void fs.watch(file, options).close());
  await vary(
    "watchFile",
    "persistent interval bigint",
    (options) => fs.watchFile(file, options, () => {}) && fs.unwatchFile(file),
  );
  const onHandle = (use) => async (options) => {
    const handle = await fs.promises.open(copy(), "r+");
    try {
      return await use(handle, options);
    } finally {
      await handle.close();
    }
  };
  await vary(
    "handle.createReadStream",
    "fs encoding start end",
    onHandle((handle, options) => text(handle.createReadStream(options))),
  );
  await vary(
    "handle.read",
    "buffer offset length position",
    onHandle(async (handle, options) => (await handle.read(options)).bytesRead),
  );
  await vary(
    "handle.write",
    "offset length position",
    onHandle(async (handle, options) => (await handle.write(Buffer.alloc(4), options)).bytesWritten),
  );
}

async function processes() {
  fs.writeFileSync("child.cjs", "process.exitCode = 3 + process.execArgv.length;");
  fs.writeFileSync("worker.cjs", "process.exitCode = 3;");
  process.execArgv = ["--no-warnings"];
  const names = "cwd env stdio shell timeout killSignal signal serialization";
  await vary("fork", `${names} execArgv execPath silent`, (options) =>
    once(childProcess.fork("child.cjs", [], options), "exit"),
  );
  await vary("spawn", names, (options) => once(childProcess.spawn(process.execPath, ["child.cjs"], options), "exit"));
  await vary("execFile", "encoding maxBuffer timeout", (options) =>
    once(childProcess.execFile(process.execPath, ["child.cjs"], options), "exit"),
  );
  await vary("Worker", "argv env eval execArgv name stdout workerData transferList resourceLimits", (options) =>
    once(new Worker("./worker.cjs", options), "exit"),
  );
}

async function clocks() {
  await vary("setTimeout", "signal ref", (options) => timers.setTimeout(1, "done", options));
  await vary("setImmediate", "signal ref", (options) => timers.setImmediate("done", options));
  await vary("setInterval", "signal ref", (options) => timers.setInterval(10, "done", options).next());
  await vary("mark", "startTime detail", (options) => performance.mark("mark", options).detail);
  await vary("measure", "start end duration detail", (options) => performance.measure("measure", options).duration > 0);
  await vary("File", "lastModified type endings", (options) => new File([], "name", options).lastModified > 0);
  await vary("DateTimeFormat", "timeZone hour12", (options) => new Intl.DateTimeFormat("en-US", options).format(0));
  await vary("toLocaleDateString", "timeZone", (options) => new Date(0).toLocaleDateString("en-US", options));
  await vary("vm", "timeout filename", (options) => vm.runInNewContext("1", {}, options));
  await vary("emitWarning", "type code detail", async (options) => {
    process.emitWarning("careful", options);
    return (await once(process, "warning"))[0].name;
  });
}

async function codecs() {
  const bytes = Buffer.from("hello");
  await vary(
    "gzip",
    "level chunkSize info maxOutputLength",
    async (options) => (await promisify(zlib.gzip)(bytes, options)).length,
  );
  await vary("scrypt", "N r p cost blockSize maxmem", (options) => promisify(crypto.scrypt)("a", "b", 2, options));
  await vary("randomUUID", "disableEntropyCache", (options) => crypto.randomUUID(options).length);
  const generate = (type) => (options) => crypto.generateKeyPairSync(type, options).publicKey.type;
  await vary("RSA keys", "modulusLength publicExponent publicKeyEncoding privateKeyEncoding", generate("rsa"), {
    modulusLength: 512,
  });
  await vary("EC keys", "namedCurve paramEncoding", generate("ec"), { namedCurve: "P-256" });
  await vary("Ed25519 keys", "publicKeyEncoding", generate("ed25519"));
  const rsa = crypto.generateKeyPairSync("rsa", { modulusLength: 1024 });
  const ec = crypto.generateKeyPairSync("ec", { namedCurve: "P-256" });
  const sign = (options) => crypto.verify("sha256", bytes, options, crypto.sign("sha256", bytes, options));
  await vary("ECDSA", "dsaEncoding padding", sign, { key: ec.privateKey });
  await vary("PSS", "saltLength padding", sign, {
    key: rsa.privateKey,
    padding: crypto.constants.RSA_PKCS1_PSS_PADDING,
  });
  await vary(
    "publicEncrypt",
    "padding oaepHash oaepLabel",
    (options) => String(crypto.privateDecrypt(rsa.privateKey, crypto.publicEncrypt(options, bytes))),
    { key: rsa.publicKey },
  );
}

const groups = { sockets, requests, fetches, sessions, files, processes, clocks, codecs };
void groups[process.argv[2]]().then(() => process.exit(0));
