import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import pino from "pino";

const targets = [
  { target: "pino-pretty", options: { ignore: "time,pid,hostname", colorize: true } },
  { target: "pino/file", options: { destination: "app.log" } },
];
const log = pino({ transport: { targets } });
log.info("first");
await sleep(100);
console.log("in the file:", JSON.parse(readFileSync("app.log", "utf8")).msg);
// The usual end of a service: after an await, with a line that is still in the buffer.
log.fatal("last");
process.exit(3);
