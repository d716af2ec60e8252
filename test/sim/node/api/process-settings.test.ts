import { join } from "node:path";
import { expect, it } from "vitest";
import { runScenario } from "../../../../src/examine/examine.ts";
import { programFiles, worldOf } from "../loader/hosted-world.ts";

async function printAt(date: string): Promise<unknown[]> {
  const source = `const print = () => console.log(new Date().toTimeString().slice(0, 17)); print(); setTimeout(print, 2000);`;
  const run = join(programFiles({ "main.cjs": source }), "main.cjs");
  const scenario = { name: "date", date, nodes: [{ run, env: { TZ: "Europe/Berlin" } }], duration: "3s" };
  const { trace } = await runScenario(scenario, { seed: "1", keepTrace: true });
  return [...trace!].flatMap((record) =>
    record.kind === "point" && record.name === "stdout" ? record.fields["text"] : [],
  );
}

it("starts at the scenario's date, and crosses into summer time", async () => {
  expect(await printAt("2026-03-29T01:59:59+01:00")).toEqual(["01:59:59 GMT+0100", "03:00:01 GMT+0200"]);
});

it.each(["2026-03-29T01:59:59", "2026-02-30", "1969-01-01", "tomorrow"])("rejects the date %s", async (date) => {
  await expect(printAt(date)).rejects.toMatchObject({ problems: [{ path: ["date"] }] });
});

it("makes a relative working directory absolute", async () => {
  const world = await worldOf(`console.log(process.cwd())`, { program: { cwd: "." } }).run(10);
  expect(world.printed).toEqual(["0 n1 /_faultline/_/_/_project"]);
});

it("keeps a cleared object that is no immediate from the simulator's own event loop", async () => {
  await worldOf(`for (let i = 0; i < 3; i++) clearImmediate({});`).run(10);
  expect((await worldOf(`console.log("next run")`).run(10)).printed).toEqual(["0 n1 next run"]);
});

it("keeps changes to fs.promises, the streams of fs and Node's defaults from other nodes and later runs", async () => {
  const source = `const fs = require("fs"), net = require("net"), stream = require("stream");
    console.log(fs.promises.own, fs.WriteStream.own, fs.ReadStream.prototype.own, fs.promises === require("fs/promises"));
    fs.promises.own = fs.ReadStream.prototype.own = 1;
    fs.WriteStream = { own: 1 };
    if (require("os").hostname() === "n2") {
      console.log(stream.getDefaultHighWaterMark(true), net.getDefaultAutoSelectFamily());
      stream.setDefaultHighWaterMark(true, 1);
      net.setDefaultAutoSelectFamily(false);
    }`;
  const printed = [
    "0 n1 undefined undefined undefined true",
    "0 n2 undefined undefined undefined true",
    "0 n2 16 true",
  ];
  for (let run = 0; run < 2; run++)
    expect((await worldOf(source, { nodes: ["n1", "n2"] }).run(10)).printed).toEqual(printed);
});
