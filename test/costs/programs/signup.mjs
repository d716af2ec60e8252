// Sends each new user a welcome from a queue in its memory, and a reminder a minute later from a list on its disk.
import { randomUUID } from "node:crypto";
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { createServer } from "node:http";

const waiting = [];
const send = (user, subject) =>
  fetch("http://store/mails", { method: "POST", body: JSON.stringify({ user, subject }) }).catch(() => {});

setInterval(
  () => waiting.splice(0).forEach((user) => void send(user, `Welcome, ${user}`)),
  Number(process.env.FLUSH_MS),
);
setTimeout(() => {
  const users = existsSync("/tmp/users") ? readFileSync("/tmp/users", "utf8").trim().split("\n") : [];
  for (const user of users) void send(user, `Your trial has begun, ${user}`);
}, 60_000);

createServer((request, response) => {
  const user = randomUUID();
  request.resume();
  appendFileSync("/tmp/users", `${user}\n`);
  waiting.push(user);
  response.setHeader("content-type", "application/json").end(JSON.stringify({ user }));
}).listen(80);
