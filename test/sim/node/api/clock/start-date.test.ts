import { join } from "node:path";
import { expect, it } from "vitest";
import { runScenario } from "../../../../../src/lab/run/run-scenario.ts";
import { programFiles, worldOf } from "../../loader/hosted-world.ts";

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

it("keeps a cleared object that is no immediate from the simulator's own event loop", async () => {
  await worldOf(`for (let i = 0; i < 3; i++) clearImmediate({});`).run(10);
  expect((await worldOf(`console.log("next run")`).run(10)).printed).toEqual(["0 n1 next run"]);
});

it.runIf(Reflect.has(process.getBuiltinModule("node:timers"), "enroll"))("runs an enrolled timer", async () => {
  const world = worldOf(`const timers = require("timers"), item = { _onTimeout: () => console.log("fired") };
    timers.enroll(item, 20); timers.active(item); setTimeout(() => timers.active(item), 10);`);
  expect((await world.run(100)).printed).toEqual(["30 n1 fired"]);
});
