// What a table says about the limits of its rows.
import { expect, it } from "vitest";
import type { SuiteResult } from "../../src/suite/suite.ts";
import { createFolder, SHOP } from "./folder.ts";

/** It pings its peers. With DETECTS, it reports one that has been silent for 2 s. */
const MEMBER = `import { createServer } from "node:http";
const { PEERS, DETECTS } = process.env;
const heard = new Map();
createServer((_, response) => response.end()).listen(80);
setInterval(() => {
  for (const peer of PEERS.split(","))
    fetch("http://" + peer, { method: "POST", signal: AbortSignal.timeout(300) })
      .then((answer) => answer.text())
      .then(() => heard.set(peer, performance.now()), () => {});
  for (const time of heard.values()) if (DETECTS && performance.now() - time > 2000) console.log("a member is dead");
}, 1000);`;

it("says if no other member has reacted to a fault", async () => {
  const write = (
    detects: string,
  ) => `nodes: [{ name: n, count: 3, run: ./member.mjs, env: { PEERS: "{peers}", DETECTS: "${detects}" } }]
duration: 10s
incidents: { only: ["* is isolated"], timings: 1 }`;
  const { runWarm } = createFolder({ "member.mjs": MEMBER, "deaf.yaml": write(""), "alert.yaml": write("1") });
  expect((await runWarm("run deaf.yaml --no-report")).text).toMatch(
    /No other node reacted in "a member of n is isolated for /,
  );
  const { text } = await runWarm("run alert.yaml --no-report");
  expect(text).toContain("1 survived");
  expect(text).not.toContain("reacted");
});

it("says that one timing is too few for a gate", async () => {
  const { runWarm, edit } = createFolder(SHOP);
  edit("shop.yaml", '"* is unreachable", "* is killed"], timings: 3', '"* is killed"], timings: 1');
  expect((await runWarm("run shop.yaml --update --no-report")).text).toContain(
    "With 1 timing for each row, a harmless change",
  );
  expect((await runWarm("run shop.yaml --no-report")).text).not.toContain("harmless");
});

it("names the nodes and the links that no row has hit, also in the merge of shards", async () => {
  const write = (skip: string) => `nodes:
  - { name: pay, program: http-stub, config: { routes: { "POST /*": { status: 201 } } } }
  - { name: app, run: ./app.mjs }
duration: 10s
incidents: { skip: [storms, pay, "* flaps", "the first *", ${skip}], timings: 1 }`;
  const { runWarm } = createFolder({
    "app.mjs": `setInterval(() => fetch("http://pay/charges", { method: "POST" }).then((answer) => answer.text(), () => {}), 1000);`,
    "uncut.yaml": write('"* is cut off"'),
    "cut.yaml": write(""),
  });
  const note = "Not hit: no row has stopped or paused pay, and none has broken the link app – pay.";
  expect((await runWarm("run uncut.yaml --no-report")).text).toContain(note);
  expect((await runWarm("run cut.yaml --no-report")).text).toContain("Not hit: no row has stopped or paused pay.");
  expect((await runWarm("run cut.yaml --no-report -t killed")).text).not.toContain("Not hit");
  for (const shard of [1, 2])
    expect((await runWarm(`run uncut.yaml --shard ${shard}/2`)).text).not.toContain("Not hit");
  expect((await runWarm("merge reports")).text).toContain(note);
});

it("reports a failure that needs no fault once, and still tries the fault of each row", async () => {
  // At some seeds it dies at its first start. It also dies if a request times out.
  const { runWarm, read } = createFolder({
    "app.mjs": `if (Math.random() > 0.6 && Date.now() % 60_000 < 1000) throw new Error("lost the race");
const onError = (error) => { if (error.name === "TimeoutError") throw new Error("cannot pay"); };
const pay = () => fetch("http://pay/charges", { method: "POST", signal: AbortSignal.timeout(500) });
setInterval(() => pay().then((answer) => answer.text(), onError), 1000);`,
    "shop.yaml": `nodes:
  - { name: pay, program: http-stub, config: { routes: { "POST /*": { status: 201 } } } }
  - { name: app, run: ./app.mjs, after: pay }
duration: 10s
incidents: { only: [pay is slow, pay answers 503, app is killed, a clock is set back], timings: 1 }`,
  });
  const { code, stdout } = await runWarm("run shop.yaml");
  expect(code).toBe(1);
  const { rows } = JSON.parse(read("reports/suite-shop/suite.json")) as SuiteResult;
  expect(rows.filter(({ reason }) => reason?.includes("lost the race"))).toHaveLength(1);
  expect(stdout).toMatch(/failed before its fault.*\n.* at \d of \d timings/);
  // The first timings of these rows lose the race.
  const retried = rows.filter(({ worst }) => (worst?.timing ?? 0) > 1);
  expect(retried.find(({ name }) => name === "pay is slow")?.reason).toBe("app threw Error: cannot pay");
  expect(retried.map(({ verdict }) => verdict)).toContain("passed");
});
