import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { runScenario } from "../../../../../src/examine/examine.ts";
import type { DiskEffect } from "../../../../../src/sim/disk/disk-effect.ts";
import { programFiles, worldOf, type HostedWorld } from "../../loader/hosted-world.ts";

const FS = `const fs = require("fs"), fsp = fs.promises; const syncDir = (path) => fs.fsyncSync(fs.openSync(path, "r"));`;
const texts = (world: HostedWorld): string[] => world.printed.map((line) => line.replace(/^\S+ n1 /, ""));
const affect = (world: HostedWorld, effect: Partial<DiskEffect>): (() => void) =>
  world.cluster.node("n1").disk.addEffect({ fault: "f", touch: () => undefined, ...effect });

/** The lines that `after` prints on 20 nodes, when the first process ran `before` and then ended by `how`. */
async function outcomes(
  before: string,
  after: string,
  { how = "crash", atMs = 50, effect = {} } = {},
): Promise<string[]> {
  const source = `${FS} if (process.pid === 1001) { ${before}; setInterval(() => {}, 1000); } else console.log(String(${after}));`;
  const nodes = Array.from({ length: 20 }, (_, i) => `n${String(i + 1)}`);
  const world = worldOf(source, { nodes });
  for (const node of world.cluster.nodes) {
    node.disk.addEffect({ fault: "f", touch: () => undefined, loseUnsynced: true, ...effect });
    world.at(atMs, () => (how === "crash" ? node.crash() : node.kill())).at(100, () => node.start("restart"));
  }
  await world.run(200);
  expect(world.cluster.errors).toEqual([]);
  const linesOf = (id: string): string[] => world.printed.flatMap((line) => line.split(` ${id} `)[1] ?? []);
  return [...new Set(nodes.map((id) => linesOf(id).join()))].sort();
}

describe("file calls on the thread pool", () => {
  it("truncate before they write, happen later than the call, and change their order", async () => {
    const world = worldOf(`${FS} (async () => {
      const [seen, orders] = [new Set(), new Set()];
      for (let i = 0; i < 20; i++) {
        fs.writeFileSync("f", "old");
        const writing = fsp.writeFile("f", "new", { flush: true });
        if (fs.readFileSync("f", "utf8") !== "old") seen.add("early");
        seen.add(await fsp.readFile("f", "utf8"));
        await writing;
        await Promise.all([..."ab"].map((letter) => fsp.appendFile("f", letter)));
        orders.add(fs.readFileSync("f", "utf8"));
      }
      console.log(seen.has(""), seen.has("early"), orders.size);
    })();`);
    expect(texts(await world.run(1_000))).toEqual(["true false 2"]);
  });

  it.each([
    ["between its jobs", "{ flush: true }", { atMs: 0.5 }],
    ["within its one job, on a slow disk", "{}", { atMs: 15, effect: { slowOpBy: 10_000 } }],
  ])("can leave an empty file after a kill %s", async (_name, options, kill) => {
    const before = `fs.writeFileSync("f", "old"); fsp.writeFile("f", "new", ${options})`;
    expect(await outcomes(before, `fs.readFileSync("f")`, { how: "kill", ...kill })).toContain("");
  });
});

describe("a power loss", () => {
  it.each([
    ["flush", `fs.appendFileSync("f", "x", { flush: true })`, ["x"]],
    ["flush of a promise", `fsp.appendFile("f", "x", { flush: true })`, ["x"]],
    ["O_SYNC", `fs.writeSync(fs.openSync("f", "as"), "x")`, ["x"]],
    ["no sync", `fs.appendFileSync("f", "x")`, ["", "x"]],
  ])("after a write with %s", async (_name, write, expected) => {
    expect(await outcomes(`fs.writeFileSync("f", ""); syncDir("."); ${write}`, `fs.readFileSync("f")`)).toEqual(
      expected,
    );
  });

  it("finds a renamed folder whole under one of its names", async () => {
    const before = `fs.mkdirSync("a"); for (const name of "xyz") fs.writeFileSync("a/" + name, ""); syncDir("a"); fs.renameSync("a", "b")`;
    const after = `["a", "b"].filter(fs.existsSync).map((name) => name + fs.readdirSync(name).join(""))`;
    expect(await outcomes(before, after)).toEqual(["axyz", "bxyz"]);
    expect(await outcomes(`${before}; fs.writeFileSync("b/n", ""); syncDir("b")`, after)).toEqual(["bnxyz"]);
  });

  it("does not shorten a file by a torn overwrite", async () => {
    const before = `const fd = fs.openSync("f", "w"); fs.writeSync(fd, "a".repeat(2000)); fs.fsyncSync(fd); fs.writeSync(fd, "b".repeat(1000), 0)`;
    const after = `fs.readFileSync("f", "utf8").match(/a+|b+/g).map((run) => run.length + run[0])`;
    expect(await outcomes(before, after, { effect: { tornWrites: true } })).toEqual(["512b,1488a"]);
  });

  it("keeps both names of a file, and its time", async () => {
    const before = `fs.writeFileSync("f", "x", { flush: true }); fs.linkSync("f", "g"); syncDir(".")`;
    expect(await outcomes(before, `[fs.statSync("f").nlink, Date.now() - fs.statSync("g").mtimeMs]`)).toEqual([
      "2,100",
    ]);
  });
});

describe("a faulty disk", () => {
  const TIMED = `${FS} const fd = fs.openSync("f", "w");
    setTimeout(() => { const start = Date.now(); for (let i = 0; i < 2; i++) fs.fsyncSync(fd); console.log(Date.now() - start); }, 10);`;

  it.each([
    ["slow", { slowSyncBy: 100_000 }, "214 n1 204"],
    ["slow for a time", { slowSyncBy: 100_000, endsAt: 50_000 }, "114 n1 104"],
    ["stuck for a time", { stuck: true, endsAt: 300_000 }, "304 n1 294"],
    ["stuck until it is released", { stuck: true }, "400 n1 4"],
  ])("blocks a synchronous call while it is %s", async (_name, effect, line) => {
    const world = worldOf(TIMED);
    world.at(5, () => void world.at(400, affect(world, effect)));
    expect((await world.run(1_000)).printed).toEqual([line]);
  });

  it("keeps the threads of the pool while it is stuck", async () => {
    const world = worldOf(`${FS} for (const name of "abcd") fsp.writeFile(name, "x");
      setTimeout(() => require("zlib").gzip("x", () => console.log(Date.now() % 1000 >= 300)), 10);`);
    world.at(300, affect(world, { stuck: true }));
    expect(texts(await world.run(1_000))).toEqual(["true"]);
  });

  it("loses no line that came before a write which a kill leaves", async () => {
    const before = `syncDir("."); console.log("sent"); fs.writeFileSync("f", ""); console.log("lost")`;
    expect(await outcomes(before, `fs.existsSync("f")`, { how: "kill", atMs: 1 })).toEqual(["sent,true"]);
  });
});

it("names a real data file that survives a wipe", async () => {
  const folder = programFiles({
    "main.cjs": `require("fs").existsSync("db.json");`,
    "db.json": "{}",
  });
  const { result } = await runScenario(
    {
      name: "wiped",
      nodes: [{ run: join(folder, "main.cjs") }],
      faults: [{ kind: "wipe", node: "n1", at: "1s", for: "1s" }],
      duration: "3s",
    },
    { seed: "1" },
  );
  expect(result.notes).toEqual([expect.stringContaining('"db.json" exists in the real folder')]);
});
