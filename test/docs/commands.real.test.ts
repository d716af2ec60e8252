import { spawn } from "node:child_process";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { faultlineWarm } from "../e2e/in-process.ts";
import { requireLiveSupport } from "../hosts/live/support.ts";
import { reservePort } from "../ports.mjs";
import { readersFolder } from "./readers-folder.ts";
import { commandsOf, missingLine, type Snippet } from "./snippets.ts";
import { HAS_ETCD, hasServer } from "../hosts/threaded/installed.ts";

const { folder, snippets, of } = readersFolder();
afterAll(() => rmSync(folder, { recursive: true }));

describe("commands", () => {
  // Those of a fleet need a Redis, and run in test/e2e/cli-fleet.real.test.ts.
  // Those of a database need nodes, and run in database.test.ts.
  // The first block of the README runs in test/e2e/uses.test.ts.
  const skipped = ["docs/database/replicated-database.md", "README.md"];
  const lacksServer = (text: string): boolean =>
    text.includes("--queue") ||
    (text.includes("etcd") && !HAS_ETCD) ||
    (/replica-set|accounts\.yaml/.test(text) && !hasServer("mongodb"));
  const alone = of("sh").filter(([, { page, text }]) => !lacksServer(text) && !skipped.includes(page));
  const isLive = ({ text }: Snippet): boolean => / --live|faultline confirm/.test(text);
  for (const [place, snippet] of alone)
    it(`at ${place} end as they say, and print what the page shows`, async (context) => {
      if (isLive(snippet)) await requireLiveSupport(context);
      const next = snippets[snippets.indexOf(snippet) + 1];
      let output = "";
      for (const { args, exit, line } of commandsOf(snippet)) {
        // Commands in a new project run in tutorials.test.ts.
        if (args[0] === "init" || args[0] === "record") break;
        // With CI set, `--open` starts no browser.
        const { code, stdout, stderr } = await faultlineWarm(folder, args, {
          CI: "true",
          FAULTLINE_MONGODB: process.env["FAULTLINE_MONGODB"] ?? "",
        });
        output = `${stdout}\n${stderr}`;
        expect(code, `${line}\n${output}`).toBe(exit);
      }
      if (next?.page === snippet.page && next.language === "text")
        expect(missingLine(output, next.text), output).toBeUndefined();
    });
});

it("the guide's service sells a ticket twice without the line that the guide takes out", async () => {
  const [, service] = of("ts").find(([, { file }]) => file === "tickets.ts") ?? [];
  const lines = service?.text.split("\n") ?? [];
  const rest = lines.filter((line) => !line.includes(".sync("));
  expect(rest).toHaveLength(lines.length - 1);
  mkdirSync(join(folder, "twice"));
  writeFileSync(join(folder, "twice/tickets.ts"), rest.join("\n"));
  const { code, stdout } = await faultlineWarm(join(folder, "twice"), ["run", "tickets.ts"]);
  expect(code).toBe(1);
  const shown = of("text").find(([, { text }]) => text.includes("sold twice"))?.[1].text ?? "no text";
  expect(missingLine(stdout, shown), stdout).toBeUndefined();
});

describe("live", () => {
  it("runs the guide's program on this machine, a process a node", async () => {
    const text = readFileSync("examples/nodes/live.mjs", "utf8");
    // The ports of the page may be taken here.
    const free = await Promise.all([reservePort(), reservePort()]);
    const script = text
      .replace("127.0.0.1:7001", `127.0.0.1:${String(free[0])}`)
      .replace("127.0.0.1:7002", `127.0.0.1:${String(free[1])}`);
    writeFileSync(join(folder, "live.mjs"), script);
    const heard = await Promise.all(["n1", "n2"].map((id) => firstLine("live.mjs", id)));
    expect(heard.map((line) => JSON.parse(line) as object)).toMatchObject([
      { node: "n1", incarnation: 1, key: "heard", value: "n2" },
      { node: "n2", incarnation: 1, key: "heard", value: "n1" },
    ]);
    for (const child of children) child.kill();
  });
});

const children: ReturnType<typeof spawn>[] = [];

function firstLine(file: string, id: string): Promise<string> {
  return new Promise((done, fail) => {
    const child = spawn(process.execPath, [file, id], { cwd: folder, stdio: ["ignore", "pipe", "pipe"] });
    children.push(child);
    let seen = "";
    let errors = "";
    child.stderr.setEncoding("utf8").on("data", (text: string) => (errors += text));
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
      seen += text;
      const [line, rest] = seen.split("\n");
      if (rest !== undefined) done(line ?? "");
    });
    child.on("exit", () => fail(new Error(`${id} ended: ${errors}`)));
  });
}
