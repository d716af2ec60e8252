import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { followShellScript } from "../../../src/adopt/init/commands/follow.ts";
import { loadFile } from "../../../src/cli/scenario-files.ts";
import { adviceFor } from "../../../src/runner/doctor-advice.ts";
import { checkUp } from "../../../src/runner/checkup.ts";
import { runScenario } from "../../../src/examine/examine.ts";
import { programFiles } from "../../sim/node/loader/hosted-world.ts";
import { RUNTIME_CASES } from "../../sim/node/loader/runtime-cases.ts";

async function load(files: Record<string, string>, { env = {}, allowErrors = [] as string[] } = {}) {
  const nodes = [{ run: `./${Object.keys(files)[0] ?? ""}`, env }];
  const scenario = { name: "case", duration: "2s", nodes, ...(allowErrors.length > 0 && { allowErrors }) };
  const [loaded] = await loadFile(join(programFiles({ ...files, "case.json": JSON.stringify(scenario) }), "case.json"));
  return loaded!;
}

async function run(source: string, options = {}) {
  return (await runScenario(await load({ "app.js": source }, options), { seed: "1" })).result;
}

describe("the result of a run", () => {
  it.each([
    [`require("child_process").exec("git log", () => {})`, /start "git" and got ENOENT/],
    [`require("http2").createServer()`, /digest may depend on the version of Node/],
    [`require("module").register("./hooks.mjs")`, /hooks, which are not applied/],
  ])("has a note for %s", async (source, note) => {
    expect(await run(source)).toMatchObject({ exitCode: 0, notes: [expect.stringMatching(note)] });
  });

  it("fails for an uncaught error of a child process", async () => {
    const { verdicts } = await run(`if (process.send) null.name; else require("child_process").fork(__filename);`);
    expect(verdicts.flatMap(({ violation }) => violation?.message ?? [])).toEqual([
      expect.stringMatching(/^n1's child process threw at .*TypeError/),
    ]);
  });

  it("fails for an uncaught error of a cluster worker, unless the scenario allows it", async () => {
    const source = `const cluster = require("cluster"); if (cluster.isPrimary) cluster.fork(); else null.name;`;
    const { verdicts } = await run(source);
    expect(verdicts.flatMap(({ violation }) => violation?.message ?? [])).toEqual([
      expect.stringMatching(/^n1's cluster worker threw at .*TypeError/),
    ]);
    expect((await run(source, { allowErrors: ["TypeError"] })).exitCode).toBe(0);
  });
});

describe("doctor agrees with run", () => {
  const harmless = `
    new (require("dns").Resolver)();
    new (require("tls").TLSSocket)(new (require("stream").PassThrough)());
    structuredClone({});
    new Blob(["a"]).text();`;

  it.each([...RUNTIME_CASES, { name: "objects that start nothing", files: { "app.js": harmless }, env: {} }])(
    "finds nothing: $name",
    async ({ files, ...options }) => {
      expect((await checkUp(await load(files, options), { seed: "1" })).leaks).toEqual([]);
    },
  );

  it("names a refusal that the program catches, with the same advice", async () => {
    const source = `try { require("net").createServer().listen({ fd: 3 }); } catch {}`;
    const { exitCode, error } = await run(source);
    const { leaks } = await checkUp(await load({ "app.js": source }), { seed: "1" });
    expect([exitCode, leaks.length]).toEqual([4, 1]);
    expect(JSON.stringify(error).toLowerCase()).toContain(`${leaks[0]!.what}. ${adviceFor(leaks[0]!)}`.toLowerCase());
  });
});

it("init turns the preloads of a command into NODE_OPTIONS", () => {
  const line = `NODE_OPTIONS=--no-warnings node -r ./tracing.js --import tsx --import "./a b.mjs" app.js`;
  expect(followShellScript(line, { folder: "/project" })).toMatchObject([
    { env: { NODE_OPTIONS: '--no-warnings -r ./tracing.js --import "./a b.mjs"' } },
  ]);
});
