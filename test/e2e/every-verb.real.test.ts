// Each verb once, in a process of its own. Other files test the verbs in depth.
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { nameOf, VERBS } from "../../src/cli/verbs.ts";
import { RedisServer } from "../contract/redis-server.ts";
import { requireLiveSupport } from "../hosts/live/support.ts";
import { faultline, testFolder } from "./run-cli.ts";
import { RunningCli } from "./running-cli.ts";

const folder = testFolder();
folder.write("calm.yaml", "nodes: [{ program: ha-node, count: 3 }]\nduration: 1s\n");
folder.write("app.ts", 'setTimeout((): never => { throw new Error("The index is stale"); }, 300);\n');
folder.write("crash.yaml", "nodes: [{ name: app, run: ./app.ts }]\nduration: 1s\n");
folder.write(
  "history.edn",
  `{:process 0, :type :invoke, :f :write, :value 1}
{:process 0, :type :ok, :f :write, :value 1}
{:process 1, :type :invoke, :f :read, :value nil}
{:process 1, :type :ok, :f :read, :value 2}
`,
);
mkdirSync(join(folder.path, "new"));
writeFileSync(join(folder.path, "new/package.json"), "{}");

const SWEEP = "sweep calm.yaml --seeds 1..4 --workers 2";

/** Later commands read the files of earlier ones. */
const COMMANDS = [
  { line: "init new", code: 0, says: "faultline run" },
  { line: "validate calm.yaml crash.yaml", code: 0, says: "✓ crash" },
  { line: "list calm.yaml", code: 0, says: "calm" },
  { line: "schema", code: 0, says: '"$schema"' },
  { line: "show calm.yaml", code: 0, says: "ha-node" },
  { line: "run calm.yaml --seed 1", code: 0, says: "Every rule passed" },
  { line: "run crash.yaml --seed 1", code: 1, says: "The index is stale" },
  { line: "replay reports/crash-1", code: 1, says: "the same run" },
  { line: "report reports/crash-1", code: 0, says: "timeline.html" },
  { line: "diff reports/calm-1 reports/calm-1", code: 0, says: "same" },
  { line: "explore crash.yaml --runs 1 --workers 1", code: 1, says: "The index is stale" },
  { line: "shrink reports/crash-1 --keep --measure-for 0s", code: 0, says: "scenarios/corpus/" },
  { line: "corpus", code: 0, says: "1 open" },
  { line: `${SWEEP} --shard 1/2 --reports first`, code: 0, says: "2 runs" },
  { line: `${SWEEP} --shard 2/2 --reports second`, code: 0, says: "2 runs" },
  { line: "merge first/sweep-calm-shard-1-of-2 second/sweep-calm-shard-2-of-2", code: 0, says: "4 runs" },
  { line: "doctor calm.yaml", code: 0, says: "calm" },
  { line: "check history.edn", code: 1, says: "violates the model register" },
  { line: "env WORD=hello node -p process.env.WORD", code: 0, says: "hello" },
];

it("leaves no verb out of the smoke test", () => {
  const tried = [...COMMANDS.map(({ line }) => line.split(" ")[0]), "confirm", "worker"];
  // These need a project or a database, and have files of their own.
  const elsewhere = ["record", "shell", "backup", "restore"];
  expect(VERBS.map(nameOf).filter((verb) => !tried.includes(verb) && !elsewhere.includes(verb))).toEqual([]);
});

describe("faultline", () => {
  it.each(COMMANDS)("$line", ({ line, code, says }) => {
    const ended = faultline(folder.path, line.split(" "));
    expect(ended.stdout + ended.stderr).toContain(says);
    expect(ended.code, ended.stdout + ended.stderr).toBe(code);
  });

  it("confirm", async (context) => {
    await requireLiveSupport(context);
    const { code, stdout, stderr } = faultline(folder.path, ["confirm", "crash.yaml"]);
    expect(stdout, stderr).toContain("no-uncaught-exception failed on real processes");
    expect(code).toBe(0);
  });

  it("worker", async () => {
    const redis = await RedisServer.start();
    onTestFinished(() => redis.stop());
    const queue = ["--queue", `redis://127.0.0.1:${redis.port}`];
    const worker = RunningCli.start(folder.path, ["worker", ...queue, "--workers", "1"]);
    const sweep = RunningCli.start(folder.path, ["sweep", "calm.yaml", "--seeds", "1..2", ...queue]);
    expect(await sweep.ended, sweep.stderr + worker.stderr).toBe(0);
    await worker.says(/passed/);
  });
});
