import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { expect, it } from "vitest";
import { output, programFiles } from "./hosted-world.ts";

it("resolves for a plain object by its paths, as Node.js does", async () => {
  const files = {
    "main.js": `const Module = require("module");
      for (const folder of ["a", "b"]) {
        const asker = { id: __filename, filename: __filename, paths: Module._nodeModulePaths(__dirname + "/" + folder) };
        console.log(require(Module._resolveFilename("word", asker)));
      }`,
    "a/node_modules/word/index.js": `module.exports = "a";`,
    "b/node_modules/word/index.js": `module.exports = "b";`,
  };
  const real = execFileSync(process.execPath, [join(programFiles(files), "main.js")], { encoding: "utf8" });
  expect(await output(files)).toEqual(real.trim().split("\n"));
});

it("resolves the aliases of jsconfig.json, and no other name by its baseUrl", async () => {
  const files = {
    "main.mjs": `import word from "@/first.js"; console.log(word); import("optional").catch(({ code }) => console.log(code));`,
    "lib/first.js": `module.exports = require("@/second");`,
    "lib/second.js": `module.exports = "hello";`,
    "optional.js": "",
    "jsconfig.json": JSON.stringify({ compilerOptions: { baseUrl: ".", paths: { "@/*": ["lib/*"] } } }),
  };
  expect(await output(files)).toEqual(["hello", "ERR_MODULE_NOT_FOUND"]);
});

it("gives a process the HOME of its user", async () => {
  expect(await output({ "main.js": `console.log(process.env.HOME === require("os").homedir());` })).toEqual(["true"]);
});
