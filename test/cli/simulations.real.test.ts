// Bounds the number of simulations of common commands. Unlike CPU time, it is equal on every machine. Their order is free.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { loadFile } from "../../src/cli/scenario-files.ts";
import { watchSimulations, type EndedSimulation } from "../../src/lab/run/simulations.ts";
import { planSuite } from "../../src/suite/plan-suite.ts";
import { faultline, testFolder } from "../e2e/run-cli.ts";

const folder = testFolder();

// n1 has the values, and the others pass their requests on to it. All of them gossip.
folder.write(
  "peer.mjs",
  `import { createServer, request } from "node:http";
   import { text } from "node:stream/consumers";
   const values = new Map();
   const ask = (host, path, method, body) => new Promise((resolve) => {
     const call = request({ host, path, method, signal: AbortSignal.timeout(300) }, (answer) => resolve(text(answer).catch(() => {})));
     call.on("error", () => resolve()).end(body);
   });
   createServer(async (asked, answer) => {
     const body = await text(asked);
     if (asked.url === "/gossip") return answer.end();
     if (process.env.ID !== "n1") {
       const value = await ask("n1", asked.url, asked.method, body);
       return answer.writeHead(value === undefined ? 503 : 200).end(value);
     }
     if (asked.method === "PUT") values.set(asked.url, body);
     answer.end(values.get(asked.url) ?? "null");
   }).listen(80);
   setInterval(() => ask(process.env.ID === "n1" ? "n2" : "n1", "/gossip", "POST"), 500);`,
);
folder.write(
  "client.mjs",
  `let origin;
   export const open = (node) => void (origin = "http://" + node);
   async function send(key, init) {
     const answer = await fetch(origin + "/values/" + key, init);
     if (!answer.ok) throw new Error("refused");
     return answer.json();
   }
   export const read = (key) => send(key);
   export const write = (key, value) => send(key, { method: "PUT", body: String(value) });`,
);
const CLUSTER = `
nodes: [{ name: n, run: ./peer.mjs, count: 3, env: { ID: "{id}" } }]
workload: [{ kind: register, client: ./client.mjs, target: n, clients: 3, rate: 6/s }]
checks: [all, work-resumes]`;
folder.write(
  "cut.yaml",
  `${CLUSTER}\nfaults: [{ kind: partition, shape: isolate, node: n3, at: 4s, for: 2s }]\nduration: 16s`,
);
folder.write("cluster.yaml", `${CLUSTER}\nincidents: all`);

folder.write(
  "shop.mjs",
  `import { randomUUID } from "node:crypto";
   import { createServer } from "node:http";
   import { setTimeout as sleep } from "node:timers/promises";
   let drops = Number(process.env.DROPS ?? 0);
   async function charge(order) {
     const { ok } = await fetch("http://pay/charges", { method: "POST", body: JSON.stringify({ order }) });
     if (!ok && process.env.RETRY && drops-- <= 0) await sleep(Number(process.env.RETRY)).then(() => charge(order));
   }
   createServer((_, answer) => {
     const id = randomUUID();
     charge(id);
     answer.end(JSON.stringify({ id }));
   }).listen(80);`,
);
function writeShop(name: string, { env = "{ RETRY: '500' }", rows = ["pay fails"], skips = "" } = {}): void {
  const add = rows.map((row) => `{ name: ${row}, faults: [{ kind: stub-errors, for: 2s }] }`);
  folder.write(
    `${name}.yaml`,
    `
nodes:
  - { name: pay, program: http-stub, config: { routes: { POST /charges: { status: 201 } } } }
  - { name: shop, run: ./shop.mjs, env: ${env} }
workload: [{ kind: http, target: "http://shop", clients: 1, rate: 2/s, until: 10s, steps: [{ request: POST /orders }] }]
skipChecks: [${skips}]
incidents: { only: [], timings: 3, add: [${add.join(", ")}] }`,
  );
}

interface Made {
  readonly purpose: string;
  readonly seconds: number;
}

/** Runs a command. @returns its exit code, and each simulation with its simulated time. */
function run(line: string): { readonly code: number | null; readonly made: Made[] } {
  // What an earlier command has kept would hide the runs that this one needs.
  const env = { FAULTLINE_MODEL_CACHE: "off" };
  const { code, stderr } = faultline(folder.path, [...line.split(" "), "--reporter", "verbose"], env);
  const rows = [...stderr.matchAll(/^ {2}(.+), seed \S+ +(\d+\.\d) +\d+\.\d$/gm)];
  return { code, made: rows.map(([, purpose, seconds]) => ({ purpose: purpose!, seconds: Number(seconds) })) };
}

const listPurposes = (made: readonly Made[]): string[] => made.map(({ purpose }) => purpose).toSorted();
const count = (made: readonly Made[], purpose: string): number => made.filter((one) => one.purpose === purpose).length;
const countHourLong = (made: readonly Made[]): number => made.filter(({ seconds }) => seconds >= 3_600).length;

describe("a cluster", () => {
  it("makes no long run for generated clients that have ended", () => {
    const { code, made } = run("run cut.yaml --no-report");
    expect(code).toBe(0);
    expect(count(made, "run")).toBe(1);
    expect(count(made, "long run")).toBe(0);
    expect(made.length).toBeLessThanOrEqual(3);
  });

  it("shares its runs without faults among all timings", () => {
    const { code, made } = run("run cut.yaml --update --no-report --workers 1");
    expect(code).toBe(0);
    expect(count(made, "timing")).toBeGreaterThan(2);
    expect(made.length - count(made, "timing")).toBeLessThanOrEqual(2);
    expect(made.length).toBeLessThanOrEqual(10);
  });

  it("lists its rows from one run for its writers, and at most three others", async () => {
    const made: EndedSimulation[] = [];
    onTestFinished(watchSimulations({ onEnd: (simulation) => made.push(simulation) }));
    const [loaded] = await loadFile(join(folder.path, "cluster.yaml"));
    await planSuite(loaded!, { hasIncidents: true });
    const others = made.filter(({ purpose }) => purpose !== "writers probe");
    expect(made.length - others.length).toBe(1);
    expect(others.length).toBeLessThanOrEqual(3);
  });

  it("refuses a pattern that no row could match without any run", () => {
    expect(run("run cluster.yaml -t zzz")).toEqual({ code: 2, made: [] });
  });
});

describe("a service", () => {
  it("makes the runs without faults once, for any number of workers", () => {
    writeShop("two", { rows: ["pay fails", "pay fails again"] });
    const { code, made } = run("run two.yaml --no-report --workers 1");
    expect(code).toBe(0);
    expect(count(made, "timing")).toBe(2 * 3);
    expect(made.length - count(made, "timing")).toBeLessThanOrEqual(3);
    expect(listPurposes(run("run two.yaml --no-report --workers 2").made)).toEqual(listPurposes(made));
  });

  it("waits an hour for lost work once, and makes no run for a page that nobody gets", () => {
    // The row only gets worse. A failure would be explained on the console, with or without a page.
    const skips = "no-lost-work";
    writeShop("loses", { skips });
    expect(run("run loses.yaml --update --no-report --workers 1").code).toBe(0);
    writeShop("loses", { env: "{}", skips });

    const withoutPage = run("run loses.yaml --no-report --workers 1");
    expect(withoutPage.code).toBe(1);
    expect(countHourLong(withoutPage.made)).toBe(1);
    expect(count(withoutPage.made, "timeline")).toBe(0);
    expect(count(withoutPage.made, "explanation")).toBe(0);
    expect(withoutPage.made.length).toBeLessThanOrEqual(8);

    const withPage = run("run loses.yaml --workers 1");
    expect(countHourLong(withPage.made)).toBe(1);
    expect(count(withPage.made, "timeline")).toBe(1);
    expect(withPage.made.length).toBeLessThanOrEqual(12);
  });

  it("begins with the row that failed last", () => {
    const add =
      "{ name: slow, faults: [{ kind: delay, by: 5ms, for: 2s }] }, { name: down, faults: [{ kind: stub-errors, for: 2s }] }";
    writeShop("order", { env: "{}" });
    folder.write(
      "order.yaml",
      readFileSync(join(folder.path, "order.yaml"), "utf8").replace(/add: .*/, `add: [${add}] }`),
    );
    const findFirstRow = (): string | undefined =>
      /order › (\w+)/.exec(faultline(folder.path, ["run", "order.yaml", "--bail", "--workers", "1"]).stderr)?.[1];
    expect(findFirstRow()).toBe("slow");
    expect(findFirstRow()).toBe("down");
  });

  it("waits in every timing if some work has come late", () => {
    writeShop("late", { env: "{ RETRY: '600000', DROPS: '1' }" });
    const { made } = run("run late.yaml --update --no-report --workers 1");
    expect(countHourLong(made)).toBe(3);
  });
});
