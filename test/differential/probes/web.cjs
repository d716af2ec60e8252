const http2 = require("http2"),
  { WebSocket, WebSocketServer } = require("ws");
const { sleep, once, t, PEER, isServer } = require("./lib.cjs");
(async () => {
  if (isServer) {
    new WebSocketServer({ port: 8001, maxPayload: 1e6, perMessageDeflate: true }).on("connection", (w, q) => {
      w.on("error", () => {});
      if (q.url === "/term") setTimeout(() => w.terminate(), 50);
      if (q.url === "/close") w.close(4001, "go");
      if (q.url === "/stall") w.pause();
      w.on("message", (m) => w.send(m));
    });
    const s = http2.createServer({ settings: { maxConcurrentStreams: 2 } });
    let open = 0,
      most = 0;
    s.on("stream", (st, h) => {
      st.on("error", () => {});
      const p = h[":path"];
      if (p === "/slow") {
        most = Math.max(most, ++open);
        setTimeout(() => {
          open--;
          st.respond();
          st.end("" + most);
        }, 60);
      } else if (p === "/goaway") {
        st.session.close();
        setTimeout(() => {
          st.respond();
          st.end("done");
        }, 80);
      } else if (p === "/rst") st.close(http2.constants.NGHTTP2_REFUSED_STREAM);
      else if (p === "/kill") st.session.destroy();
      else if (p === "/noread") st.pause();
      else if (p === "/trail") {
        st.respond({}, { waitForTrailers: true });
        st.on("wantTrailers", () => st.sendTrailers({ s: "0" }));
        st.end("b");
      }
    });
    return s.listen(8002);
  }
  await sleep(900);
  const ws = async (p, o) => {
    const w = new WebSocket(`ws://${PEER}:8001${p}`, o);
    w.on("error", () => {});
    await once(w, "open");
    return w;
  };
  await t("ws pong", async () => {
    const w = await ws("/");
    w.ping("a");
    return "" + (await once(w, "pong"))[0];
  });
  await t("ws terminate", async () => (await once(await ws("/term"), "close"))[0]);
  await t("ws close", async () => (await once(await ws("/close"), "close")).map(String));
  await t("ws too large", async () => {
    const w = await ws("/", { perMessageDeflate: false });
    w.send(Buffer.alloc(2e6));
    return (await once(w, "close"))[0];
  });
  await t("ws deflate", async () => {
    const w = await ws("/");
    w.send("a".repeat(5e4));
    return (await once(w, "message"))[0].length;
  });
  await t("ws bufferedAmount after 100 sends of 1 kB", async () => {
    const w = await ws("/", { perMessageDeflate: false });
    for (let i = 0; i < 100; i++) w.send(Buffer.alloc(1000));
    return w.bufferedAmount;
  });
  const h2 = async () => {
    const c = http2.connect(`http://${PEER}:8002`);
    c.ev = [];
    for (const n of ["goaway", "error", "close"]) c.on(n, (a) => c.ev.push(n + ":" + (a?.code ?? a)));
    await once(c, "remoteSettings");
    return c;
  };
  const get = (c, p) =>
    new Promise((r) => {
      const ev = [];
      const s = c.request({ ":path": p });
      s.on("data", (d) => ev.push("" + d))
        .on("trailers", () => ev.push("trailers"))
        .on("error", (e) => ev.push(e.code))
        .on("close", () => r([...ev, s.rstCode]));
    });
  await t("h2 ping", async () => {
    const c = await h2();
    return new Promise((r) => c.ping((e, d) => r([e, d >= 0 && d < 100])));
  });
  await t("h2 concurrency", async () => {
    const c = await h2();
    return (await Promise.all([1, 2, 3, 4].map(() => get(c, "/slow")))).at(-1);
  });
  await t("h2 goaway", async () => {
    const c = await h2();
    const r = await get(c, "/goaway");
    await sleep(100);
    return [r, c.ev];
  });
  await t("h2 refused", async () => get(await h2(), "/rst"));
  await t("h2 destroy", async () => {
    const c = await h2();
    const r = await get(c, "/kill");
    await sleep(100);
    return [r, c.ev];
  });
  await t("h2 trailers", async () => get(await h2(), "/trail"));
  await t("h2 flow control kB", async () => {
    const c = await h2();
    const s = c.request({ ":path": "/noread", ":method": "POST" });
    s.on("error", () => {});
    let n = 0;
    const w = () =>
      s.write(Buffer.alloc(1024), (e) => {
        if (!e && ++n < 5000) w();
      });
    w();
    await sleep(500);
    return n;
  });
  await t("h2 session timeout", async () => {
    const c = await h2();
    c.setTimeout(150);
    return (await once(c, "timeout", 600)).length;
  });
  await t("h2 connect refused", async () => (await once(http2.connect(`http://${PEER}:8999`), "error"))[0].code);
  process.exit(0);
})();
