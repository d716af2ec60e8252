// Rows for what production does. Each catches a bug that the plainer rows miss, and passes its fix.
import { expect, it } from "vitest";
import { project } from "../../lab/stack/project.ts";
import { listRows } from "./play.ts";

const { load } = project({
  "feed.mjs": `
    import { createServer } from "node:net";
    createServer((socket) => socket.on("error", () => {}).on("data", () => socket.write("250\\n"))).listen(7000);`,
  // It takes a connection that soon ends again for a refusal, and gives up.
  "reader.mjs": `
    import { connect } from "node:net";
    let lossAt = -Infinity;
    (function open() {
      let timer;
      const socket = connect(7000, "feed", () => (timer = setInterval(() => socket.write("price\\n"), 500)));
      socket.resume().on("error", () => {}).on("close", () => {
        clearInterval(timer);
        const isRepeated = timer !== undefined && performance.now() - lossAt < 8000;
        if (timer !== undefined) lossAt = performance.now();
        if (process.env.FIXED || !isRepeated) setTimeout(open, 200);
      });
    })();
    setInterval(() => {}, 1000);`,
  // It rejects a member that registers again before its last registration is old.
  "member.mjs": `
    import { createServer } from "node:http";
    const { ID, PEERS, FIXED } = process.env;
    const boot = String(Math.random());
    const known = new Map();
    createServer(({ headers: { id, boot } }, response) => {
      const old = known.get(id);
      const isNew = old !== undefined && old.boot !== boot;
      if (isNew && !FIXED && performance.now() - old.since < 8000) throw new Error("two members with one id");
      if (old === undefined || isNew) known.set(id, { boot, since: isNew ? performance.now() : -Infinity });
      response.end();
    }).listen(80);
    const greet = (peer) => fetch("http://" + peer, { method: "POST", headers: { id: ID, boot }, signal: AbortSignal.timeout(300) });
    setInterval(() => PEERS.split(",").forEach((peer) => greet(peer).then((answer) => answer.text(), () => {})), 500);`,
  // Two replicas divide the orders by the last digit of their names, and any other replica takes those of the second.
  "biller.mjs": `
    import { hostname } from "node:os";
    const { FIXED } = process.env;
    const share = FIXED ? { biller1: 0, biller2: 1 }[hostname()] : Number(hostname() !== "biller1");
    setInterval(() => {
      const order = Math.floor(Date.now() / 1000);
      if (order % 2 !== share) return;
      fetch("http://pay/charges", { method: "POST", body: JSON.stringify({ order }), headers: { "content-type": "application/json" } })
        .then((answer) => answer.text(), () => {});
    }, 1000);`,
  "cron.mjs": `
    import { existsSync, readFileSync, writeFileSync } from "node:fs";
    const readTurn = () => Math.floor(Date.now() / 20_000);
    let done = process.env.FIXED && existsSync("done") ? Number(readFileSync("done", "utf8")) : readTurn();
    setInterval(() => {
      if (done >= readTurn()) return;
      writeFileSync("done", String(++done));
      fetch("http://mail/reports", { method: "POST" }).then((answer) => answer.text(), () => {});
    }, 1000);`,
});

const STUB = 'program: http-stub, config: { routes: { "POST /*": { status: 201 } } }';

/** The rows of a scenario with its bug, and with its fix. */
async function listBoth(write: (fixed: string) => string) {
  const list = async (fixed: string) => listRows(await load(`${write(fixed)}\nincidents: all`));
  return { bug: await list('FIXED: ""'), fix: await list('FIXED: "1"') };
}

it("finds a client that gives up when its dependency reboots twice", async () => {
  const { bug, fix } = await listBoth(
    (env) => `nodes: [{ name: feed, run: ./feed.mjs }, { name: app, run: ./reader.mjs, after: feed, env: { ${env} } }]
explore: { allow: [data-loss] }
duration: 12s`,
  );
  expect((await bug.play("feed restarts")).verdict).toBe("passed");
  expect((await bug.play("feed reboots twice")).verdict).toBe("failed");
  expect((await fix.play("feed reboots twice")).verdict).toBe("passed");
});

it("finds a cluster that does not take back a member that reboots twice", async () => {
  const { bug, fix } = await listBoth(
    (env) => `nodes: [{ name: n, count: 3, run: ./member.mjs, env: { ID: "{id}", PEERS: "{peers}", ${env} } }]
duration: 10s`,
  );
  expect((await bug.play("a member of n is killed")).verdict).toBe("passed");
  expect((await bug.play("a member of n reboots twice")).reason).toContain("two members with one id");
  expect((await fix.play("a member of n reboots twice")).verdict).toBe("passed");
});

it("finds work that an added replica does again", async () => {
  const { bug, fix } = await listBoth(
    (env) => `nodes: [{ name: pay, ${STUB} }, { name: biller, count: 2, run: ./biller.mjs, env: { ${env} } }]
duration: 20s
checks: [all, { at-most-once: { call: pay POST /charges, by: json.order } }]`,
  );
  const failed = await bug.play("biller gets another replica");
  expect(failed.verdict).toBe("failed");
  expect(failed.reason).toContain("biller-surge → pay POST /charges took effect twice");
  expect((await fix.play("biller gets another replica")).verdict).toBe("passed");
});

it("counts the runs that a schedule skips, and none that it makes up for", async () => {
  const { bug, fix } = await listBoth(
    (env) => `nodes: [{ name: mail, ${STUB} }, { name: cron, run: ./cron.mjs, env: { ${env} } }]
duration: 2m`,
  );
  const count = async ({ play }: typeof bug) => {
    const timings = [
      await play("cron is killed", 2),
      await play("cron is killed", 4),
      await play("cron is killed", 6),
      await play("cron is killed", 8),
    ];
    return timings.map(({ metrics }) => metrics?.["skipped-runs"]?.value);
  };
  expect(await count(bug)).toContain(1);
  expect(await count(fix)).toEqual([0, 0, 0, 0]);
});
