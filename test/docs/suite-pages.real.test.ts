// The rows that the README, the guide to CI and the reference show. Only those rows run here; the worker tutorial runs its whole table in a release.
import { execSync } from "node:child_process";
import { symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, it } from "vitest";
import { readText } from "../read-text.mjs";
import { createFolder } from "../suite/folder.ts";
import { applyDiff } from "./apply-diff.ts";
import { installCopy } from "./installed-copy.ts";
import { missingLine, snippetsOf } from "./snippets.ts";

const findBlock = (page: string, part: string): string =>
  snippetsOf(page).find(({ text }) => text.includes(part))!.text;

function expectShown({ text }: { readonly text: string }, shown: string): void {
  expect(missingLine(text, shown), text).toBeUndefined();
}

it("the README's table and changed row are those of the tutorial's worker", { timeout: 300_000 }, () => {
  const { path, run } = createFolder({
    "package.json": '{ "type": "module" }',
    "worker.js": readText("examples/rates/worker.js"),
    "compose.yaml": readText("examples/rates/compose.yaml"),
  });
  installCopy(path);
  for (const name of ["ioredis", "redlock"])
    symlinkSync(resolve("node_modules", name), join(path, "node_modules", name));
  const edit = (part: string): void => {
    const [comment, ...lines] = findBlock("docs/start/test-a-worker.md", part).trimEnd().split("\n");
    applyDiff(join(path, comment!.split(" ")[1]!), lines);
  };

  expect(run("init").code).toBe(0);
  edit("+  - name: bank");
  expectShown(
    run("run -t bank.is.unreachable|redis.restarts --no-report"),
    findBlock("README.md", "failed at timing 1"),
  );

  edit("+  setTimeout(refresh");
  edit("+const options");
  expect(run("run -t worker.is.killed$ --update --no-report").code).toBe(0);
  execSync("git init -qb main && git add -A && git -c user.name=a -c user.email=a@example.com commit -qm main", {
    cwd: path,
  });
  edit("300_000");
  const worse = run("run -t worker.is.killed$ --base main --no-report");
  expectShown(worse, findBlock("docs/reference/regressions.md", "got worse"));
  expectShown(worse, findBlock("README.md", "got worse"));
  expect(worse.code).toBe(1);
});

it("the README's requests give a service with a port its rows", () => {
  const { run } = createFolder({
    "api.mjs": `import { createServer } from "node:http";
createServer((request, response) => response.writeHead(request.url === "/orders" ? 201 : 404).end()).listen(3000);`,
    "shop.yaml": `nodes: [{ name: api, run: ./api.mjs, restart: always }]
incidents: { only: ["api is killed"], timings: 1 }
${findBlock("README.md", "kind: http")}`,
  });
  expect(run("run shop.yaml --no-report")).toMatchObject({
    code: 0,
    text: expect.stringMatching(/unserved[^]*api is killed .* survived/),
  });
});

it("the guide's longer election timeout makes its row worse", () => {
  const page = "docs/guides/ci.md";
  const reference = "docs/reference/accepted-results.md";
  const { path, run, edit } = createFolder({ "failover.yaml": findBlock(page, "# failover.yaml") });
  expectShown(run("run failover.yaml --update --no-report"), findBlock(page, "Commit it."));
  expectShown({ text: readText(join(path, "failover.accepted")) }, findBlock(reference, "rows:"));
  edit("failover.yaml", "300ms", "2s");
  const worse = run("run failover.yaml --no-report");
  expectShown(worse, findBlock(page, "got worse"));
  expectShown(worse, findBlock(reference, "got worse"));
  expect(worse.code).toBe(1);
});
