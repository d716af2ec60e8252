// A job that first runs after the time at which the final checks of a scenario without clients begin.
import { expect, it } from "vitest";
import { sweep } from "../../../src/search/sweep/sweep.ts";
import { project } from "../../lab/stack/project.ts";

const { load } = project({
  "ledger.mjs": `
    import { createServer } from "node:http";
    const bills = [];
    createServer(({ method, url }, response) => {
      if (method === "POST") bills.push(url);
      response.end(String(url === "/count" ? bills.length : bills.length - new Set(bills).size));
    }).listen(80);`,
  "job.mjs": `
    setInterval(() => {
      const url = "http://ledger/bills/" + crypto.randomUUID();
      const send = () => fetch(url, { method: "POST", signal: AbortSignal.timeout(1_000) });
      send().catch(() => process.env.RETRIES && send()).catch(() => {});
    }, 60_000);`,
});

it.each([
  ["finds a blind retry", "{ RETRIES: 1 }", "doubles", ["finally"]],
  ["passes a correct job", "{}", "doubles", []],
  ["does not blame a check that holds only at its usual time", "{}", "count", []],
])("%s", async (_, env, path, rules) => {
  const loaded = await load(`
nodes: [{ name: ledger, run: ./ledger.mjs }, { name: job, run: ./job.mjs, env: ${env} }]
finally: [{ request: "GET http://ledger/${path}", equals: 0, wait: 5s }]
duration: 300s`);
  const { failures, undecided = [], tallies } = await sweep([loaded], { seeds: "1..8", plans: "search" });
  const failed = new Set(failures.map(({ fingerprint }) => fingerprint.split(":")[0]));
  // That rule sees the same retry, if a run has enough turns of the job.
  if (failed.has("finally")) failed.delete("no-repeated-work");
  expect([...failed]).toEqual(rules);
  expect(undecided).toEqual([]);
  expect(tallies[0]?.outcomes.holds ?? 0).toBe(8 - failures.length);
});
