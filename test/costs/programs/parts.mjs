// What the programs share. Their printed lines are the evidence from which `truth.mjs` finds the true costs.
import http from "node:http";
import "./shift.mjs";

export const config = JSON.parse(process.env.CONFIG);
export const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

const agent = new http.Agent({ keepAlive: config.keepAlive });
const benched = new Set();

/** Resolves to true for a good answer. A call that blocks all work prints its length, once that exceeds 50 ms. */
export async function call(host, path, { method = "POST", body = {}, isBlocking = false } = {}) {
  const begunAt = Date.now();
  const isGood = await new Promise((resolve) => {
    const timer = setTimeout(() => request.destroy(new Error("timeout")), config.timeout);
    const end = (result) => {
      clearTimeout(timer);
      resolve(result);
    };
    const request = http.request({ host, path, method, agent }, (response) => {
      response.resume();
      response.on("end", () => end(response.statusCode === 200)).on("error", () => end(false));
    });
    request.on("error", () => end(false)).end(method === "POST" ? JSON.stringify(body) : undefined);
  });
  if (isBlocking && Date.now() - begunAt > 50) console.log(`blocked ${Date.now() - begunAt}`);
  return isGood;
}

/** Calls `job` at regular times, at random times, or in bursts of four. A serial worker waits for each job. */
export async function repeat({ arrival, gap, isSerial }, job) {
  const pauses = {
    regular: () => gap,
    random: () => -Math.log(1 - Math.random()) * gap,
    bursts: () => 4 * gap * (0.75 + Math.random() / 2),
  };
  await sleep(Math.random() * Math.min(gap, 1000));
  for (;;) {
    for (let i = 0; i < (arrival === "bursts" ? 4 : 1); i++) {
      if (isSerial) await job();
      else void job();
      if (arrival === "bursts") await sleep(5);
    }
    await sleep(pauses[arrival]());
  }
}

export const isBenched = (host) => benched.has(host);

/** Leaves a server out for a while after an error. */
export function bench(host) {
  if (config.rest === 0 || benched.has(host)) return;
  benched.add(host);
  console.log(`off ${host}`);
  setTimeout(() => {
    benched.delete(host);
    console.log(`on ${host}`);
  }, config.rest);
}

/** Prints `on WHAT` and `off WHAT` whenever a condition changes. */
export function watch(what, isOn) {
  let was;
  setInterval(() => {
    if (isOn() === was) return;
    was = isOn();
    console.log(`${was ? "on" : "off"} ${what}`);
  }, 20);
}
