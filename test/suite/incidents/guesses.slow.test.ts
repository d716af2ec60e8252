// A wrong guess at the shape of a system, or at its timeouts, must not take rows away.
import { describe, expect, it } from "vitest";
import { listWarnings } from "../../../src/results/warnings.ts";
import { measureByWork } from "../../../src/results/metrics.ts";
import { playWritten } from "../../../src/suite/incidents/incident-run.ts";
import { judgeTiming } from "../../../src/suite/incidents/judge-timing.ts";
import { planSuite } from "../../../src/suite/plan-suite.ts";
import { project } from "../../lab/stack/project.ts";
import { listRows } from "./play.ts";

const { load, run } = project({
  "lines.mjs": `
    import { createServer } from "node:net";
    createServer((socket) => socket.on("error", () => {}).on("data", () => socket.write("250\\n"))).listen(7000);`,
  "asks-lines.mjs": `
    import { createServer } from "node:http";
    import { connect } from "node:net";
    const sockets = ["prices1", "prices2"].map((host) => connect(7000, host).on("error", () => {}));
    let turn = 0;
    createServer((_, response) => sockets[turn++ % 2].once("data", (price) => response.end(price)).write("tea\\n")).listen(80);`,
  "broker.mjs": `
    import { connect, createServer } from "node:net";
    createServer((socket) => socket.on("data", () => setTimeout(() => socket.write('{"type":"records"}\\n'), 500))).listen(9092);
    for (const leader of ["b1", "b2"].filter((id) => id !== process.env.ID)) {
      const pull = () => socket.write('{"type":"fetch"}\\n');
      const socket = connect(9092, leader, pull).on("data", pull).on("error", () => {});
    }
    if (process.env.SESSION_MS) setTimeout(() => {}, Number(process.env.SESSION_MS));`,
  "prices.mjs": `
    import { createServer } from "node:http";
    createServer((_, response) => response.end("250")).listen(80);`,
  "peer.mjs": `
    import { createServer } from "node:http";
    createServer((_, response) => response.end()).listen(80);
    const greet = (peer) => fetch("http://" + peer, { method: "POST" }).then((answer) => answer.text(), () => {});
    setInterval(() => process.env.PEERS.split(",").forEach(greet), 1000);`,
  "archiver.mjs": `
    import { appendFileSync } from "node:fs";
    setInterval(async () => appendFileSync("prices", await (await fetch("http://prices")).text()), 1000);`,
  "hub.mjs": `
    import { connect, createServer } from "node:net";
    const redis = connect(6379, "redis").resume();
    const send = (...words) => redis.write(["*" + words.length, ...words.flatMap((word) => ["$" + word.length, word]), ""].join("\\r\\n"));
    setInterval(() => send("SET", "lock", String(Math.random()), "NX", "PX", "1000"), 1100);
    createServer((socket) => setInterval(() => socket.write("news\\n"), 1000)).listen(7000);`,
  "listener.mjs": `
    import { connect } from "node:net";
    const silence = setTimeout(() => process.exit(1), 30_000);
    connect(7000, "hub").on("data", () => silence.refresh());`,
  "api.mjs": `
    import { lookup } from "node:dns/promises";
    import { createServer } from "node:http";
    const { FIXED } = process.env;
    const findAddress = async () => (await lookup("prices")).address;
    const ask = async (host) => (await fetch("http://" + host, { signal: AbortSignal.timeout(1000) })).text();
    let address, turn = 0, hosts = ["prices1", "prices2"];
    const WAYS = {
      name: () => ask("prices"),
      address: async () => ask(FIXED ? await findAddress() : (address ??= await findAddress())),
      balance() {
        const host = hosts[turn++ % hosts.length];
        return ask(host).catch(() => {
          const others = hosts.filter((other) => other !== host);
          if (!FIXED) hosts = others;
          return ask(others[0]);
        });
      },
    };
    createServer((_, response) =>
      WAYS[process.argv[2]]().then((price) => response.end(price), () => response.writeHead(502).end()),
    ).listen(80);`,
});

const SHOP = `
workload: [{ kind: http, target: "http://api", rate: 1/s, until: 12s, steps: [{ request: GET /tea }] }]
incidents: { timings: 1 }`;

async function listShopRows(prices: string, api: string) {
  return listRows(await load(`nodes: [{ name: prices, ${prices} }, { name: api, after: prices, ${api} }]${SHOP}`));
}

async function listBrokerRows(env = "") {
  const nodes = ["b1", "b2", "b3"].map((id) => `{ name: ${id}, run: ./broker.mjs, env: { ID: ${id}, ${env} } }`);
  return listRows(await load(`nodes: [${nodes.join()}]\nduration: 10s\nincidents: { timings: 1 }`));
}

it("keeps the rows of a service that speaks a protocol of its own to its backends", async () => {
  const { names } = await listShopRows("count: 2, run: ./lines.mjs", "run: ./asks-lines.mjs");
  expect(names).toEqual(expect.arrayContaining(["prices restarts", "api is killed"]));
});

it("gives a different program that members call the rows of a dependency, and keeps those of the members", async () => {
  const { names } = await listRows(
    await load(`
      nodes: [{ name: prices, run: ./prices.mjs }, { name: n, count: 3, run: ./peer.mjs, env: { PEERS: "{peers},prices" } }]
      duration: 10s
      incidents: all`),
  );
  expect(names).toEqual(
    expect.arrayContaining([
      "the controller prices restarts",
      "the controller prices is down",
      "a member of n is paused",
    ]),
  );
});

it("cuts one of two consumers from a store, although they have divided their calls", async () => {
  const consumer = (id: string) => `{ name: w${id}, run: ./peer.mjs, env: { PEERS: "jobs,shard${id}" } }`;
  const stores = ["jobs", "shard1", "shard2"].map((name) => `{ name: ${name}, run: ./prices.mjs, args: [${name}] }`);
  const { names } = await listRows(
    await load(`nodes: [${stores.join()}, ${consumer("1")}, ${consumer("2")}]\nduration: 10s\nincidents: all`),
  );
  expect(names).toEqual(expect.arrayContaining(["w1 is killed", "w1 is cut from jobs", "w2 is cut from jobs"]));
});

it("names both groups of a cluster in the titles of its rows", async () => {
  const group = (name: string) =>
    `{ name: ${name}, count: 2, run: ./peer.mjs, env: { PEERS: "east1,west1,east2,west2" } }`;
  const { incidents } = await listRows(
    await load(`nodes: [${group("east")}, ${group("west")}]\nduration: 10s\nincidents: all`),
  );
  expect(incidents.find(({ name }) => name === "east1 is split")?.describe("5 s")).toBe(
    "the cluster of east and west is split for 5 s",
  );
});

it("says that no rule reads the files of a consumer", async () => {
  const loaded = await load(`
    nodes: [{ name: prices, run: ./prices.mjs }, { name: archiver, run: ./archiver.mjs, after: prices }]
    duration: 10s
    incidents: { skip: [storms] }`);
  const { notes } = await planSuite(loaded, { hasIncidents: true });
  expect(notes.join()).toContain("No rule reads the files of archiver,");
});

it("cuts a hub off for longer than the timers of its clients, however short its lock is", async () => {
  const { incidents } = await listRows(
    await load(`
      nodes:
        - { name: redis, program: redis }
        - { name: hub, run: ./hub.mjs, after: redis }
        - { name: listener, count: 2, run: ./listener.mjs, after: hub }
      duration: 10s
      incidents: all`),
  );
  expect(incidents.find(({ name }) => name === "hub is cut off")?.length).toBeGreaterThan(30_000_000);
});

describe("the rows of members", () => {
  it("hit a member that only follows", async () => {
    const { incidents } = await listBrokerRows();
    expect(incidents.find(({ name }) => name === "a member of b is paused")?.nodes).toEqual(["b1", "b2", "b3"]);
  });

  it("outlast a session, if no failover shows its end", async () => {
    const { incidents } = await listBrokerRows('SESSION_MS: "18000"');
    expect(incidents.find(({ name }) => name === "a member of b is isolated")?.length).toBe(22_300_000);
  });
});

describe("a dependency that returns at a new address", () => {
  const ROW = "prices restarts at a new address";
  const listAddressRows = (more: string) => listShopRows("run: ./prices.mjs", `run: ./api.mjs, ${more}`);

  it("fails a service that keeps the old one, and passes one that looks it up again", async () => {
    const bug = await (await listAddressRows("args: [address]")).play(ROW);
    expect(bug.verdict).toBe("failed");
    expect(bug.advice?.join()).toContain("look the name up again");
    const fix = await (await listAddressRows('args: [address], env: { FIXED: "1" }')).play(ROW);
    expect(fix.verdict).toBe("passed");
  });

  it("gives no warning of the messages to the old one", async () => {
    const { result } = await run(`
      nodes: [{ name: prices, run: ./prices.mjs }, { name: api, run: ./api.mjs, args: [address], after: prices }]
      workload: [{ kind: http, target: "http://api", rate: 1/s, until: 8s, steps: [{ request: GET /tea }] }]
      faults: [{ kind: restart, node: prices, how: stop, down: 1s, at: 3s, newAddress: true }]
      checks: [no-uncaught-exception]`);
    expect(result.counts.fail + result.counts.info).toBeGreaterThan(2);
    expect(listWarnings(result).map(({ kind }) => kind)).not.toContain("dropped-traffic");
  });

  it("is no row for a service that connects by name", async () => {
    const { names } = await listAddressRows("args: [name]");
    expect(names).toContain("prices restarts");
    expect(names).not.toContain(ROW);
  });
});

it("warns of a replica that is back and gets no work, and passes once it gets some", async () => {
  const play = async (env: string) =>
    (await listShopRows("count: 2, run: ./prices.mjs", `run: ./api.mjs, args: [balance], env: { ${env} }`)).play(
      "prices restarts",
    );
  const bug = await play("");
  expect(bug.verdict).toBe("warned");
  expect(bug.reason).toMatch(/api sent prices\d no work after the faults/);
  expect((await play('FIXED: "1"')).verdict).toBe("passed");
});

it("does not say that a row has survived while its recovery is only a lower bound", async () => {
  const loaded = await load(`
    nodes: [{ name: api, run: ./prices.mjs }]
    workload: [{ kind: http, target: "http://api", rate: 1/s, until: 8s, steps: [{ request: GET /tea }] }]
    faults: [{ kind: pause, node: api, at: 2s, for: 1s }]`);
  const played = await playWritten(loaded, { seed: "1" });
  expect(judgeTiming(played).verdict).toBe("passed");
  const recovery = measureByWork("us", [["GET /tea", { value: 8_300_000, isOpen: true }]]);
  const result = { ...played.trial.result, metrics: { recovery } };
  expect(judgeTiming({ ...played, trial: { ...played.trial, result } })).toMatchObject({
    verdict: "warned",
    reason: expect.stringContaining("GET /tea had not fully come back") as string,
  });
});
