// A print service: users sign up and upload files, and each printed job is charged at a payment provider.
// The bug: a job is printed even if its charge failed. RETRY=1 repeats the charge until it succeeds.
/* global Response, URLSearchParams */
import { randomUUID } from "node:crypto";
import { createServer } from "node:http";
import { buffer } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

const users = new Map();
const jobs = [];

async function print(job) {
  const body = new URLSearchParams({ job: job.id, cents: job.cents });
  const charge = () => fetch("https://api.payments.example/charges", { method: "POST", body });
  while (!(await charge()).ok && process.env.RETRY) await sleep(200);
  await sleep(300);
  job.state = "printed";
}

createServer(async (request, response) => {
  const send = (status, value) => response.writeHead(status).end(JSON.stringify(value));
  const body = new Response(await buffer(request), { headers: request.headers });
  const route = `${request.method} ${request.url}`;
  if (route === "POST /users") {
    const session = randomUUID();
    users.set(`session=${session}`, (await body.formData()).get("name"));
    response.setHeader("set-cookie", `session=${session}`);
    return send(201, {});
  }
  const user = users.get(request.headers.cookie);
  if (user === undefined) return send(401, {});
  if (route === "GET /printers") return send(200, [{ id: "laser" }]);
  if (route === "POST /jobs") {
    const file = (await body.formData()).get("file");
    const job = { id: jobs.length + 1, user, cents: file.size, state: "queued" };
    jobs.push(job);
    send(202, job);
    return print(job);
  }
  const own = jobs.filter((job) => job.user === user);
  if (route === "GET /jobs") return send(200, own);
  const job = own.find(({ id }) => route === `GET /jobs/${id}`);
  send(job === undefined ? 404 : 200, job ?? {});
}).listen(3000);
