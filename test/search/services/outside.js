// Somebody else's correct service: payments, mail, or rows. It honours Idempotency-Key and forgets nothing.
const fs = require("node:fs");
const { serve } = require("./kit.js");

const text = fs.existsSync("log") ? fs.readFileSync("log", "utf8") : "";
const log = text
  .split("\n")
  .slice(0, -1)
  .map((line) => JSON.parse(line));
const file = fs.openSync("log", "a");
fs.ftruncateSync(file, text.lastIndexOf("\n") + 1);
fs.fsyncSync(file);
fs.fsyncSync(fs.openSync(".", "r"));

function add(entry) {
  fs.writeSync(file, `${JSON.stringify(entry)}\n`);
  fs.fsyncSync(file);
  log.push(entry);
  return [201];
}

serve({
  "POST /effects": ({ body, request: { headers } }) => {
    const key = headers["idempotency-key"];
    return key !== undefined && log.some((entry) => entry.key === key) ? [200] : add({ id: body.id, key });
  },
  "PUT /rows": ({ id, body }) => add({ id, version: body.version }),
  "GET /rows": ({ id }) => [200, Math.max(0, ...log.filter((entry) => entry.id === id).map(({ version }) => version))],
  "GET /log": () => [200, log.map(({ id }) => id)],
});
