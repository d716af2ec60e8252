// With SERVER, a server that writes at 2 s. Otherwise a client with a timer of 30 s, which reports its clocks at each data.
const net = require("node:net");

const start = Date.now();
const watch = (socket) => socket.on("error", ({ code }) => console.log(code));
setInterval(() => undefined, 1000);

if (process.env.SERVER) {
  net.createServer((socket) => setTimeout(() => socket.write("late"), 2000, watch(socket).resume())).listen(7000);
} else {
  const report = (event) =>
    console.log(
      `${event}: wall ${Math.round((Date.now() - start) / 1000)}, monotonic ${Math.round(performance.now() / 1000)}`,
    );
  watch(net.connect(7000, "server")).on("data", () => report("data"));
  setTimeout(report, 30_000, "timer");
}
