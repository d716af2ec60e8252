import { existsSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { beforeAll, expect, it, type TestContext } from "vitest";
import { startServer } from "../differential/postgres-server.ts";
import { isUnreachable, pack, run } from "../e2e/npm.ts";
import { testFolder } from "../e2e/run-cli.ts";
import { hasServer } from "../hosts/threaded/installed.ts";
import { applyDiff } from "./apply-diff.ts";
import { INSTALL, missingLine, pages, snippetsOf, TUTORIALS, type Snippet } from "./snippets.ts";

/** A bound on hangs; packages may come from the registry. */
const TUTORIAL_MS = 900_000;
/** With CI set, `--open` starts no browser. */
const ENV = {
  CI: "true",
  npm_config_prefer_offline: "true",
  npm_config_audit: "false",
  npm_config_fund: "false",
  GIT_AUTHOR_NAME: "reader",
  GIT_AUTHOR_EMAIL: "reader@example.com",
  GIT_COMMITTER_NAME: "reader",
  GIT_COMMITTER_EMAIL: "reader@example.com",
};

const folder = testFolder();
let tarball = "";
beforeAll(() => {
  tarball = pack();
}, TUTORIAL_MS);

/** Stands in for Docker: a PostgreSQL with the example's schema. @returns the variable that leads its tests there. */
async function startDatabase(project: string, context: TestContext): Promise<Record<string, string>> {
  const server = await startServer({}, false);
  context.onTestFinished(() => server.stop());
  await server.run([
    join(server.bin, "psql"),
    "-c",
    "CREATE DATABASE shop",
    "-c",
    "\\c shop",
    "-f",
    join(project, "schema.sql"),
  ]);
  return { PGPORT: `${server.port}` };
}

async function follow(snippets: readonly Snippet[], context: TestContext): Promise<void> {
  const project = join(mkdtempSync(join(folder.path, "reader-")), "shop");
  mkdirSync(project);
  let output = "";
  let env = ENV;
  for (const { page, language, text, line, exit } of snippets) {
    const lines = text.trimEnd().split("\n");
    if (language === "sh") {
      output = "";
      for (const command of lines) {
        if (command.startsWith("docker compose up")) {
          env = { ...ENV, ...(await startDatabase(project, context)) };
          continue;
        }
        const ended = run(
          project,
          ["sh", "-c", command.replace("git+URL", process.env["INSTALL_FROM"] ?? tarball)],
          env,
        );
        context.skip(command.startsWith("npm install") && isUnreachable(ended), ended.text);
        expect(ended.code, `${command}\n${ended.text}`).toBe(Number(/# exit (\d+)/.exec(command)?.[1] ?? exit));
        output += ended.text;
      }
    } else if (language === "text") {
      expect.soft(missingLine(output, text), `${page}:${line}\n${output}`).toBeUndefined();
    } else if (lines[0]!.startsWith("// examples/")) {
      // An excerpt, which the reader does not save.
      expect(missingLine(readFileSync(lines[0]!.slice(3), "utf8"), lines.slice(1).join("\n"))).toBeUndefined();
    } else {
      const name = /^(?:#|\/\/|--) (\S+)$/.exec(lines[0] ?? "")?.[1];
      expect(name, `${page}:${line} names its file`).toBeDefined();
      const file = join(project, name!);
      mkdirSync(dirname(file), { recursive: true });
      if (language === "diff") applyDiff(file, lines.slice(1));
      else writeFileSync(file, text);
    }
  }
}

/** The first commands and their output. The rest of that page prepares the guides. */
const installation = snippetsOf(INSTALL).slice(0, 2);

for (const page of TUTORIALS) {
  it(`${page} works as written, in an empty folder`, { timeout: TUTORIAL_MS }, (context) =>
    follow([...installation, ...snippetsOf(page)], context),
  );
}

// commands.real.test.ts compares their output, and has the searches and live runs.
it("the guides' examples run from an installed package", { timeout: TUTORIAL_MS }, (context) => {
  const commands = pages()
    .filter((page) => page.startsWith("docs/guides/"))
    .flatMap(snippetsOf)
    .filter(({ language, text }) => language === "sh" && /faultline (run|shell) examples\//.test(text))
    .filter(({ text }) => !text.includes("replica-set") || hasServer("mongodb"));
  expect(commands).not.toEqual([]);
  return follow([...snippetsOf(INSTALL), ...commands], context);
});

it("the package has the pictures of the README and of the tutorials", () => {
  const { text } = run(folder.path, ["tar", "-xzf", tarball]);
  expect(text).toBe("");
  const pictures = ["README.md", ...TUTORIALS].flatMap((page) =>
    [...readFileSync(page, "utf8").matchAll(/!\[[^\]]*\]\(([^)]+)\)/g)].map(([, path = ""]) =>
      join(dirname(page), path),
    ),
  );
  expect(new Set(pictures).size).toBe(3);
  expect(pictures.filter((path) => !existsSync(join(folder.path, "package", path)))).toEqual([]);
});

it.each([INSTALL, ...TUTORIALS.slice(0, 4)])("%s has only commands that cmd and PowerShell run too", (page) => {
  const commands = snippetsOf(page).flatMap(({ language, text }) => (language === "sh" ? text.trim().split("\n") : []));
  const isPortable = (command: string): boolean =>
    /^(?:npm|npx|node|mkdir) [^#$&|<>*'\\]*$/.test(command.replace(/"[^"$`%]*"/g, ""));
  expect(commands.filter((command) => !isPortable(command))).toEqual([]);
});
