// Accepts orders. Its argument chooses what becomes of one.
const { randomUUID } = require("node:crypto");
const { createServer } = require("node:http");
const { connect } = require("node:net");
const { text } = require("node:stream/consumers");
const { setTimeout: sleep } = require("node:timers/promises");

const send = (path, body, key) =>
  fetch(`http://pay${path}`, {
    method: "POST",
    body: JSON.stringify(body),
    headers: key === undefined ? {} : { "idempotency-key": key },
  }).then(
    (answer) => answer.ok,
    () => false,
  );
const charge = (order) => send("/charges", { order }, order);
function write(...words) {
  const command = `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join("")}`;
  const socket = connect(6379, "store").on("error", () => {});
  socket.on("data", () => socket.end()).write(command);
}
const unpaid = new Set();
const batch = [];
let count = 0;

async function insist(attempt) {
  while (!(await attempt())) await sleep(500);
}

const modes = {
  forgets: (order) => void charge(order),
  echoes: (_, body) => void send("/charges", JSON.parse(body)),
  retries: (order) => void insist(() => charge(order)),
  "no-key": (order) => void insist(() => send("/charges", { order })),
  "one-key": (order) => void insist(() => send("/charges", { order }, String(Math.min(count, 9)))),
  "dead-letter": (order) => void charge(order).then((isPaid) => isPaid || write("RPUSH", "failed", order)),
  logs: (order) => void charge(order).then((isPaid) => isPaid || console.log(`gave up ${order}`)),
  "tells-client": async (order) => ({ paid: await charge(order) }),
  reconciles: (order) => void charge(order).then((isPaid) => isPaid || unpaid.add(order)),
  // The baseline of a scenario with `explore.baseline` ends before the first free order.
  "free-orders": (order) => void (count % 20 === 0 || insist(() => charge(order))),
  numbers: () => (charge(String(count)), { id: count }),
  batches(order) {
    if (batch.push({ order }) < 4) return;
    const items = batch.splice(0);
    insist(() => send("/charges", { items }));
  },
  stores: (order) => write("RPUSH", "paid", JSON.stringify({ order })),
  scripts: (order) => write("EVAL", 'return redis.call("RPUSH", KEYS[1], ARGV[1])', "1", "paid", order),
  async mails(order) {
    const lines = ["HELO shop", "MAIL FROM:<shop@example.com>", `RCPT TO:<user${count}@example.com>`, "DATA"];
    const socket = connect(25, "mail").on("error", () => {});
    lines.push(`Subject: Your order ${order}.\r\n\r\nThank you\r\n.`, "QUIT");
    socket.on("data", () => (lines.length === 0 ? socket.end() : socket.write(`${lines.shift()}\r\n`)));
  },
};

setInterval(() => unpaid.forEach((order) => charge(order).then((isPaid) => isPaid && unpaid.delete(order))), 3_600_000);
createServer(async (request, response) => {
  const id = randomUUID();
  count++;
  const [mode, bug, nth] = process.argv.slice(2);
  const body = await text(request);
  // A second bug hits every nth order, also without a fault.
  const times = count % Number(nth) === 0 ? { drops: 0, doubles: 2 }[bug] : 1;
  if (times === 2) modes[mode](id, body);
  const answer = { id, ...(times > 0 && (await modes[mode](id, body))) };
  response.writeHead(202).end(JSON.stringify(answer));
}).listen(80);
