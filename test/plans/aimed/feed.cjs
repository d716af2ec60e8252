// With SERVER, a feed of numbers that lives in memory. Otherwise its subscriber, which reconnects when its connection ends.
const net = require("node:net");

const ignore = () => undefined;

function subscribe(last) {
  const socket = net.connect(7000, "server").on("error", ignore);
  if (process.env.SILENCE_MS) socket.setTimeout(Number(process.env.SILENCE_MS), () => socket.destroy());
  socket.on("close", () => setTimeout(subscribe, 500, last));
  socket.on("data", (data) => {
    if (Number.parseInt(data) < last) throw new Error("The number went back.");
    last = Number.parseInt(data);
    console.log("tick");
  });
}

if (process.env.SERVER) {
  let number = 0;
  const serve = (socket) => setInterval(() => socket.write(`${++number}\n`), 500);
  net.createServer((socket) => serve(socket.on("error", ignore))).listen(7000);
} else subscribe(0);
