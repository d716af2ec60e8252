// What the loader keeps or prepares for speed must not show in a program.
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { toFilePath } from "../../../../src/sim/node/api/border.ts";
import { HostedWorld, output, programFiles } from "./hosted-world.ts";

async function run(main: string): Promise<readonly string[]> {
  const world = new HostedWorld(main, { nodes: ["n1", "n2"] });
  await world.run(100);
  expect(world.cluster.errors).toEqual([]);
  return world.printed;
}

describe("a file that assigns to a global by its bare name", () => {
  const ASSIGNS = `
    if (require("node:os").hostname() === "n1") { btoa = () => "own"; }
    setTimeout(() => console.log(btoa("a")), 10);
  `;

  it("changes only its own process, in a later run too", async () => {
    const real = btoa;
    const main = join(programFiles({ "main.js": ASSIGNS }), "main.js");
    expect(await run(main)).toEqual(["10 n1 own", "10 n2 YQ=="]);
    expect(await run(main)).toEqual(["10 n1 own", "10 n2 YQ=="]);
    expect(btoa).toBe(real);
  });

  it("is searched again when a node has written another text under its name", async () => {
    const text = `
      for (const code of ["", ${JSON.stringify(ASSIGNS.replace("btoa =", "btoa\0="))}.replace("\\0", " ")]) {
        require("node:fs").writeFileSync(__dirname + "/made.js", code);
        require("./made.js");
        delete require.cache[require.resolve("./made.js")];
      }
    `;
    expect(await run(join(programFiles({ "main.js": text }), "main.js"))).toEqual(["10.1 n1 own", "10.1 n2 YQ=="]);
  });
});

describe("a class of a package that gets methods in a loop", () => {
  it("keeps its text, its members and the lines after it", async () => {
    const client = [
      "class Client { quit() {} }",
      '(() => { for (const name of ["get", "set"]) Client.prototype[name] = () => new Error(name).stack; })();',
      "module.exports = Client;",
    ];
    const lines = await output({
      "main.js": `
        const Client = require("client");
        console.log(String(Client), Object.getOwnPropertyNames(Client.prototype).join());
        console.log(/index.js:(\\d+)/.exec(new Client().set())[1]);
      `,
      "node_modules/client/index.js": client.join("\n"),
    });
    expect(lines).toEqual(["class Client { quit() {} } constructor,quit,get,set", "2"]);
  });
});

describe("the path of a URL", () => {
  it.each([
    "/a/b.js",
    "/a/../b.js",
    "/a/./b",
    "/a/..",
    "/a//b",
    "/a/",
    "/a%20b",
    "/a?b#c",
    "/@a/.b/..c",
    "localhost/a",
  ])("is that of Node.js for %s", (rest) => {
    expect(toFilePath(`file://${rest}`)).toBe(fileURLToPath(`file://${rest}`, { windows: false }));
  });
});
