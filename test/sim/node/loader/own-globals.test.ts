import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { HostedWorld, output, programFiles } from "./hosted-world.ts";

async function run(files: Readonly<Record<string, string>>, nodes: readonly string[]): Promise<readonly string[]> {
  const world = new HostedWorld(join(programFiles(files), "main.js"), { nodes });
  await world.run(100);
  expect(world.cluster.errors).toEqual([]);
  return world.printed;
}

describe("the global object of a process", () => {
  const before = Reflect.ownKeys(globalThis);
  const prototype: unknown = Object.getPrototypeOf(globalThis);

  it("gives each process its own names, also without saying the object", async () => {
    const text = `
      console.log(typeof mine);
      globalThis.mine = process.env.ID ?? require("node:os").hostname();
      setTimeout(() => console.log(mine, new Function("return mine")(), "mine" in globalThis, require("./other")), 10);
    `;
    const lines = await run({ "main.js": text, "other.js": `module.exports = mine;` }, ["n1", "n2"]);
    expect(lines).toEqual(["0 n1 undefined", "0 n2 undefined", "10 n1 n1 n1 true n1", "10 n2 n2 n2 true n2"]);
  });

  it("gives a process its own in place of the runtime's", async () => {
    const text = `
      const first = require("node:os").hostname() === "n1";
      if (first) globalThis.fetch = () => "replaced";
      setTimeout(() => console.log(first ? fetch() : typeof fetch, fetch === globalThis.fetch), 10);
    `;
    const real = globalThis.fetch;
    expect(await run({ "main.js": text }, ["n1", "n2"])).toEqual(["10 n1 replaced true", "10 n2 function true"]);
    expect(globalThis.fetch).toBe(real);
  });

  it("takes what is assigned without a declaration, and knows no other names", async () => {
    const lines = await output({
      "main.js": `
        for (leaked = 0; leaked < 3; leaked++) ;
        (function () { this.viaThis = 1; })();
        console.log(leaked, globalThis.leaked, viaThis, typeof nobody);
        try { nobody; } catch (error) { console.log(error.message); }
        delete globalThis.leaked;
        console.log(typeof leaked, Object.prototype.toString.call(globalThis), globalThis.hasOwnProperty("viaThis"));
      `,
    });
    expect(lines).toEqual(["3 3 1 undefined", "nobody is not defined", "undefined [object global] true"]);
  });

  it("shows nothing of what this process's other code has there", async () => {
    const other = globalThis as { otherCode?: unknown };
    other.otherCode = { registry: 1 };
    try {
      const lines = await output({
        "main.js": `
          console.log(globalThis.otherCode, "otherCode" in globalThis, Object.keys(globalThis).includes("otherCode"));
          globalThis.otherCode = "own";
          console.log(otherCode, typeof globalThis.toString, "fetch" in globalThis, Object.keys(globalThis).includes("fetch"));
        `,
      });
      expect(lines).toEqual(["undefined false false", "own function true true"]);
      expect(other.otherCode).toEqual({ registry: 1 });
    } finally {
      delete other.otherCode;
    }
  });

  it("leaves nothing behind", () => {
    expect(Reflect.ownKeys(globalThis)).toEqual(before);
    expect(Object.getPrototypeOf(globalThis)).toBe(prototype);
  });
});
