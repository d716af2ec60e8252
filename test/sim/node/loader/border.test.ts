import { realpathSync, symlinkSync, mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, it } from "vitest";
import { programFrames } from "../../../../src/lab/run/stack-frames.ts";
import { findHostPrebuild, listHostNames } from "../../../../src/sim/node/loader/host-builds.ts";
import type { HostedProgramOptions } from "../../../../src/sim/node/loader/start-process.ts";
import { readFullStack } from "../../../../src/sim/node/patches/sandbox.ts";
import { HostedWorld, programFiles } from "./hosted-world.ts";

const PROJECT = "/_faultline/_/_/_project";
type Files = Readonly<Record<string, string>>;

async function print(file: string, program: Partial<HostedProgramOptions> = {}): Promise<string[]> {
  const world = await new HostedWorld(file, { program }).run(100);
  for (const { error } of world.cluster.errors) throw error;
  return world.printed.map((line) => line.replace(/^\S+ \S+ /, ""));
}

function below(folder: string, files: Files): Files {
  return Object.fromEntries(Object.entries(files).map(([path, text]) => [`${folder}/${path}`, text]));
}

function link(target: string, path: string): void {
  mkdirSync(dirname(path), { recursive: true });
  symlinkSync(target, path, "junction");
}

describe("the paths of a node", () => {
  const WHERE = { "package.json": "{}", "src/main.js": "console.log(process.cwd(), __filename)" };

  it.each([
    ["by itself", {}],
    ["within another package", { "package.json": "{}" }],
    ["within a repository", { ".git/HEAD": "" }],
  ])("are the same for a checkout %s", async (_where, around) => {
    const top = programFiles({ ...around, ...below("a (1)/shop", WHERE) });
    expect(await print(join(top, "a (1)/shop/src/main.js"))).toEqual([`${PROJECT} ${PROJECT}/src/main.js`]);
  });

  it("are the same for a checkout behind a link", async () => {
    const top = programFiles(below("real", WHERE));
    link(join(top, "real"), join(top, "linked"));
    expect(await print(join(top, "linked/src/main.js"))).toEqual([`${PROJECT} ${PROJECT}/src/main.js`]);
  });

  it("start at the root of a workspace", async () => {
    const top = programFiles({
      "package.json": '{ "workspaces": ["packages/*"] }',
      "packages/api/package.json": "{}",
      "packages/api/main.js": 'console.log(process.cwd(), require("ids"))',
      "packages/ids/package.json": '{ "name": "ids" }',
      "packages/ids/index.js": "module.exports = __filename",
    });
    link(join(top, "packages/ids"), join(top, "node_modules/ids"));
    expect(await print(join(top, "packages/api/main.js"))).toEqual([
      `${PROJECT}/packages/api ${PROJECT}/packages/ids/index.js`,
    ]);
  });

  it.each(["api", "services/eu/api", "a/b/c/d/e/api"])("reach the whole repository from %s", async (folder) => {
    const up = folder.replace(/[^/]+/g, "..");
    const main = `const fs = require("fs"), path = require("path");
      const root = path.resolve(__dirname, "${up}");
      fs.writeFileSync(path.join(root, "${folder}/state"), "kept");
      console.log(require(path.join(root, "app/ids.js")), fs.readFileSync("state", "utf8"), fs.readdirSync(root).includes("app"));`;
    const top = programFiles({
      ".git/HEAD": "",
      "app/ids.js": 'module.exports = require("fs").readFileSync(__dirname + "/first.txt", "utf8")',
      "app/first.txt": "7",
      ...below(folder, { "package.json": "{}", "main.js": main }),
    });
    expect(await print(join(top, folder, "main.js"))).toEqual(["7 kept true"]);
  });

  it("show a linked package where an installed one is, and give its own packages a place", async () => {
    const top = programFiles({
      "shop/package.json": "{}",
      "shop/main.mjs": 'import paths from "logger"; console.log(...paths)',
      "work/packages/logger/package.json": '{ "name": "logger" }',
      "work/packages/logger/index.js": `const { name } = JSON.parse(require("fs").readFileSync(__dirname + "/package.json"));
        module.exports = [name, __filename, require("colours")]`,
      "work/node_modules/colours/index.js": "module.exports = require('fs').realpathSync(__filename)",
    });
    link(join(top, "work/packages/logger"), join(top, "shop/node_modules/logger"));
    expect(await print(join(top, "shop/main.mjs"))).toEqual([
      `logger ${PROJECT}/node_modules/logger/index.js /_linked/1/node_modules/colours/index.js`,
    ]);
  });

  it("include the real ones, which lead to the same files and modules", async () => {
    const main = `const fs = require("fs"), { ROOT } = process.env;
      fs.writeFileSync(ROOT + "/state", "kept");
      console.log(fs.readFileSync("state", "utf8"), fs.readFileSync(ROOT + "/a.txt", "utf8"), require(ROOT + "/b.js") === require("./b"));`;
    const top = programFiles({ "main.js": main, "a.txt": "real", "b.js": "" });
    expect(await print(join(top, "main.js"), { env: { ROOT: top } })).toEqual(["kept real true"]);
  });

  it("keep a working directory that the host lacks", async () => {
    const top = programFiles({
      "main.js": 'require("fs").writeFileSync("x", ""); console.log(process.cwd(), __dirname)',
    });
    expect(await print(join(top, "main.js"), { cwd: "/srv/absent" })).toEqual([`/srv/absent ${PROJECT}`]);
  });

  it("include the folders that a program adds to module.paths", async () => {
    const main = 'module.paths.push(__dirname + "/lib"); console.log(require("own"))';
    expect(await print(join(programFiles({ "main.js": main, "lib/own.js": "module.exports = 1" }), "main.js"))).toEqual(
      ["1"],
    );
  });
});

it("binds a UDP socket to an address within the same event, on every version of Node.js", async () => {
  const main = `setImmediate(() => console.log("later"));
    const socket = require("dgram").createSocket("udp4").bind(53, () => (console.log("bound"), socket.close()));`;
  expect(await print(join(programFiles({ "main.js": main }), "main.js"))).toEqual(["bound", "later"]);
});

describe("an uncaught error", () => {
  it("is recorded with paths from the working directory", async () => {
    const top = programFiles({ "main.js": 'require("fs").readFileSync(__dirname + "/config/local.json")' });
    const world = await new HostedWorld(join(top, "main.js")).run(10);
    expect(world.cluster.errors.map(({ text }) => text)).toEqual([
      "Error: ENOENT: no such file or directory, open './config/local.json'",
    ]);
  });

  it("shows a program's formatter neither the simulator's frames nor those of Node.js", async () => {
    const main = `Error.prepareStackTrace = (_, frames) => frames.map((frame) => frame.getFileName()).join(" ");
      setTimeout(() => console.log(new Error().stack), 1);`;
    const world = await new HostedWorld(join(programFiles({ "main.js": main }), "main.js")).run(10);
    expect(world.printed).toEqual([`1 n1 ${PROJECT}/main.js node:internal/simulator node:internal/simulator`]);
  });

  it("leads to the real file, also if the program formats its stacks itself", async () => {
    const main = `Error.prepareStackTrace = (error, frames) => [error, ...frames].join("\\n    at ");
      const error = new Error("own");
      console.log(error.stack.split("\\n")[1]);
      throw error;`;
    const top = realpathSync(programFiles({ "main.js": main }));
    const world = await new HostedWorld(join(top, "main.js")).run(10);
    expect(world.printed).toEqual([`0 n1     at Object.<anonymous> (${PROJECT}/main.js:2:21)`]);
    expect(world.cluster.errors.map(({ error }) => programFrames(readFullStack(error))[0])).toEqual([
      `at Object.<anonymous> (${top.replaceAll("\\", "/")}/main.js:2:21)`,
    ]);
  });
});

describe("a package that picks its add-on by platform", () => {
  const MAC = { platform: "darwin", arch: "arm64", isMusl: false };
  const WINDOWS = { platform: "win32", arch: "x64", isMusl: false };
  const ALPINE = { platform: "linux", arch: "x64", isMusl: true };

  it.each([
    ["@node-rs/argon2-linux-x64-gnu", MAC, "@node-rs/argon2-darwin-arm64"],
    ["@node-rs/argon2-linux-x64-gnu", WINDOWS, "@node-rs/argon2-win32-x64-msvc"],
    ["./argon2.linux-x64-gnu.node", ALPINE, "./argon2.linux-x64-musl.node"],
    ["@img/sharp-linux-x64/sharp.node", ALPINE, "@img/sharp-linuxmusl-x64/sharp.node"],
    ["./napi-v6-linux-glibc-x64/sqlite3.node", MAC, "./napi-v6-darwin-unknown-arm64/sqlite3.node"],
  ])("finds %s on %o", (request, host, expected) => {
    expect(listHostNames(request, host)).toContain(expected);
  });

  it.each([
    [MAC, "darwin-x64+arm64/bcrypt.node"],
    [WINDOWS, "win32-x64/bcrypt.node"],
    [ALPINE, "linux-x64/bcrypt.musl.node"],
  ])("gets the prebuild of %o", (host, expected) => {
    const builds = [
      "darwin-x64+arm64/bcrypt",
      "win32-arm64/bcrypt",
      "win32-x64/bcrypt",
      "linux-x64/bcrypt.glibc",
      "linux-x64/bcrypt.musl",
    ];
    const folder = join(
      programFiles(Object.fromEntries(builds.map((name) => [`prebuilds/${name}.node`, ""]))),
      "prebuilds",
    );
    expect(findHostPrebuild(join(folder, "linux-x64/bcrypt.glibc.node"), host)).toBe(join(folder, expected));
  });
});
