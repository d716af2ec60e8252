import { expect, it } from "vitest";
import { surveyScenario } from "../../src/examine/discovery.ts";
import { abbreviatePattern, createStepMatcher, parseCallPattern } from "../../src/trace/calls/pattern.ts";
import { createMessageStep } from "../../src/trace/calls/step.ts";
import { project } from "../lab/stack/project.ts";

const { load, run } = project({
  // It speaks just enough of PostgreSQL's protocol to send notifications.
  "db.cjs": String.raw`require("node:net").createServer((socket) => socket.on("error", () => {}).once("data", () => {
    socket.write("Z\0\0\0\x05I");
    setInterval(() => socket.write("A\0\0\0\x0e\0\0\0\x07jobs\0\0"), 1000);
  })).listen(5432);`,
  "app.cjs": String.raw`const { connect } = require("node:net");
    connect(5432, "db").resume().write("\0\0\0\x10\0\x03\0\0user\0a\0\0");
    const cache = connect(6379, "cache").resume();
    const commands = ["EVAL return(1) 2 wait a", "EVALSHA f00 3 wait a b", "EVALSHA ba5 2 wait a"];
    let count = 0;
    setInterval(() => {
      const words = commands[count++ % 3].split(" ");
      cache.write("*" + words.length + "\r\n" + words.map((word) => "$" + word.length + "\r\n" + word + "\r\n").join(""));
    }, 1000);`,
});
const STACK = `nodes: [{ name: cache, program: redis }, { name: db, run: ./db.cjs }, { name: app, run: ./app.cjs }]
checks: []`;

it("names scripts by their keys, and notifications by their channel", async () => {
  const { survey } = await surveyScenario(await load(`${STACK}\nduration: 30s`));
  expect(survey.sites.map(({ name }) => name).sort()).toEqual([
    "app -> cache Lua wait 2 keys",
    "app -> cache Lua wait 3 keys",
    "db -> app write notification jobs",
  ]);
});

it.each([
  ["cache Lua wait 2 keys", 3],
  ["cache Lua wait", 2],
  ["app write notification jobs", 2],
  ["cache EVAL wait", 4],
  ["cache EVALSHA wait", 3],
  ["app write 0x41", 2],
  ["cache *keys", -1],
  ["app write *jobs", -1],
])("finds the second step of %s in second %i", async (pattern, second) => {
  const fault = `{ kind: pause, for: 1ms, at: { before: "${pattern}", nth: 2 } }`;
  const { result } = await run(`${STACK}\nduration: 6s\nfaults: [${fault}]`);
  expect(Math.floor(result.faults[0]!.startedAt / 1e6)).toBe(second);
});

it("tells binary messages apart by their first byte", () => {
  const step = createMessageStep({ name: "binary 0x02" }, { from: "a", to: "b" });
  const matches = (text: string): boolean => createStepMatcher(parseCallPattern(`b ${text}`)!, (node) => [node])(step);
  expect(step.site).toBe("write binary 0x02");
  expect(["write binary *", "write binary 0x02", "write binary 0x01"].map(matches)).toEqual([true, true, false]);
});

it("abbreviates a long statement in its middle", () => {
  const shown = abbreviatePattern(`api -> db SELECT ${"name, ".repeat(60)}id FROM jobs WHERE id = $1`);
  expect(shown).toMatch(/^api -> db SELECT .{1,40}….{1,30} FROM jobs WHERE id = \$1$/);
});
