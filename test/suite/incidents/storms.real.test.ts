// The row of storms, as a user meets it.
import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { missingLine, snippetsOf } from "../../docs/snippets.ts";
import { createFolder } from "../folder.ts";

/** It needs two faults: a failed call, and then a restart. */
const BUG = 'existsSync("spool")';

/** @param timings  The default gives the bug the budget of a whole row, which ends at its first failure. */
function createShop(isStuck: string, timings?: number) {
  const folder = createFolder({
    ".gitignore": "reports\nsummary.md\n",
    "app.mjs": `import { appendFileSync, existsSync } from "node:fs";
import { createServer } from "node:http";
console.log("stuck", ${isStuck});
createServer(async (_, response) => {
  await fetch("http://pay/charges", { method: "POST", signal: AbortSignal.timeout(500) })
    .then((answer) => answer.text())
    .catch(() => appendFileSync("spool", "order\\n", { flush: true }));
  response.writeHead(202).end();
}).listen(80);
`,
    "shop.yaml": `nodes:
  - { name: app, run: ./app.mjs, restart: always, observe: { stuck: "stuck (true|false)" } }
  - { name: pay, program: http-stub, config: { routes: { POST /charges: { status: 201 } } } }
workload: [{ kind: http, target: "http://app", rate: 1/s, until: 8s, steps: [{ request: POST /orders, expect: 202 }] }]
checks: [{ never: { stuck: "true" } }]
incidents: ${JSON.stringify({ only: ["storms"], timings })}
`,
  });
  const commit = "git init -qb main && git add -A && git -c user.name=a -c user.email=a@example.com commit -qm shop";
  execFileSync("sh", ["-c", commit], { cwd: folder.path });
  return folder;
}

/** @param part  Some text of a block in the manual's page. */
function expectShown(output: string, part: string): void {
  const { text } = snippetsOf("docs/reference/storms.md").find((snippet) => snippet.text.includes(part))!;
  expect(missingLine(output, text), output).toBeUndefined();
}

it("passes a correct service without costs, and stores its scale", async () => {
  const { runWarm, read } = createShop("Boolean(0)", 2);
  const { code, text } = await runWarm("run shop.yaml --update --no-report");
  expect(code, text).toBe(0);
  expectShown(text, "survived");
  expect(text).toMatch(/2 storms had \d+ faults, and clients were served for \d+ to \d+% of a storm's time/);
  // The longest timer is the connect timeout of fetch.
  const storms = { length: ["1s", "10s"], load: "http 1/s, 1 client, POST" };
  expect(parse(read("shop.accepted")).rows).toEqual({ storms });
});

it("shrinks a failed storm to the two faults that its bug needs, and finds that main has the bug too", async () => {
  const { runWarm, read } = createShop(BUG);
  const { code, stdout } = await runWarm("run shop.yaml --base main");
  expect(code, stdout).toBe(1);
  expectShown(stdout, "This storm fails on main too.");

  const [, path = ""] = /shrunk faultline replay (\S+) +2 faults/.exec(stdout) ?? [];
  const { faults, found } = parse(read(path)) as { faults: { id: string }[]; found: { needs: string[] } };
  expect(faults).toHaveLength(2);
  expect(found.needs).toEqual(faults.map(({ id }) => id));

  const story = stdout.slice(stdout.indexOf("✗ shop › storms"), stdout.indexOf("  replay "));
  expect(story.split("\n").length, story).toBeLessThanOrEqual(24);

  const replayed = await runWarm(`replay ${path} --no-report`);
  expect(replayed.code).toBe(1);
  for (const text of [story, replayed.stdout]) expect(text).toMatch(/never stuck=true failed/);
});

it("says that main passes a storm that only the branch fails", async () => {
  const { runWarm, edit } = createShop("Boolean(0)", 5);
  // One failed call is enough, so few storms are. All of them run on main too.
  edit("app.mjs", 'appendFileSync("spool"', 'console.log("stuck true"');
  const { code, stdout } = await runWarm("run shop.yaml --base main --no-report");
  expect(code, stdout).toBe(1);
  expect(stdout).toContain("This storm passes on main, and none of the 5 storms has this failure there.");
});
