// The forms of a client module, when it runs in a real process.
import { join } from "node:path";
import { beforeEach, describe, expect, it } from "vitest";
import type { RunResult } from "../../../src/results/result.ts";
import { testFolder } from "../../e2e/run-cli.ts";
import { requireLiveSupport, runLive, STORE } from "./support.ts";

const folder = testFolder();
const ASK = `const ask = (node, ...call) => fetch("http://" + node + ":3000", { method: "POST", body: JSON.stringify(call) });`;
const READ = `(await ask(node, "elements")).json()`;

async function runClient(name: string, text: string): Promise<RunResult> {
  const client = join(folder.path, folder.write(name, `${ASK}\n${text}`));
  const { result } = await runLive({
    nodes: [{ name: "db", run: join(STORE, "server.js"), env: { ID: "db" } }],
    workload: [{ kind: "set", client, clients: 1, rate: "40/s", timeout: "10s", until: "2s", settle: "1s" }],
  });
  return result;
}

beforeEach((context) => requireLiveSupport(context));

describe("a live client", () => {
  it.each([
    [
      "class.ts",
      `export default class { constructor(private node: string) {}
         add = (element: number) => ask(this.node, "add", element);
         async read() { const { node } = this; return new Set(await ${READ}); } }`,
    ],
    [
      "factory.cjs",
      `module.exports = (node) => ({
         add: async (element) => ({ response: await ask(node, "add", element), end() {} }),
         read: async () => (await ${READ}).map(BigInt) });`,
    ],
  ])("may be a %s", async (name, text) => {
    const result = await runClient(name, text);
    expect(result.verdicts.find(({ checker }) => checker === "set-complete")?.verdict).toBe("holds");
    expect(result.counts).toMatchObject({ fail: 0, info: 0 });
  });

  it("decides by isDefinite and by the status of a Response whether an operation failed", async () => {
    const { counts } = await runClient(
      "errors.mjs",
      `const node = "db";
       class Refusal extends Error {}
       export const isDefinite = (error) => error instanceof Refusal;
       export const read = async () => ${READ};
       export async function add(element) {
         if (element === 2) throw new Refusal("refused");
         return element === 3 ? new Response("", { status: 500 }) : ask(node, "add", element);
       }`,
    );
    expect(counts).toMatchObject({ fail: 1, info: 1 });
  });

  it("is named with the function that it lacks", async () => {
    const { verdicts, outcome } = await runClient(
      "typo.mjs",
      "export function add(element) {}\nexport function reed() {}",
    );
    expect(verdicts.find(({ checker }) => checker === "enough-operations")?.reason).toContain(
      'Did you mean "read" for "reed"?',
    );
    expect(outcome).toBe("inconclusive");
  });
});
