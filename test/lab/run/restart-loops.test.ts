import { expect, it } from "vitest";
import { project } from "../stack/project.ts";

const { run } = project({
  "loop.js": "setTimeout(() => (console.log(Date.now()), process.exit(0)), 300);",
  "settles.js": "if (Date.now() < Date.UTC(2026, 0, 1, 0, 0, 1)) process.exit(0); setInterval(() => {}, 100);",
});

async function listLoops(file: string, faults = "[]") {
  const { result } = await run(
    `nodes: [{ name: api, run: ./${file}, restart: always }]\nfaults: ${faults}\nduration: 8s`,
  );
  return result.warnings?.filter(({ kind }) => kind === "restart-loop");
}

it("warns of a node that keeps exiting", async () => {
  expect(await listLoops("loop.js")).toMatchObject([{ nodes: ["api"] }]);
});

it("accepts a node that exits a few times and then stays up", async () => {
  expect(await listLoops("settles.js")).toEqual([]);
});

it("accepts exits during a fault", async () => {
  expect(await listLoops("loop.js", "[{ kind: skew, node: api, offset: 1s, at: 100ms, for: 7800ms }]")).toEqual([]);
});
