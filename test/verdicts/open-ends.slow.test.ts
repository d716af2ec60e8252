// Waits that a fault or the end of the run cuts short, and evidence that a client could overwrite.
import { describe, expect, it } from "vitest";
import { formatWarning, listWarnings } from "../../src/results/warnings.ts";
import { project } from "../lab/stack/project.ts";

const { run } = project({
  "draining.mjs": `
    process.on("SIGTERM", () => setTimeout(() => process.exit(0), Number(process.env.TAKES) * 1000));
    setInterval(() => {}, 1000);`,
  "jobs.mjs": `
    import { createServer } from "node:http";
    const isDone = () => performance.now() < 1500;
    createServer((_, response) => response.writeHead(isDone() ? 200 : 404).end()).listen(80);`,
  "forgetful.mjs": `
    import { createServer } from "node:http";
    import { text } from "node:stream/consumers";
    let value = null;
    createServer(async (request, response) => {
      if (request.method === "PUT") value = await text(request);
      response.end(JSON.stringify({ value }));
    }).listen(80);`,
});

it("ends a stop when its last process has exited, and starts the others again before that", async () => {
  const { result, starts } = await run(`
    nodes: [{ name: n, count: 2, run: ./draining.mjs, env: { TAKES: "{index}" } }]
    faults: [{ kind: stop, node: n, at: 1s, for: 500ms }]
    checks: []
    duration: 5s`);
  expect(result.faults[0]?.stoppedAt).toBeCloseTo(3_000_000, -4);
  expect(starts["n1"]?.[1]).toBeCloseTo(2_000, -1);
});

describe("a step whose until is overdue", () => {
  const runWithFaultOn = async (node: string) => {
    const { result } = await run(`
      nodes: [{ name: api, run: ./jobs.mjs }, { name: other, run: ./draining.mjs }]
      workload: [{ kind: http, target: "http://api", rate: 1/s, steps: [{ request: GET /job, until: 200, within: 1s }] }]
      faults: [{ kind: drift, node: ${node}, ppm: 100, at: 1s }]
      duration: 8s`);
    return result.verdicts.find(({ checker }) => checker === "clients-succeed");
  };

  it("is counted during a fault on its server", async () => {
    expect(await runWithFaultOn("api")).toMatchObject({
      verdict: "holds",
      tolerated: [{ handling: "counted", disturbance: { fault: "drift" } }],
    });
  });

  it("fails during a fault on an unrelated node", async () => {
    expect((await runWithFaultOn("other"))?.verdict).toBe("violated");
  });
});

describe("receipts that still wait behind an open breaker at the end", () => {
  const runFor = async (duration: string) => {
    const { result } = await run(`
      nodes:
        - { program: pos-adapter, prefix: pos, config: { failureThreshold: 1 } }
        - { program: redis, prefix: redis }
        - { program: ofd, prefix: ofd }
      workload: [{ kind: receipts, rate: 2/s, until: 2s }]
      faults: [{ kind: ofd-fails, at: 0s, for: 3s }]
      duration: ${duration}`);
    return result;
  };

  it("get a warning once they have waited for seconds", async () => {
    expect(listWarnings(await runFor("10s")).map(formatWarning)).toContainEqual(
      expect.stringMatching(/^receipts-drain: /),
    );
  });

  it("are only an unchecked part right after the fault", async () => {
    const { verdicts } = await runFor("3500ms");
    expect(verdicts.flatMap(({ warnings = [] }) => warnings)).toEqual([]);
  });
});

describe("steps in rounds that write before they read", () => {
  const runOnForgetfulStore = async () => {
    const { result } = await run(`
      nodes: [{ name: api, run: ./forgetful.mjs }]
      workload:
        - { kind: http, target: "http://api", steps: [
            { request: PUT /, body: "{n}", as: { write: k, value: "{n}" } },
            { request: GET /, as: { read: k, value: json.value } } ] }
      faults: [{ kind: kill, node: api, at: 1100ms, for: 500ms }]
      duration: 5s`);
    return result.verdicts.find(({ checker }) => checker === "linearizable")?.verdict;
  };

  it("read first after a failed request, and so see the lost write", async () => {
    expect(await runOnForgetfulStore()).toBe("violated");
  });
});
