// What a stuck service costs: no long run once another rule has failed, and no load during most of a long wait.
import { expect, it } from "vitest";
import type { RunResult } from "../../../src/results/result.ts";
import { createFolder } from "../../suite/folder.ts";

/** Stops for good at its first error, and says so. */
const POLLER = {
  "poller.mjs": `const timer = setInterval(async () => {
  try {
    await (await fetch("http://prices/update", { method: "POST", signal: AbortSignal.timeout(500) })).text();
  } catch {
    console.log("giving up");
    clearInterval(timer);
  }
}, 1000);
setInterval(() => {}, 60000);`,
  "app.yaml": `nodes:
  - { name: prices, program: http-stub, config: { routes: { POST /update: { status: 200 } } } }
  - { name: poller, run: ./poller.mjs, after: prices, observe: { mood=resigned: giving up } }
faults: [{ kind: partition, shape: isolate, node: prices, at: 10s, for: 3s }]
checks: [all, { never: { mood: resigned } }]
duration: 30s
`,
};

function listVerdicts(stdout: string) {
  const { verdicts } = JSON.parse(stdout) as RunResult;
  return Object.fromEntries(verdicts.map(({ checker, verdict }) => [checker, verdict]));
}

it("makes no long run for one rule after another has failed, and names that rule", async () => {
  const folder = createFolder(POLLER);
  const { stdout, text } = await folder.runWarm("run app.yaml --seed 1 --no-report --json --reporter verbose");
  expect(listVerdicts(stdout)).toMatchObject({ "never mood=resigned": "violated", "work-resumes": "inconclusive" });
  expect(text).toMatch(
    /work-resumes .*not judged, since it needs a further run and never mood=resigned has already failed/,
  );
  expect(text).not.toMatch(/^ {2}long run/m);

  folder.edit("app.yaml", "duration:", "judgeAll: true\nduration:");
  const all = await folder.runWarm("run app.yaml --seed 1 --no-report --json");
  expect(listVerdicts(all.stdout)).toMatchObject({ "never mood=resigned": "violated", "work-resumes": "violated" });
});

it("lets no accepted failure hide another one", async () => {
  const folder = createFolder(POLLER);
  folder.edit("poller.mjs", "clearInterval(timer);", "");
  const accepted = folder.run("run app.yaml --update --no-report");
  expect(accepted.code, accepted.text).toBe(0);
  expect(folder.read("app.accepted")).toContain("never");

  folder.write("poller.mjs", POLLER["poller.mjs"]);
  const { code, text } = folder.run("run app.yaml --no-report");
  expect(code, text).toBe(1);
  expect(text).toContain("work-resumes");
});

/** After an error of `prices`, it calls that no more until `IDLE_MS` have passed without a request. */
const API = `import { createServer } from "node:http";
let isBroken = false;
let idle;
createServer(async (_, response) => {
  clearTimeout(idle);
  idle = setTimeout(() => (isBroken = false), Number(process.env.IDLE_MS));
  if (!isBroken)
    await fetch("http://prices/update", { method: "POST", signal: AbortSignal.timeout(500) }).then((answer) => answer.text(), () => (isBroken = true));
  response.end();
}).listen(80);`;

it.each([
  ["nothing cures", 86_400_000, 1],
  ["a rest of its clients would cure", 300_000, 2],
])("fails a service that %s", async (_, idleMs, waits) => {
  const folder = createFolder({
    "api.mjs": API,
    "app.yaml": `nodes:
  - { name: prices, program: http-stub, config: { routes: { POST /update: { status: 200 } } } }
  - { name: api, run: ./api.mjs, after: prices, env: { IDLE_MS: "${idleMs}" } }
workload: [{ kind: http, target: "http://api", clients: 1, rate: 1/s, steps: [{ request: POST /orders }] }]
faults: [{ kind: partition, shape: isolate, node: prices, at: 10s, for: 3s }]
`,
  });
  const { stdout, text } = await folder.runWarm("run app.yaml --seed 1 --no-report --json --reporter verbose");
  expect(listVerdicts(stdout), text).toMatchObject({ "work-resumes": "violated" });
  const lengths = text.matchAll(/^ {2}long run, seed 1 +([\d.]+)/gm).map(([, seconds]) => Number(seconds));
  expect(lengths.filter((seconds) => seconds > 900).toArray()).toHaveLength(waits);
});
