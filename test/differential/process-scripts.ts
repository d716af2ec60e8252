const SOCKETS = `(globalThis.net = require("net")),
  (globalThis.listen = (...where) => new Promise((done, fail) => { const s = net.createServer((c) => c.end(String(c.localAddress))).on("error", fail).listen(...where, () => done(s.unref())); })),
  (globalThis.ask = (...where) => net.connect(...where).setEncoding("utf8").toArray()), 0`;

const DATES = `[new Date(2026, 2, 29, 2, 30), new Date(2026, 9, 25, 2, 30), new Date("2026-07-01T12:00"), new Date("1 Feb 2026 3:00"), new Date("2026-07-01")]
  .map((date) => [date.getTime(), String(date), date.getDay(), date.getTimezoneOffset(), date.toLocaleString(), date.setHours(30), date.setMonth(0)])`;

/** Steps as in `FILE_SCRIPTS`. Servers listen on loopback addresses, or in the script's own folder. */
export const PROCESS_SCRIPTS: Readonly<Record<string, readonly string[]>> = {
  "Unix sockets": [
    SOCKETS,
    `listen("s.sock").then((s) => ((globalThis.server = s), [s.address(), fs.statSync("s.sock").isSocket()]))`,
    `ask("s.sock")`,
    `listen("s.sock")`,
    `listen("none/s.sock")`,
    `ask("none.sock")`,
    `ask("old/a.txt")`,
    `fs.linkSync("s.sock", "stale.sock"), server.close(), fs.existsSync("s.sock")`,
    `ask("stale.sock")`,
  ],
  "addresses and datagrams": [
    SOCKETS,
    `listen(0, "127.0.0.1").then((s) => void (globalThis.port = s.address().port))`,
    `listen(port, "127.0.0.1")`,
    `listen(port, "127.0.0.2").then(() => ask(port, "127.0.0.2"))`,
    `ask(port, "127.0.0.1")`,
    `new Promise((done) => {
      const udp = require("dgram"), gone = udp.createSocket("udp4").bind(0, "127.0.0.1", () => {
        const to = gone.address().port, socket = udp.createSocket("udp4");
        gone.close();
        socket.on("error", (error) => (socket.close(), done(error.code))).connect(to, "127.0.0.1", () => socket.send(new Int8Array(1)));
      });
    })`,
  ],
  "time zones": ["Europe/Berlin", "Australia/Lord_Howe", "America/St_Johns", "UTC"].map(
    (zone) => `(process.env.TZ = "${zone}"), [Intl.DateTimeFormat().resolvedOptions().timeZone, ${DATES}]`,
  ),
  "process and timers": [
    `(process.env.PORT = 80), typeof process.env.PORT`,
    `process.nextTick(null)`,
    `Math.abs(new File([], "a").lastModified - Date.now()) < 1000`,
    `[setTimeout(() => {}, 1000), process.getActiveResourcesInfo().includes("Timeout")].reduce((timer, is) => (clearTimeout(timer), is))`,
    `new Promise((done) => (process.once("warning", ({ name }) => done(name)), clearTimeout(setTimeout(() => {}, 2 ** 31))))`,
    `new Promise((done) => (process.once("warning", ({ code }) => done(code)), require("util").deprecate(() => {}, "old", "OWN1")()))`,
    `new Promise((done) => { process.once("warning", ({ name }) => done(name)); const e = new (require("events"))(); for (let i = 0; i < 11; i++) e.on("x", () => {}); })`,
    `void setImmediate(() => console.log("the loop had ended")).unref()`,
  ],
  "modules that the program wrote": [
    `write("old/m.js", "module.exports = require('./d') + 1"), write("old/d.json", "1"), require("./old/m")`,
    `write("old/m.js", "module.exports = 3"), delete require.cache[require.resolve("./old/m")], require("./old/m.js")`,
    `write("e.mjs", "export default 4"), import("./e.mjs").then((module) => module.default)`,
    `fs.symlinkSync("old", "current"), require("./current/d.json")`,
  ],
};
