// One disk under every kind of node. `node test/stores/measure.mjs` searches all stores, and `real/` has programs that are known to be right.
import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { ScenarioInput } from "../../src/lab/scenario/model.ts";
import { shrinkScenario } from "../../src/search/shrink/shrink-scenario.ts";
import { testFolder } from "../e2e/run-cli.ts";
import { project } from "../lab/stack/project.ts";
import { describeStore } from "./scenario.mjs";

const { run } = project({
  // Each start prints all files, and then changes them at random.
  "shuffle.cjs": `
    const fs = require("node:fs");
    const list = (folder) => fs.readdirSync(folder).sort().flatMap((name) => {
      const path = folder + "/" + name;
      if (fs.statSync(path).isDirectory()) return [path, ...list(path)];
      return path + "=" + fs.readFileSync(path, "latin1").replace(/(.)\\1*/gs, (run, byte) => byte.charCodeAt(0) + "*" + run.length + " ");
    });
    if (!fs.existsSync("top")) fs.mkdirSync("top/sub", { recursive: true });
    const found = list("top").join();
    console.log(found);
    let state = found.length + Math.floor(Date.now() / 1000) % 100;
    const draw = (count) => ((state = (Math.imul(state, 1103515245) + 12345) >>> 0) >>> 8) % count;
    const pick = () => ["top/a", "top/b", "top/sub/c"][draw(3)];
    const use = (path, work) => { const fd = fs.openSync(path, fs.existsSync(path) ? "r+" : "w"); work(fd); fs.closeSync(fd); };
    const sync = (path) => { const fd = fs.openSync(path, "r"); fs.fsyncSync(fd); fs.closeSync(fd); };
    for (const folder of [".", "top"]) sync(folder);
    for (let step = 1; step <= 14; step++) {
      const [path, other, does] = [pick(), pick(), draw(12)];
      if (does < 6) use(path, (fd) => fs.writeSync(fd, Buffer.alloc(1 + draw(6000), step), 0, undefined, does < 3 ? fs.fstatSync(fd).size : draw(3000)));
      else if (does < 7) use(path, (fd) => fs.ftruncateSync(fd, draw(2) * draw(5000)));
      else if (!fs.existsSync(path)) continue;
      else if (does < 9) fs.renameSync(path, other);
      else if (does < 10) fs.unlinkSync(path);
      else sync(does < 11 ? path : "top/sub");
    }
    setInterval(() => {}, 1e6);`,
  // It prints what a read and an append give, once a second.
  "probe.cjs": `
    const fs = require("node:fs");
    const attempt = (work) => { try { return work(); } catch (error) { return error.code; } };
    fs.writeFileSync("log", "abcd", { flush: true });
    setInterval(() => console.log(attempt(() => fs.readFileSync("log", "latin1")), attempt(() => fs.appendFileSync("log", "+") ?? "ok")), 1000);`,
  // The first start writes and syncs at 1 s, when syncs fail, and at 2 s. The second prints the files.
  "failed-syncs.cjs": `
    const fs = require("node:fs");
    const lengths = { small: 10, crossing: 5000, cut: 5000, rewritten: 5000 };
    const show = (name) => name + "=" + fs.readFileSync(name, "latin1").replace(/(.)\\1*/gs, (run, byte) => (byte === "\\0" ? "0" : byte) + run.length);
    if (fs.existsSync("small")) console.log(Object.keys(lengths).map(show).join(" "));
    else {
      const fds = Object.fromEntries(Object.keys(lengths).map((name) => [name, fs.openSync(name, "w")]));
      const syncAll = () => Object.values(fds).forEach((fd) => { try { fs.fsyncSync(fd); } catch {} });
      setTimeout(() => {
        for (const name in fds) fs.writeSync(fds[name], "a".repeat(lengths[name]));
        syncAll();
      }, 1000);
      setTimeout(() => {
        for (const name of ["small", "crossing"]) fs.writeSync(fds[name], "b");
        fs.ftruncateSync(fds.cut, 100);
        for (const offset of [0, 4999]) fs.writeSync(fds.rewritten, "b", offset);
        syncAll();
      }, 2000);
    }
    setInterval(() => {}, 1e6);`,
  "unsynced.cjs": `
    const fs = require("node:fs");
    const names = ["other-page", "same-page", "open", "closed"];
    if (fs.existsSync("open")) console.log(names.filter((name) => fs.readFileSync(name, "latin1").startsWith("data")).join());
    else {
      for (const name of names) fs.writeFileSync(name, Buffer.alloc(8192), { flush: true });
      fs.writeSync(fs.openSync("open", "w"), "data");
      fs.writeFileSync("closed", "data");
      for (const [name, offset] of [["other-page", 4096], ["same-page", 100]]) {
        fs.writeSync(fs.openSync(name, "r+"), "data");
        fs.writeSync(fs.openSync(name, fs.constants.O_RDWR | fs.constants.O_DSYNC), "more", offset);
      }
    }
    setInterval(() => {}, 1e6);`,
  "fills.cjs": `
    const fs = require("node:fs");
    const attempt = (work) => { try { return work(); } catch (error) { return error.code; } };
    const free = () => fs.statfsSync(".").bavail;
    const fd = fs.openSync("log", "w");
    const write = () => fs.writevSync(fd, [Buffer.alloc(5000), Buffer.alloc(5000)]);
    console.log(fs.statfsSync(".").blocks, free(), write(), free(), attempt(write), fs.fstatSync(fd).size);
    console.log(attempt(() => fs.writeFileSync("log", Buffer.alloc(9000))), fs.fstatSync(fd).size);
    setInterval(() => {}, 1e6);`,
  "stops.cjs": `setTimeout(() => require("node:fs").writeFileSync("log", "abcd"), 1000);`,
});

const KINDS = ["run: ./FILE", "command: [node, ./FILE]"];
const node = (kind: string, file: string): string => `nodes: [{ name: db, ${kind.replace("FILE", file)}, ready: 1ms }]`;
const shell = (line: string): string => `nodes: [{ name: db, command: [sh, -c, '${line}; sleep 99'], ready: 1ms }]`;

describe("a Node.js program and a command", () => {
  it.each([
    ["ext4", "3"],
    ["posix", "5"],
  ])("find the same files after power losses under %s", async (model, seed) => {
    const crashes = [1, 2, 3, 4, 5].map((second) => `{ kind: crash, node: db, at: ${second}s, for: 500ms }`);
    const rest = `disk: { model: ${model} }\nduration: 6s\nfaults: [${crashes.join()}]`;
    const simulated = await run(`${node(KINDS[0]!, "shuffle.cjs")}\n${rest}`, seed);
    const real = await run(`${node(KINDS[1]!, "shuffle.cjs")}\n${rest}`, seed);
    expect(new Set(simulated.lines).size).toBe(6);
    expect(real.lines).toEqual(simulated.lines);
  });

  it.each(KINDS)("meets every fault of the disk with %s", async (kind) => {
    const { lines, result } = await run(`
      ${node(kind, "probe.cjs")}
      duration: 8500ms
      faults:
        - { kind: disk-full, node: db, at: 500ms, for: 1s }
        - { kind: disk-read-only, node: db, at: 1500ms, for: 1s }
        - { kind: damage, node: db, how: unreadable, path: log, at: 2500ms, for: 1s }
        - { kind: damage, node: db, how: restore, path: "l*", at: 3600ms, for: 1s }
        - { kind: damage, node: db, how: truncate, bytes: 3, at: 5500ms }
        - { kind: damage, node: db, how: remove, at: 6500ms }
        - { kind: bit-rot, node: db, at: 7500ms }`);
    const seen = lines.map((line) => line.slice("db: ".length));
    expect(seen.slice(0, 7)).toEqual([
      "abcd ENOSPC",
      "abcd EROFS",
      "EIO ok",
      "abcd+ ok",
      "abcd+ ok",
      "abc ok",
      "ENOENT ok",
    ]);
    expect(seen[7]).toMatch(/^[^+] ok$/s);
    expect(result.exitCode).toBe(0);
  });

  it.each(KINDS)("loses only the pages of a failed sync that no later change touches, with %s", async (kind) => {
    const faults =
      "[{ kind: disk-fsync-fails, node: db, at: 900ms, for: 600ms }, { kind: crash, node: db, at: 3s, for: 100ms }]";
    const seen = new Set<string>();
    for (const seed of ["1", "2", "3"]) {
      const scenario = `${node(kind, "failed-syncs.cjs")}\ndisk: { model: ext4 }\nduration: 4s\nfaults: ${faults}`;
      for (const line of (await run(scenario, seed)).lines) seen.add(line);
    }
    seen.delete("db: small=a10b1 crossing=a5000b1 cut=a100 rewritten=b1a4998b1");
    expect([...seen]).toEqual(["db: small=a10b1 crossing=04096a904b1 cut=a100 rewritten=b1a4998b1"]);
  });

  it.each(KINDS)("saves only the pages of a write with O_DSYNC, and a rewrite at its close, with %s", async (kind) => {
    const rest = "disk: { model: ext4 }\nduration: 2s\nfaults: [{ kind: crash, node: db, at: 1s, for: 100ms }]";
    expect((await run(`${node(kind, "unsynced.cjs")}\n${rest}`)).lines).toEqual(["db: same-page,closed"]);
  });

  it.each(KINDS)("gets a short write and no free blocks from a full disk with %s", async (kind) => {
    const { lines } = await run(`${node(kind, "fills.cjs")}\nduration: 1s\ndisk: { capacity: 8192 }`);
    expect(lines).toEqual(["db: 2 2 8192 0 ENOSPC 8192", "db: ENOSPC 8192"]);
  });

  it.each(KINDS)("may stop on a full disk with %s", async (kind) => {
    const { result, story } = await run(`${node(kind, "stops.cjs")}\nduration: 2s\ndisk: { capacity: 3 }`);
    const warnings = result.warnings?.map(({ text }) => text) ?? [];
    expect([...story, ...warnings].join("\n")).toContain("ENOSPC");
    expect(result.outcome).not.toBe("violated");
  });
});

describe("a command", () => {
  const crash = "duration: 3s\nfaults: [{ kind: crash, node: db, at: 2s, for: 100ms }]";

  it("gets back folders, links and removed files whose changes were not synced", async () => {
    const setUp = "mkdir -p a/b; echo 1 > a/b/x; ln a/b/x y; ln -s y z; sync";
    const change = "rm y z; mv a c; rm -r c/b; mkdir a; echo 2 > a/b";
    const { lines } = await run(
      `${shell(`if [ -e a ]; then echo * a/* $(cat z) $(stat -c %h y); else ${setUp}; ${change}; fi`)}\n${crash}`,
    );
    expect(lines).toEqual(["db: a y z a/b 1 2"]);
  });

  it("keeps its writes after a write-back", async () => {
    const faults = "[{ kind: disk-write-back, node: db, at: 1s }, { kind: crash, node: db, at: 2s, for: 100ms }]";
    const { lines } = await run(`${shell("echo 1 >> log; wc -l < log")}\nduration: 3s\nfaults: ${faults}`);
    expect(lines).toEqual(["db: 1", "db: 2"]);
  });

  it("loses all of many megabytes that it has overwritten", async () => {
    const fill = (source: string): string =>
      `${source} | dd of=big bs=64k count=640 iflag=fullblock conv=notrunc status=none`;
    const line = `if [ -e big ]; then tr -d "\\0" < big | wc -c; else truncate -s 40M big; sync; ${fill("yes")}; fi`;
    expect((await run(`${shell(line)}\n${crash}`)).lines).toEqual(["db: 0"]);
  });

  it("leaves the run undecided if it cuts off more than the log can hold", async () => {
    const line = "truncate -s 600M big; echo end >> big; truncate -s 0 big";
    const { result } = await run(`${shell(line)}\n${crash}`);
    expect(result.error?.message).toContain("more unsynced changes than the simulator can take back");
    expect(result.exitCode).toBe(3);
  });
});

describe.runIf(spawnSync("unshare", ["-rm", "true"]).status === 0)("a full temporary folder", () => {
  const folder = testFolder();

  it("is named in an error, and is no failure of the program", () => {
    const commands = {
      maps: [
        "python3",
        "-Sc",
        "import mmap; f = open('f', 'w+b'); f.truncate(1 << 25); mmap.mmap(f.fileno(), 0).write(b'x' * (1 << 25))",
      ],
      writes: ["sh", "-c", "head -c 30000000 /dev/zero > f"],
    };
    const temporary = join(folder.path, "small");
    mkdirSync(temporary);
    const files = Object.entries({ ...commands, small: ["sh", "-c", "echo 1 > f; sleep 9"] }).map(([name, command]) => {
      const file = join(folder.path, `${name}.yaml`);
      writeFileSync(file, JSON.stringify({ nodes: [{ name, command }], duration: "1s" }));
      return file;
    });
    const script = 'mount -t tmpfs -o size=16m none "$TMPDIR" && "$@"';
    const args = [
      "-rm",
      "sh",
      "-c",
      script,
      "sh",
      process.execPath,
      "dist/cli/main.js",
      "run",
      ...files,
      "--no-report",
    ];
    const env = { ...process.env, TMPDIR: temporary };
    const { status, stdout } = spawnSync("unshare", args, { encoding: "utf8", env });
    expect(stdout.split(`no space left in ${temporary}`)).toHaveLength(3);
    expect(stdout).toContain("maps is stopped, because the real machine has failed.");
    expect(stdout).toContain("1/3 scenarios PASS");
    expect(status).toBe(70);
  });
});

describe("a store that renames without syncing the folder", () => {
  const scenario = describeStore("renames-without-syncing-the-folder", { as: "run", fixed: false });
  const faults = [{ kind: "crash", node: "db", at: "1s", for: "100ms" }];

  it("loses a write at a power loss, which the shrinker limits to the rename", async () => {
    const { scenario: shrunk } = await shrinkScenario({ ...scenario, faults } as ScenarioInput, { seed: "1" });
    expect(shrunk.faults).toMatchObject([{ kind: "crash", loses: { state: 1 } }]);
  });
});

it("a search finds the mistake of a store, and passes its fix", () => {
  const args = ["test/stores/measure.mjs", "renames-before-syncing", "--as", "run", "--runs", "3"];
  const { stdout, status } = spawnSync(process.execPath, args, { encoding: "utf8" });
  expect(stdout.match(/^✓/gm)).toHaveLength(2);
  expect(status).toBe(0);
});
