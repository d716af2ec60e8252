import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { defineProgram, defineScenario, rpc } from "../../../src/index.ts";
import { findSecrets } from "../../../src/catalog/find-secrets.ts";
import { maskTrace } from "../../../src/lab/secrets/mask-records.ts";
import { EXPORT_FORMATS } from "../../../src/report/exports/formats.ts";
import { writeRun } from "../../../src/report/write-run.ts";
import { writeWhole } from "../../../src/report/write-whole.ts";
import { replayRun } from "../../../src/runner/replay.ts";
import { runScenario } from "../../../src/examine/examine.ts";
import { testFolder } from "../../e2e/run-cli.ts";

const folder = testFolder();
const WHOLE = { from: 0, to: Infinity };
const LOCK_TOKEN = "0123456789abcdef0123456789abcdef";

type Accounts = { login(request: object): Promise<number> };
const accounts = defineProgram("masked-accounts", (env) => {
  rpc<Accounts>(env).serve({ login: async () => 1 });
});
const visitor = defineProgram("masked-visitor", async (env) => {
  const user = { password: "planted-pass-4711", keys: [{ api_key: "planted-key-0815" }], pwd: "q7z" };
  const request = {
    user,
    token: "planted-token-42",
    guard: { token: LOCK_TOKEN, fencingToken: "18446744073709551615" },
    sql: "UPDATE jobs SET token = '4294967298'",
  };
  await rpc<Accounts>(env, { timeoutMs: 300 }).call("accounts", "login", request);
  env.observer.point("lock.acquire", { key: "jobs", token: LOCK_TOKEN, fencing: "4294967298" });
  throw new Error(`Rejected ${user.password}`);
});

describe("a secret in a message", () => {
  it("is in no file but trace.bin, and the run replays", async () => {
    const nodes = [
      { program: accounts, name: "accounts" },
      { program: visitor, name: "visitor" },
    ];
    const run = await runScenario(defineScenario({ name: "login", nodes, duration: "1s" }), {
      seed: "1",
      keepTrace: true,
    });
    const { directory } = await writeRun(folder.path, run.result, run.trace);
    for (const { extension, pieces } of EXPORT_FORMATS)
      await writeWhole(join(directory, `run.${extension}`), pieces(run.result, run.trace!, WHOLE));

    const read = (name: string): string => readFileSync(join(directory, name), "utf8");
    expect(readdirSync(directory).filter((name) => /planted-|"q7z/.test(read(name)) && name !== "trace.bin")).toEqual(
      [],
    );
    expect(read("result.json")).toContain("Rejected •••");
    expect(read("run.ndjson")).toContain(`"guard":{"token":"${LOCK_TOKEN}","fencingToken":"18446744073709551615"}`);
    expect(read("run.ndjson")).toContain("UPDATE jobs SET token = '4294967298'");
    expect((await replayRun(run)).isSame).toBe(true);
  });

  it("is masked in the JSON of an unknown protocol, in a long stream", async () => {
    const program = `
      const net = require("node:net");
      if (process.env.ME === "n1") net.createServer((socket) => socket.resume()).listen(7000);
      else setTimeout(() => {
        const copies = Array(1e5).fill(" is planted-pass-4711".padStart(47, "."));
        net.connect(7000, "n1").end('\\0\\0{"auth":{"password":"planted-pass-4711"}}' + copies.join(""));
      }, 100);`;
    const run = join(folder.path, folder.write("copy.cjs", program));
    const nodes = [{ name: "n", count: 2, run, env: { ME: "{id}" } }];
    const { result, trace } = await runScenario(
      { name: "copy", nodes, duration: "20s" },
      { seed: "1", keepTrace: true },
    );

    const masked = [...maskTrace(trace!, findSecrets({ result, trace }))];
    const segments = masked.flatMap((record) =>
      record.kind === "sent" && record.message["data"] ? [record.message] : [],
    );
    // Some segments are sent twice.
    const sent = [...new Map(segments.map(({ seq, data }) => [seq, data as string])).values()].join("");
    expect(sent.match(/ is \*{17}/g)).toHaveLength(1e5);
    expect(sent).not.toContain("planted");
  });
});

it("writes an export that is longer than the longest string", async () => {
  const path = join(folder.path, "long.ndjson");
  await writeWhole(path, Array<string>(600).fill("x".repeat(1e6)));
  expect(statSync(path).size).toBe(600e6);
});

it("writes each part of an export before it asks for the rest", async () => {
  const path = join(folder.path, "streamed.ndjson");
  function* pieces(): Iterable<string> {
    yield "x".repeat(2e6);
    yield String(statSync(`${path}.${process.pid}.tmp`).size);
  }
  await writeWhole(path, pieces());
  expect(readFileSync(path, "utf8").slice(2e6)).toBe("2000000");
});
