import { expect, it } from "vitest";
import { runStack } from "../../packs/http/stack.ts";

const files = {
  "n.cjs": `const net = require("net");
net.createServer((socket) => socket.on("error", () => {})).listen(80);
if (require("os").hostname() === "east1") setTimeout(() => ["east2", "west"].forEach((name) => {
  const startMs = Date.now();
  const report = (what) => console.log(name, what, Date.now() - startMs);
  net.connect(80, name, () => report("connected")).on("error", ({ code }) => report(code));
}), 100);`,
};

async function print(site: string, faults = ""): Promise<unknown[]> {
  const yaml = `nodes: [{ name: east, count: 2, run: ./n.cjs }, { name: west, run: ./n.cjs }]
network: { latency: 1ms, dns: 0ms, links: [{ between: [east, ${site}], latency: 40ms }] }
faults: [${faults}]
checks: []
duration: 140s`;
  const { trace } = await runStack(yaml, files);
  return [...trace].flatMap((record) =>
    record.kind === "point" && record.name === "stdout" ? record.fields["text"] : [],
  );
}

it("gives the links between two sites their own latency, in both directions", async () => {
  expect(await print("west")).toEqual(["east2 connected 2", "west connected 80"]);
});

it("reports a machine without power only within its own site", async () => {
  const lines = await print("[west]", "{ kind: crash, nodes: [east2, west], at: 50ms }");
  expect(lines).toEqual(["east2 EHOSTUNREACH 3000", "west ETIMEDOUT 131000"]);
});

it("rejects a site with an unknown name", async () => {
  await expect(print("wets")).rejects.toMatchObject({ problems: [{ code: "SCENARIO_UNKNOWN_NODE", nearest: "west" }] });
});
