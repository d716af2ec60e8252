// fetch, WebSocket, http.Agent and net.connect, against servers in the same process.
const dc = require("diagnostics_channel");
const { hash } = require("crypto");
const http = require("http");
const net = require("net");
const { sleep, once, t, isServer } = require("./lib.cjs");
const listen = async (server, options = {}) => {
  await once(server.listen({ port: 0, host: "127.0.0.1", ...options }), "listening");
  return server.address().port;
};
const OK = "HTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n";
const post = (port) =>
  new Promise((resolve) =>
    http
      .request({ port, host: "127.0.0.1", method: "POST" }, (response) => resolve(response.resume().statusCode))
      .on("error", ({ code }) => resolve(code))
      .end(),
  );
(async () => {
  if (isServer) return;
  await t("head of a request", async () => {
    let head;
    const port = await listen(net.createServer((s) => s.once("data", (data) => ((head = data), s.end(OK)))));
    await fetch(`http://127.0.0.1:${port}/`, { method: "POST", body: "a" });
    return String(head).replace(port, "PORT").split("\r\n\r\n")[0];
  });
  await t("connections of six requests in a row", async () => {
    const ports = [];
    const port = await listen(http.createServer((q, r) => (ports.push(q.socket.remotePort), r.end("x"))));
    for (let i = 0; i < 6; i++) await (await fetch(`http://127.0.0.1:${port}/`)).text();
    await sleep(50);
    await (await fetch(`http://127.0.0.1:${port}/`)).text();
    return ports.map((one) => [...new Set(ports)].indexOf(one));
  });
  await t("connections after the loop was blocked for longer than the idle time", async () => {
    let connections = 0;
    const server = http
      .createServer({ keepAliveTimeout: 2_000 }, (q, r) => r.end())
      .on("connection", () => connections++);
    const port = await listen(server);
    for (let i = 0; i < 2; i++) await post(port).then(() => sleep(50));
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1_200);
    return [await post(port), connections];
  });
  await t("a request after a 408 on the idle connection", async () => {
    const late = "HTTP/1.1 408 Request Timeout\r\ncontent-length: 0\r\n\r\n";
    const serve = (s) => s.on("error", () => {}).once("data", () => (s.write(OK), setTimeout(() => s.write(late), 50)));
    const port = await listen(net.createServer(serve));
    await post(port);
    await sleep(150);
    return post(port);
  });
  await t("channels of fetch", async () => {
    const seen = [];
    const onCreate = ({ request }) => seen.push(`${request.addHeader("trace", "7").method} ${request.path}`);
    const onHeaders = ({ response }) => seen.push(response.statusCode);
    dc.subscribe("undici:request:create", onCreate);
    dc.channel("undici:request:headers").subscribe(onHeaders);
    const port = await listen(http.createServer((q, r) => r.end(q.headers.trace)));
    const text = await (await fetch(`http://127.0.0.1:${port}/a`)).text();
    return [seen, text, dc.unsubscribe("undici:request:create", onCreate)];
  });
  await t("fetch through the global proxy, and without it again", async () => {
    const port = await listen(http.createServer((q, r) => r.end("direct")));
    const proxy = http.createServer((q, r) => r.end("proxy"));
    proxy.on("connect", (q, s) => {
      s.write("HTTP/1.1 200 OK\r\n\r\n");
      proxy.emit("connection", s);
    });
    const restore = http.setGlobalProxyFromEnv({ http_proxy: `http://127.0.0.1:${await listen(proxy)}` });
    const ask = async () => (await fetch(`http://127.0.0.1:${port}/`)).text();
    const first = await ask();
    restore();
    return [first, await ask()];
  });
  await t("frames of WebSocket", async () => {
    let bytes = Buffer.alloc(0);
    const server = http.createServer().on("upgrade", (q, s) => {
      const accept = hash("sha1", `${q.headers["sec-websocket-key"]}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`, "base64");
      s.on("data", (data) => (bytes = Buffer.concat([bytes, data])));
      s.write(
        `HTTP/1.1 101 OK\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: ${accept}\r\n\r\n`,
      );
    });
    const socket = new WebSocket(`ws://127.0.0.1:${await listen(server)}`);
    socket.onopen = () =>
      ["hello", "", "m".repeat(200), Buffer.alloc(70_000, "l")].forEach((data) => socket.send(data));
    await sleep(300);
    return [5, 0, 200, 70_000].map((length) => {
      const at = length < 126 ? 6 : length < 65_536 ? 8 : 14;
      const text = bytes.subarray(at, at + length).map((byte, i) => byte ^ bytes[at - 4 + (i % 4)]);
      bytes = bytes.subarray(at + length);
      return [...new Set(String(text))].join("");
    });
  });
  const addresses = ["127.0.0.2", "127.0.0.1"].map((address) => ({ address, family: 4 }));
  const lookup = (_, { all }, done) => (all ? done(null, addresses) : done(null, addresses[0].address, 4));
  await t("two addresses that refuse", async () => {
    const socket = net.connect({ host: "group", port: 9, lookup });
    const [error] = await once(socket, "error");
    return [error.name, error.message, error.code, error.errors.map(String), socket.autoSelectFamilyAttemptedAddresses];
  });
  await t("two addresses without autoSelectFamily", async () => {
    const port = await listen(net.createServer());
    net.setDefaultAutoSelectFamily(false);
    return (await once(net.connect({ host: "group", port, lookup }), "error"))[0].code;
  });
  await t("servers with reusePort that get connections", async () => {
    const used = new Set();
    const port = await listen(
      net.createServer(() => used.add(1)),
      { reusePort: true },
    );
    await listen(
      net.createServer(() => used.add(2)),
      { reusePort: true, port },
    );
    for (let i = 0; i < 40; i++) net.connect(port, "127.0.0.1");
    await sleep(100);
    return [used.size, (await once(net.createServer().listen(port, "127.0.0.1"), "error"))[0].code];
  });
  await t("a resolver of its own", async () => {
    const dns = require("dns/promises");
    const before = dns.getServers().join();
    const resolver = new dns.Resolver();
    resolver.setServers(["10.77.77.77"]);
    const pending = resolver.resolve4("some.name").catch(({ code }) => code);
    resolver.cancel();
    return [await pending, resolver.getServers(), dns.getServers().join() === before];
  });
  process.exit(0);
})();
