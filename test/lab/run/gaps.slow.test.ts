// What a run says about the things that the simulator has refused or replaced.
import { expect, it } from "vitest";
import { faultlineInProcess } from "../../e2e/in-process.ts";
import { programFiles } from "../../sim/node/loader/hosted-world.ts";

function run(source: string, { nodes = [] as object[], files = {} } = {}) {
  const scenario = { name: "a", duration: "2s", nodes: [...nodes, { name: "app", run: "./main.js" }] };
  const folder = programFiles({ "main.js": source, "fast.node": "", "a.yaml": JSON.stringify(scenario), ...files });
  return faultlineInProcess(folder, ["run", "a.yaml", "--no-report"]);
}

it("names a refused add-on before the failure, and not in a run that does without it", async () => {
  const load = `let fast; try { fast = require("./fast.node"); } catch {}`;
  expect((await run(`${load} fast.hash();`)).stdout).toMatch(/^[^✗]*refused to load the native add-on fast.node[^]*✗/);
  expect((await run(`${load} fast?.hash();`)).stdout).not.toContain("add-on");
});

it("names the login that the mail stub offers, which auth: false removes", async () => {
  const source = `const socket = require("net").connect(25, "mail").on("data", (data) => {
    if (String(data).startsWith("220")) return socket.write("EHLO shop\\r\\n");
    if (!String(data).endsWith("250 STARTTLS\\r\\n")) throw new Error("Missing credentials");
  });`;
  const mail = { name: "mail", program: "smtp-stub" };
  expect((await run(source, { nodes: [mail] })).stdout).toMatch(/^[^✗]*config: \{ auth: false \}[^]*✗/);
  expect(await run(source, { nodes: [{ ...mail, config: { auth: false } }] })).toMatchObject({ code: 0 });
});

it("quotes the first line of a long error", async () => {
  const { stdout } = await run(
    `console.error("Error: no codec" + "\\nSome advice.".repeat(9)); throw new Error("end");`,
  );
  expect(stdout).toMatch(/printed .* Error: no codec/);
});

it("says how to silence the lookup of an unknown host", async () => {
  const source = `fetch("https://updates.example.com/latest").catch(() => {});`;
  expect((await run(source)).stdout).toContain("add a stub with aliases: [updates.example.com] and a route");
  const nodes = [{ program: "http-stub", aliases: ["updates.example.com"], config: { routes: { "GET /*": {} } } }];
  expect(await run(source, { nodes })).toMatchObject({ code: 0, stdout: expect.not.stringContaining("warning") });
});

it("names a large file that each child process reads again", async () => {
  const source = `if (process.send) require("fs").readFileSync("places.dat");
    else for (let i = 0; i < 5; i++) require("child_process").fork(__filename);`;
  const { stdout } = await run(source, { files: { "places.dat": "x".repeat(20_000_000) } });
  expect(stdout).toMatch(/100 MB of it from \S*places.dat/);
});
