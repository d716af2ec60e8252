import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { HostedWorld, output, programFiles } from "./hosted-world.ts";
import { withSlashes } from "../../../../src/text/paths.ts";

describe("a hosted program", () => {
  it("runs a file with what it requires", async () => {
    const lines = await output({
      "main.js": `
        const { greet } = require("./lib/greet");
        console.log(greet(require("./package.json").name), require.main === module, __filename, module.id);
      `,
      "lib/greet.js": `exports.greet = (name) => "hello " + name;`,
      "package.json": `{ "name": "app" }`,
    });
    expect(lines).toEqual(["hello app true ./main.js ."]);
  });

  it("gives each node its own environment, arguments and modules", async () => {
    const folder = programFiles({
      "main.js": `
        const counter = require("./counter");
        counter.value++;
        globalThis.shared = (globalThis.shared ?? 0) + 1;
        console.log(process.env.ID, process.env.PEERS, process.argv.slice(2).join(), counter.value, globalThis.shared);
      `,
      "counter.js": `exports.value = 0;`,
    });
    const world = new HostedWorld(join(folder, "main.js"), {
      nodes: ["n1", "n2", "n3"],
      program: { env: { ID: "{id}", PEERS: "{peers}" }, args: ["--name={id}"] },
    });
    await world.run(10);
    expect(world.printed).toEqual([
      "0 n1 n1 n2,n3 --name=n1 1 1",
      "0 n2 n2 n1,n3 --name=n2 1 1",
      "0 n3 n3 n1,n2 --name=n3 1 1",
    ]);
    expect("shared" in globalThis).toBe(false);
  });

  it("prints whole lines, and tells them and its files", async () => {
    const folder = programFiles({
      "main.js": `process.stdout.write("a\\nb"); process.stderr.write("c\\n"); console.log("d");`,
    });
    const heard: unknown[] = [];
    const file = join(folder, "main.js");
    const world = new HostedWorld(file, {
      program: {
        onFile: (path, sha256) => heard.push([path, sha256]),
      },
    });
    await world.run(10);
    expect(world.printed).toEqual(["0 n1 a", "0 n1 !c", "0 n1 bd"]);
    expect(heard).toEqual([[file, createHash("sha256").update(readFileSync(file)).digest("hex")]]);
  });

  it("tells the package of each file, once", async () => {
    const folder = programFiles({
      "main.js": `require("a"); require("a/other");`,
      "package.json": `{ "name": "app" }`,
      "node_modules/a/package.json": `{ "version": "1.0.0" }`,
      "node_modules/a/index.js": "",
      "node_modules/a/other.js": "",
    });
    const files: string[] = [];
    const onFile = (path: string): unknown => files.push(path.slice(folder.length + 1));
    await new HostedWorld(join(folder, "main.js"), { program: { onFile } }).run(10);
    const ofPackage = ["index.js", "package.json", "other.js"].map((file) => `node_modules/a/${file}`);
    expect(files.map(withSlashes)).toEqual(["main.js", "package.json", ...ofPackage]);
  });
});
