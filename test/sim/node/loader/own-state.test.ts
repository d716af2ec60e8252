import { expect, it } from "vitest";
import { output, worldOf } from "./hosted-world.ts";

it("sets import.meta.main only in the entry module", async () => {
  const files = {
    "main.mjs": `import "./part.mjs"; console.log(import.meta.main);`,
    "part.mjs": `console.log(import.meta.main);`,
  };
  expect(await output(files)).toEqual(["false", "true"]);
});

it("lets a subscriber of Node's channels hear only its own process", async () => {
  const source = `const channel = require("diagnostics_channel").channel("shared"), own = require("os").hostname();
    channel.subscribe((from) => console.log(from));
    setTimeout(() => channel.publish(own), 1);`;
  expect((await worldOf(source, { nodes: ["n1", "n2"] }).run(10)).printed).toEqual(["1 n1 n1", "1 n2 n2"]);
});

it("gives a program nothing of the host's memory", async () => {
  const source = `for (let i = 0; i < 50; i++) Buffer.allocUnsafeSlow(4000).fill(1);
    console.log(Array.from({ length: 200 }, () => Buffer.allocUnsafe(1000)).some((buffer) => buffer.some(Boolean)));`;
  expect(await output({ "main.js": source })).toEqual(["false"]);
});
