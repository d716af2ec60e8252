import { EventEmitter } from "node:events";
import { join } from "node:path";
import { inspect } from "node:util";
import { describe, expect, it } from "vitest";
import { HostedWorld, programFiles } from "./hosted-world.ts";

describe("what a process changes", () => {
  const text = `
    const path = require("path");
    console.log(path.join("a", "b"), require("node:path") === path, require("./data.json").list.length);
    path.join = () => "changed";
    require("./data.json").list.push(1);
    console.log(path.join("a", "b"), require("path").join());
  `;

  it("in modules and data no other process sees, nor its own next start", async () => {
    const folder = programFiles({ "main.js": text, "data.json": `{ "list": [] }` });
    const world = new HostedWorld(join(folder, "main.js"), { nodes: ["n1", "n2"] });
    const [n1] = world.cluster.nodes;
    world.at(10, () => n1?.kill()).at(20, () => n1?.start("restart"));
    await world.run(100);
    const start = (at: string): string[] => [`${at} a/b true 0`, `${at} changed changed`];
    expect(world.printed).toEqual(["0 n1", "0 n2", "20 n1"].flatMap(start));
  });

  it("for the whole runtime ends with the run", async () => {
    const folder = programFiles({
      "main.js": `
        Error.stackTraceLimit = 1;
        Error.prepareStackTrace = () => "mine";
        require("util").inspect.defaultOptions.depth = 0;
        require("events").defaultMaxListeners = 3;
        console.log(new Error("x").stack, { a: { b: {} } });
      `,
    });
    const before = [Error.stackTraceLimit, Object.getOwnPropertyDescriptor(Error, "prepareStackTrace")];
    const { depth } = inspect.defaultOptions;
    const listeners = EventEmitter.defaultMaxListeners;
    const world = await new HostedWorld(join(folder, "main.js")).run(10);
    expect(world.printed).toEqual(["0 n1 mine { a: [Object] }"]);
    expect([Error.stackTraceLimit, Object.getOwnPropertyDescriptor(Error, "prepareStackTrace")]).toEqual(before);
    expect([inspect.defaultOptions.depth, EventEmitter.defaultMaxListeners]).toEqual([depth, listeners]);
  });
});

describe("a path in a stack", () => {
  it("leads to its file, wherever the entry file and the package are", async () => {
    const source = `
      const file = /\\(?([^\\s(]+):\\d+:\\d+\\)?$/.exec(new Error().stack.split("\\n")[1])[1];
      console.log(file, require("node:fs").existsSync(file));`;
    const folder = programFiles({
      "package.json": "{}",
      "lib/main.js": 'require("./models/user.js"); require("outer");',
      "lib/models/user.js": source,
      "node_modules/outer/index.js": 'require("inner");',
      "node_modules/outer/node_modules/inner/index.js": source,
    });
    const world = await new HostedWorld(join(folder, "lib/main.js")).run(10);
    expect(world.printed).toEqual([
      "0 n1 lib/models/user.js true",
      "0 n1 node_modules/outer/node_modules/inner/index.js true",
    ]);
  });
});

describe("data", () => {
  it("of any length is a process's own, with its names as they are", async () => {
    const data = JSON.stringify({ __proto__x: 1, list: Array.from({ length: 3_000 }, (_, index) => ({ index })) });
    const tricky = `{ "__proto__": { "a": 1 }, "rest": "${"x".repeat(10_000)}" }`;
    const folder = programFiles({
      "main.js": `
        const { list } = require("./data.json");
        console.log(list.length, list[5].index, Object.keys(require("./tricky.json")).join());
        list[5].index = "changed";
      `,
      "data.json": data,
      "tricky.json": tricky,
    });
    const world = await new HostedWorld(join(folder, "main.js"), { nodes: ["n1", "n2", "n3"] }).run(10);
    expect(world.printed).toEqual(["n1", "n2", "n3"].map((node) => `0 ${node} 3000 5 __proto__,rest`));
  });
});
