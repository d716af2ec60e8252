// Leads once a server with a binary protocol has granted that, and never notices that the grant has ended.
const net = require("node:net");

const ignore = () => undefined;
setInterval(ignore, 1000);
(function ask() {
  const socket = net.connect(7000, "store").on("error", ignore);
  socket.on("data", () => console.log("role leader")).on("close", () => setTimeout(ask, 200 + Math.random() * 2000));
  socket.write(Buffer.from([1]));
})();
