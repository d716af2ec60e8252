import { expect, it } from "vitest";
import { runStack } from "../../packs/http/stack.ts";

/** It announces its vote at 0.5 s, and saves it 20 ms later unless it is forgetful. */
const VOTER = `const fs = require("node:fs");
console.log("vote " + (fs.existsSync("vote") ? "cast" : "open"));
if (!fs.existsSync("started")) {
  fs.writeFileSync("started", "");
  setTimeout(() => console.log("vote cast"), 500);
  if (process.env.FORGETS !== "yes") setTimeout(() => fs.promises.writeFile("vote", ""), 520);
}
setInterval(() => {}, 1000);`;

async function judge(kind: string, until: string, forgets: string, at = "510ms") {
  const yaml = `nodes: [{ name: app, run: ./voter.cjs, env: { FORGETS: "${forgets}" }, observe: { vote: "^vote (\\\\w+)" } }]
faults:
  - { kind: ${kind}, node: app, at: ${at}, until: ${until}, optional: true }
  - { kind: kill, node: app, at: 2s, for: 100ms }
checks: [{ survives-restart: vote }]
duration: 4s`;
  return (await runStack(yaml, { "voter.cjs": VOTER })).outcome;
}

it.each(["pause", "disk-stuck"])(
  "takes a %s for the reason of a loss only if it lasted until the kill",
  async (kind) => {
    expect(await judge(kind, "1s", "yes")).toBe("violated");
    expect(await judge(kind, "1s", "no")).toBe("holds");
    expect(await judge(kind, "2050ms", "no")).not.toBe("violated");
  },
);

it.each([
  ["a sync that was a little slower", "disk-slow, syncBy: 1ms", "100ms"],
  ["a pause that began after the write", "pause", "1500ms"],
])("does not take %s for the reason of a loss", async (_, kind, at) => {
  expect(await judge(kind, "2050ms", "yes", at)).toBe("violated");
});

it("tolerates the loss of a write that a slow disk kept pending", async () => {
  expect(await judge("disk-slow, opBy: 2s", "2050ms", "no", "400ms")).not.toBe("violated");
});
