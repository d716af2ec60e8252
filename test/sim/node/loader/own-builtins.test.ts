import { existsSync } from "node:fs";
import { Server } from "node:http";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { definesScenario } from "../../../../src/lab/scenario/file-as-program.ts";
import { HostedWorld, output, programFiles } from "./hosted-world.ts";

/** Runs a file on n1 and n2 for 100 ms; `ID` is the node's name. */
async function onTwo(source: string): Promise<{ lines: string[]; world: HostedWorld }> {
  const file = join(programFiles({ "main.cjs": `const { ID } = process.env;\n${source}` }), "main.cjs");
  const world = new HostedWorld(file, { nodes: ["n1", "n2"], program: { env: { ID: "{id}" } } });
  await world.run(100);
  return { lines: world.printed.map((line) => line.replace(/^\S+ /, "")), world };
}

describe("a change to a built-in object", () => {
  it.each([
    ["an addition", "Array.prototype.mark = ID", "[].mark"],
    ["a member that is not configurable", "Object.defineProperty(Reflect, 'mark', { value: ID })", "Reflect.mark"],
    ["several members", "Object.defineProperties(String.prototype, { mark: { get: () => ID } })", "''.mark"],
    ["a class of a module", "require('http').Server.prototype.mark = ID", "require('http').Server.prototype.mark"],
  ])("is its process's own, and gone after the run: %s", async (_, change, read) => {
    const { lines } = await onTwo(`
      console.log(${read});
      if (ID === "n1") ${change};
      setTimeout(() => console.log(${read}), 10);`);
    expect(lines).toEqual(["n1 undefined", "n2 undefined", "n1 n1", "n2 undefined"]);
    for (const object of [Array.prototype, Reflect, String.prototype, Server.prototype])
      expect("mark" in object).toBe(false);
  });

  it.each([
    ["Promise", "Promise = Own"],
    ["Promise", "global.Promise = Own"],
    ["Promise", "global.Promise = Promise = Own"],
    ["Date", "Date=Own"],
    ["structuredClone", "structuredClone = Own"],
    ["Buffer", "Buffer = Own"],
    ["fetch", "fetch = Own"],
    ["crypto", "globalThis.crypto = Own"],
    ["Blob", "Blob = Own"],
  ])("may replace the global %s: %s", async (name, change) => {
    const before: unknown = Reflect.get(globalThis, name);
    const { lines } = await onTwo(`
      const Own = new Proxy(${name}, {});
      const first = ${name};
      if (ID === "n1") setTimeout(() => { ${change}; }, 5);
      setTimeout(() => console.log(${name} === first, ${name} === Own), 10);`);
    expect(lines).toEqual(["n1 false true", "n2 true false"]);
    expect(Reflect.get(globalThis, name)).toBe(before);
  });

  it("is not wrapped again by the next process", async () => {
    const { lines } = await onTwo(`
      const { abs } = Math;
      Math.abs = (x) => abs(x) + (ID === "n1" ? 10 : 200);
      setTimeout(() => console.log(Math.abs(-1)), 10);`);
    expect([lines, Math.abs(-1)]).toEqual([["n1 11", "n2 201"], 1]);
  });

  it("may be a deletion", async () => {
    const { lines } = await onTwo(`
      if (ID === "n1") delete String.prototype.big;
      setTimeout(() => console.log(typeof "".big), 10);`);
    expect([lines, "big" in String.prototype]).toEqual([["n1 undefined", "n2 function"], true]);
  });

  it("is absent for the polyfill of the next process", async () => {
    const { lines } = await onTwo(`console.log("mark" in BigInt.prototype); BigInt.prototype.mark = 1;`);
    expect(lines).toEqual(["n1 false", "n2 false"]);
  });

  it("is reported and undone if a late assignment made it", async () => {
    const { world } = await onTwo(`setTimeout(() => { Number.prototype.mark = ID; }, 10);`);
    expect([world.kernel.sharedBuiltins, "mark" in Number.prototype]).toEqual([["Number.prototype.mark"], false]);
  });

  it("is its process's own if a module that loads late makes it", async () => {
    const folder = programFiles({
      "main.cjs": `
        if (process.env.ID === "n1") for (const i of [1, 2, 3]) setTimeout(() => require(\`./late\${i}.cjs\`), i);
        setTimeout(() => console.log([].mark, "".mark), 10);`,
      "late1.cjs": "Array.prototype.mark = 1;",
      "late2.cjs": "",
      "late3.cjs": "String.prototype.mark = 3;",
    });
    const world = new HostedWorld(join(folder, "main.cjs"), { nodes: ["n1", "n2"], program: { env: { ID: "{id}" } } });
    await world.run(100);
    expect([world.printed, world.kernel.sharedBuiltins]).toEqual([["10 n1 1 3", "10 n2 undefined undefined"], []]);
  });

  it("may assign the simulated clock to itself", async () => {
    expect((await onTwo(`Date.now = Date.now || null; console.log(Date.now());`)).lines[0]).toBe("n1 1767225600000");
  });
});

describe("a process", () => {
  it("finds itself on the real global object", async () => {
    const folder = programFiles({
      "main.cjs": `
        const real = Function("return this")().process;
        real.on("exit", () => require("fs").writeFileSync(__dirname + "/written", "x"));
        console.log(real === process);`,
    });
    const listeners = process.listenerCount("exit");
    const world = new HostedWorld(join(folder, "main.cjs"));
    await world.run(100);
    expect([world.printed, process.listenerCount("exit")]).toEqual([["0 n1 true"], listeners]);
    expect(existsSync(join(folder, "written"))).toBe(false);
  });

  it.each([
    ["exit", "first"],
    ["uncaughtException", "second"],
  ])("dies if its listener of %s throws", async (event, message) => {
    const { world } = await onTwo(`
      process.on("${event}", () => { throw new Error("second"); });
      require("fs").readFile(__filename, () => { throw new Error("first"); });`);
    expect(world.cluster.errors.map(({ error }) => error.message)).toEqual([message, message]);
  });

  it("reads the real files of its repository, and no others", async () => {
    const outside = programFiles({ "secret.txt": "x" });
    const main = `
      const fs = require("fs");
      console.log(["../shared/config.json", ${JSON.stringify(join(outside, "secret.txt"))}, "/etc/passwd"].map(fs.existsSync).join());
      console.log(fs.readdirSync("../..").length);`;
    const files = { "app/main.cjs": main, "app/package.json": "{}", "shared/config.json": "{}", "package.json": "{}" };
    const [exists, siblings] = await output(files);
    expect(exists).toContain("true,false,false");
    expect(siblings).toMatch(/\b0$/);
  });

  it("has streams that use the functions of fs that it replaced", async () => {
    const { lines } = await onTwo(`
      const fs = require("fs");
      const { write } = fs;
      let calls = 0;
      if (ID === "n1") fs.write = (...args) => (calls++, write(...args));
      fs.createWriteStream("out.txt").end("x", () => console.log(calls));`);
    expect(lines.toSorted()).toEqual(["n1 1", "n2 0"]);
  });

  it("is no scenario file for mentioning the package", () => {
    expect(definesScenario(`const isSimulated = process.env.MODE === "faultline"; // see defineScenario`)).toBe(false);
    expect(definesScenario(`import * as f from "faultline";`)).toBe(true);
  });
});
