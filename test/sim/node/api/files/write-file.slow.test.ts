import { join } from "node:path";
import { expect, it } from "vitest";
import { runScenario } from "../../../../../src/examine/examine.ts";
import { addAccount } from "../../../../../src/explain/add-account.ts";
import { nodeId } from "../../../../../src/ports/node-id.ts";
import { programFiles, worldOf, type HostedWorld } from "../../loader/hosted-world.ts";

const N1 = nodeId("n1");
const FS = `const fs = require("fs");`;
const texts = (world: HostedWorld): string[] => world.printed.map((line) => line.replace(/^\S+ n1 /, ""));
const losses = (world: HostedWorld) => world.records("point").filter(({ name }) => name === "disk.lost");

it.each([
  [
    `fs.appendFileSync("log", "x", { encoding: "utf8", flush: true })`,
    'a synchronous write of a string with encoding: "utf8"',
  ],
  [`fs.promises.open("log", "a").then((file) => file.appendFile("x", { flush: true }))`, "a FileHandle"],
])("says of a loss that Node.js ignored flush: %s", async (code, reason) => {
  const world = worldOf(`${FS} ${code}; setInterval(() => {}, 1000);`);
  await world.at(100, () => world.cluster.crash(N1)).run(200);
  expect(losses(world).map(({ fields }) => fields["missing"])).toEqual([
    `log was written, but not synced (Node.js ignores flush: true for ${reason})`,
  ]);
});

it.each([
  ["fs.writeFile('state', 'new', { signal }, done)", "new"],
  ["fs.promises.writeFile('state', 'new', { signal }).catch(done)", "new"],
  ["fs.promises.writeFile('state', 'new', { signal, flush: true }).catch(done)", ""],
])("leaves after an abort of %s the content %j", async (code, content) => {
  const world = await worldOf(`${FS} fs.writeFileSync("state", "old");
    const control = new AbortController(), { signal } = control;
    const done = (error) => console.log(error.name + ":" + fs.readFileSync("state"));
    ${code}; control.abort();`).run(100);
  expect(texts(world)).toEqual([`AbortError:${content}`]);
});

it.each([
  ["fs", 2],
  ["fs.promises", 4],
])("lets two concurrent large appends of %s leave %i runs of bytes", async (api, runs) => {
  const world =
    await worldOf(`${FS} for (const letter of "ab") ${api}.appendFile("log", letter.repeat(600000), ...(${api} === fs ? [() => {}] : []));
    setTimeout(() => console.log(fs.readFileSync("log", "latin1").match(/a+|b+/g).length), 50);`).run(100);
  expect(texts(world)).toEqual([String(runs)]);
});

it.each(["fs.appendFileSync('log', record)", "await fs.promises.appendFile('log', record)"])(
  "tears a large append at a page when a kill interrupts it, and loses no record that was acknowledged: %s",
  async (append) => {
    const source = `${FS} const record = Buffer.alloc(200000);
      if (fs.existsSync("log")) console.log("size", fs.statSync("log").size);
      else (async () => { for (;;) { ${append}; console.log("done"); await new Promise(setImmediate); } })();`;
    let torn = 0;
    for (let us = 3_000; us < 4_200; us += 100) {
      const world = worldOf(source);
      world.at(us / 1_000, () => world.cluster.kill(N1)).at(10, () => world.cluster.restart(N1));
      const lines = texts(await world.run(20));
      const size = Number(lines.pop()?.split(" ")[1]);
      expect(size).toBeGreaterThanOrEqual(lines.length * 200_000);
      expect(size % (losses(world).length === 0 ? 200_000 : 4_096)).toBe(0);
      torn += losses(world).length;
    }
    expect(torn).toBeGreaterThan(0);
  },
);

it("tells an ignored flush in the account of a failure", async () => {
  const store = `${FS} if (fs.existsSync("log")) require("assert").equal(fs.readFileSync("log", "utf8"), "x");
    fs.writeFileSync("log", "x", { encoding: "utf8", flush: true }); setInterval(() => {}, 1000);`;
  const nodes = [{ name: "store", run: join(programFiles({ "store.cjs": store }), "store.cjs") }];
  const faults = [{ kind: "crash", node: "store", at: "1s", for: "100ms" }] as const;
  const run = await runScenario(
    { name: "flush", nodes, faults: [...faults], duration: "2s" },
    { seed: "1", keepTrace: true },
  );
  expect(JSON.stringify(addAccount(run).result.account?.context)).toContain(
    "Node.js ignores flush: true for a synchronous write",
  );
});
